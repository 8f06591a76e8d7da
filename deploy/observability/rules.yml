# Prometheus alerts about Resources itself. The observer raises the alerts about hosts.
groups:
  - name: resources
    rules:
      - alert: ResourcesPartDown
        # Not for trackers: the observer raises an alert for an offline host.
        expr: up{job=~"resources-.*", job!="resources-tracker"} == 0
        for: 1m
        annotations: { summary: "{{ $labels.job }} at {{ $labels.instance }} does not answer" }

      - alert: ResourcesPartGone
        # The name of a stopped container does not resolve, so its target and its `up` vanish. One that
        # keeps restarting is down and gone in turn.
        expr: >-
          (absent(up{job="resources-web"})
          or absent(up{job="resources-analyzer"})
          or absent(up{job="resources-observer"})
          or max by (job) (up{job=~"resources-(web|analyzer|observer)"}) == 0)
          unless on (job) ALERTS{alertname="ResourcesPartDown", alertstate="firing"}
        for: 1m
        annotations: { summary: "No {{ $labels.job }} runs, or Prometheus cannot find it" }

      - alert: ResourcesAlertingOff
        expr: resources_web_alerting_on == 0
        for: 1m
        annotations: { summary: "{{ $labels.instance }} gets no sign of life of the observer: alerting is off" }

      - alert: ResourcesNotificationsFail
        expr: resources_web_failing_notification_targets > 0
        for: 1m
        annotations: { summary: "{{ $value }} notification channels keep failing; the dashboard shows why" }

      - alert: ResourcesLinkDown
        expr: sum by (job, instance, link) (resources_links - resources_links_up) > 0
        for: 1m
        annotations: { summary: "{{ $labels.job }}: the {{ $labels.link }} link to the broker is down" }

      - alert: ResourcesObserverCannotWrite
        # The observer raises no alert about this itself, as it cannot evaluate rules meanwhile.
        expr: resources_observer_state_unwritable > 0
        for: 30s
        annotations: { summary: "{{ $labels.instance }} cannot write its state of {{ $labels.state }}: no alert leaves" }

      - alert: ResourcesAlertsWait
        expr: resources_observer_unpublished_alerts > 0
        for: 2m
        annotations: { summary: "{{ $labels.instance }}: {{ $value }} alerts wait to be published" }

      - alert: ResourcesHistoryBehind
        expr: resources_history_behind_seconds > 60
        for: 5m
        annotations: { summary: "{{ $labels.instance }}: history is {{ $value }} s behind" }

      - alert: ResourcesHostsLeftOut
        expr: >-
          increase(resources_observer_left_out_analyses_total[5m]) > 0
          or increase(resources_web_refused_analyses_total[5m]) > 0
        annotations: { summary: "{{ $labels.job }} has reached its host limit" }

      - alert: ResourcesSamplesDropped
        expr: increase(resources_outbox_dropped_samples_total[5m]) > 0
        annotations: { summary: "A tracker had no more room and dropped samples" }

      - alert: ResourcesMessagesRejected
        expr: sum by (job, kind) (increase(resources_messages_rejected_total[5m])) > 0
        annotations: { summary: "{{ $labels.job }} set messages aside: `resources rejected list`" }

      - alert: ResourcesLate
        expr: >-
          histogram_quantile(0.9, sum by (job, le) (rate(resources_sample_lag_seconds_bucket[5m])))
          > 10
        for: 5m
        annotations: { summary: "{{ $labels.job }} takes samples more than 10 s after they were read" }

      - alert: ResourcesConfirmsSlow
        expr: >-
          histogram_quantile(0.99,
          sum by (job, le) (rate(resources_publish_confirm_seconds_bucket[5m]))) > 1
        for: 5m
        annotations: { summary: "The broker confirms {{ $labels.job }} slowly" }
