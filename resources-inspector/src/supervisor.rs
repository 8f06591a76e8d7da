//! Runs each job on a thread, and writes its result, a *list* such as that of all drives, to a
//! file. The file is touched regularly for as long as the list is current.
//!
//! The tracker therefore needs only one rule: if a file is old, its list is unknown. That covers an
//! inspector that is dead, frozen or unable to write. If a single job hangs, the supervisor writes
//! an error to that job's list.

use std::sync::mpsc::{self, SyncSender};
use std::time::{Duration, Instant};

use resources_model::contract::List;
use resources_service::Failure;

use crate::host::Host;
use crate::job::{self, HEARTBEAT, Job};
use crate::output_dir::OutputDir;

/// The timeout for one inspection. `smartctl` may run into its own timeout on several disks.
const INSPECTION_TIMEOUT: Duration = Duration::from_secs(5 * 60);

/// The index of a job, and the result of one inspection.
type Finding = (usize, Option<List>);

/// The state of one job's file.
#[derive(Debug)]
struct JobFile {
    /// The job's list without items.
    outline: List,
    /// The maximum time between two results before the job counts as hung.
    hang_timeout: Duration,
    /// When the job last returned a result.
    found: Instant,
    /// The current list; `None` before the first result, and if the host has nothing for this job.
    list: Option<List>,
    is_written: bool,
    /// The key of the last logged problem, so that it is logged only once.
    problem: Option<String>,
}

/// Runs the jobs. Returns only with an error.
pub(crate) fn run(jobs: Vec<Box<dyn Job>>, host: &Host, dir: &OutputDir) -> Result<(), Failure> {
    tracing::info!("writing lists into {}", dir.path().display());
    // A job blocks while the queue is full.
    let (sender, findings) = mpsc::sync_channel(jobs.len());
    let (mut files, mut threads) = (Vec::new(), Vec::new());
    for (index, job) in jobs.into_iter().enumerate() {
        files.push(JobFile::new(job::outline(&*job), job.period() + INSPECTION_TIMEOUT));
        let (host, sender) = (host.clone(), sender.clone());
        let thread = std::thread::Builder::new().name(job.kind().to_owned());
        let thread = thread.spawn(move || repeat(index, job, &host, &sender));
        threads.push(thread.map_err(Failure::failed)?);
    }
    // The empty list `service` is the inspector's heartbeat. The jobs' files cannot serve as one:
    // after a restart, each stays stale until its job's first inspection ends, which can take
    // minutes.
    let heartbeat_list = List::new("service", HEARTBEAT.as_millis() as u64);
    let mut heartbeat = JobFile::new(heartbeat_list.clone(), Duration::MAX);
    heartbeat.take(Some(heartbeat_list), dir);
    files.push(heartbeat);
    let mut next_heartbeat = Instant::now() + HEARTBEAT;
    loop {
        if let Ok((index, list)) =
            findings.recv_timeout(next_heartbeat.saturating_duration_since(Instant::now()))
        {
            files[index].take(list, dir);
        }
        let now = Instant::now();
        if now < next_heartbeat {
            continue;
        }
        next_heartbeat = now + HEARTBEAT;
        if threads.iter().any(|thread| thread.is_finished()) {
            return Err(Failure::failed("a job has crashed; see the lines above"));
        }
        if dir.is_gone() {
            return Err(Failure::failed(format!("{} was removed", dir.path().display())));
        }
        files.iter_mut().for_each(|file| file.refresh(now, dir));
    }
}

fn repeat(index: usize, mut job: Box<dyn Job>, host: &Host, findings: &SyncSender<Finding>) {
    while findings.send((index, job::inspect_once(&mut *job, host))).is_ok() {
        job.wait();
    }
}

impl JobFile {
    fn new(outline: List, hang_timeout: Duration) -> Self {
        let found = Instant::now();
        Self { outline, hang_timeout, found, list: None, is_written: false, problem: None }
    }

    fn take(&mut self, list: Option<List>, dir: &OutputDir) {
        self.found = Instant::now();
        self.write(list, dir);
    }

    fn write(&mut self, list: Option<List>, dir: &OutputDir) {
        if self.is_written && self.list == list {
            return;
        }
        if self.list.is_none() && list.as_ref().is_some_and(|list| !list.items.is_empty()) {
            tracing::info!("inspecting {}", self.outline.kind);
        }
        let written = match &list {
            Some(list) => dir.write(list),
            None => dir.remove(&self.outline.kind),
        };
        self.is_written = written.is_ok();
        let write_error = written.err().map(|error| format!("its file cannot be written: {error}"));
        self.log(write_error.or_else(|| Some(list.as_ref()?.error.as_deref()?.to_owned())));
        self.list = list;
    }

    /// Keeps the file fresh, and writes an error to it if the job hangs.
    fn refresh(&mut self, now: Instant, dir: &OutputDir) {
        if now.saturating_duration_since(self.found) > self.hang_timeout {
            let reason = "an inspection has not ended for 5 minutes; check the devices behind it";
            self.write(Some(self.outline.clone().with_error(reason)), dir);
        }
        if self.list.is_some() && (!self.is_written || dir.touch(&self.outline.kind).is_err()) {
            self.is_written = false;
            self.write(self.list.clone(), dir);
        }
    }

    fn log(&mut self, problem: Option<String>) {
        let kind = &*self.outline.kind;
        let key = problem.as_deref().map(resources_service::failure_key);
        match &problem {
            _ if key == self.problem => return,
            Some(problem) => tracing::warn!(kind, "the list {kind} is unknown: {problem}"),
            None => tracing::info!(kind, "the list {kind} is known again"),
        }
        self.problem = key;
    }
}

#[cfg(test)]
mod tests {
    use resources_model::contract::Item;

    use super::*;

    #[test]
    fn a_file_follows_its_job_and_gets_an_error_when_the_job_hangs() {
        let root = tempfile::tempdir().unwrap();
        let dir = OutputDir::open(root.path()).unwrap();
        let path = dir.path().join("smart.json");
        let read = || serde_json::from_slice::<List>(&std::fs::read(&path).ok()?).ok();
        let mut list = List::new("smart", 1000);
        let mut file = JobFile::new(list.clone(), INSPECTION_TIMEOUT);
        list.items.push(Item::new("disk"));

        file.take(Some(list.clone()), &dir);
        assert_eq!(read().as_ref(), Some(&list));
        std::fs::remove_file(&path).unwrap();
        file.refresh(Instant::now(), &dir);
        assert_eq!(read().as_ref(), Some(&list), "a removed file is written again");

        file.refresh(Instant::now() + 2 * INSPECTION_TIMEOUT, &dir);
        assert!(read().is_some_and(|list| list.error.is_some() && list.items.is_empty()));
        file.take(None, &dir);
        assert!(!path.exists());
    }

    #[test]
    fn the_file_of_an_earlier_run_is_not_kept_fresh() {
        let root = tempfile::tempdir().unwrap();
        let dir = OutputDir::open(root.path()).unwrap();
        let (list, path) = (List::new("smart", 1000), dir.path().join("smart.json"));
        dir.write(&list).unwrap();
        std::fs::File::open(&path).unwrap().set_modified(std::time::UNIX_EPOCH).unwrap();
        JobFile::new(list, INSPECTION_TIMEOUT).refresh(Instant::now(), &dir);
        assert_eq!(path.metadata().unwrap().modified().unwrap(), std::time::UNIX_EPOCH);
    }
}
