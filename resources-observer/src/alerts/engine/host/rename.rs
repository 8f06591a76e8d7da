//! A renamed host continues its alerts, with their ids and episodes, and its running hold times.

use resources_core::contract::{AlertMessage, EndReason};
use resources_rules::alert_slot::{Context, Subject};

use super::{Host, resource_index};

impl Host {
    /// Takes over the state under its `former` name. It has usually sent a few samples by now, and an
    /// alert that these have raised is replaced by the older one about the same problem.
    pub(in super::super) fn inherit(
        &mut self,
        mut former: Self,
        renamed_ms: u64,
        context: &mut Context<'_>,
    ) {
        if self.run == 0 {
            self.received_ms = context.now_ms;
            self.labels = std::mem::take(&mut former.labels);
        } else {
            former.skip_gap(self.timestamp_ms);
        }
        if let Some(twins) = &mut former.twins {
            twins.alert.clear(
                Subject::of(AlertMessage::SHARED_NAME),
                EndReason::HostRemoved,
                context,
            );
        }
        self.lists.inherit(former.lists.unknown(&former.problems));
        self.problems.inherit(former.problems, context);
        self.events.inherit(former.events, renamed_ms, context);
        for resource in former.resources {
            let at = resource_index(&mut self.resources, &resource.name);
            self.resources[at].inherit(resource, context);
        }
        if !former.unusual.is_empty() {
            self.unusual.end(EndReason::Replaced, context);
            self.unusual = former.unusual;
        }
        let subject = Subject::default();
        self.silent.inherit(former.silent, subject, context);
        self.clock.inherit(former.clock, subject, context);
        self.restarted.inherit(former.restarted, subject, context);
        self.restarted_until_ms = self.restarted_until_ms.max(former.restarted_until_ms);
        if !former.stopped.is_empty() {
            self.stopped.clear(subject, EndReason::Replaced, context);
            self.stopped = former.stopped;
        }
    }
}
