use std::time::Instant;

use super::*;

fn shell(script: &str, time_limit: Duration) -> Program {
    let arguments = ["-c", script].map(OsString::from).to_vec();
    Program::new(Path::new("sh"), arguments, time_limit, None).expect("there is a shell")
}

const LONG: Duration = Duration::from_secs(60);

#[tokio::test]
async fn a_program_gets_input_and_variables_and_its_output_is_returned() {
    let program = shell("cat; echo \"$EVENT_KEY\"; echo oh >&2", LONG);
    let (printed, outcome) = program.run(b"{}\n", [("EVENT_KEY", "a b".to_owned())]).await;
    outcome.unwrap();
    assert_eq!(printed, Printed { output: b"{}\na b\n".to_vec(), errors: b"oh\n".to_vec() });
    // Arguments are never read by a shell.
    let echo = Program::new(Path::new("echo"), vec!["$HOME;".into()], LONG, None).unwrap();
    assert_eq!(echo.run(b"", []).await.0.output, b"$HOME;\n");
}

#[tokio::test]
async fn a_failure_names_the_program_and_the_cause() {
    let (printed, outcome) = shell("echo so far; exit 3", LONG).run(b"", []).await;
    assert_eq!(printed.output, b"so far\n");
    assert!(outcome.unwrap_err().to_string().ends_with("/sh ended with exit status: 3"));
    for (path, expected_text) in
        [("/nowhere/x", "No such file"), ("no-such-program", "PATH"), ("/etc/passwd", "not exec")]
    {
        let error = Program::new(Path::new(path), Vec::new(), LONG, None).unwrap_err().to_string();
        assert!(error.contains(expected_text) && error.contains(path), "{error}");
    }
}

#[tokio::test]
async fn a_relative_path_starts_from_the_directory() {
    let dir = tempfile::tempdir().unwrap();
    let bin = dir.path().join("bin");
    std::fs::create_dir(&bin).unwrap();
    std::os::unix::fs::symlink("/bin/pwd", bin.join("page")).unwrap();
    let relative = Path::new("bin/page");
    let here = Program::new(relative, Vec::new(), LONG, None).unwrap_err().to_string();
    assert!(here.contains("cannot start bin/page"), "{here}");
    let inside = Some(dir.path().to_owned());
    let program = Program::new(relative, vec!["-P".into()], LONG, inside).unwrap();
    assert_eq!(program.path(), bin.join("page"));
    let (printed, outcome) = program.run(b"", []).await;
    outcome.unwrap();
    let shown = String::from_utf8(printed.output).unwrap();
    assert_eq!(Path::new(shown.trim_end()), dir.path().canonicalize().unwrap());
}

#[tokio::test]
async fn a_program_that_hangs_is_killed_with_its_children() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("child");
    let script = format!("sleep 300 & echo $! > {}; wait", file.display());
    // The limit is long enough for the shell to write the file on an overloaded host.
    let (begun, limit) = (Instant::now(), Duration::from_secs(10));
    let (_, outcome) = shell(&script, limit).run(b"", []).await;
    assert!(matches!(outcome, Err(ProgramError::TookTooLong { .. })));
    assert!(begun.elapsed() < Duration::from_secs(30));
    let child = std::fs::read_to_string(file).unwrap();
    let status = format!("/proc/{}/stat", child.trim());
    resources_core::test_support::eventually("its child is gone", async || {
        // A zombie has ended and waits for its parent.
        std::fs::read_to_string(&status).map_or(true, |text| text.contains(") Z "))
    })
    .await;
}

#[tokio::test]
async fn output_is_bounded_and_input_need_not_be_read() {
    let script = "head -c 10000000 /dev/zero; head -c 10000000 /dev/zero >&2";
    let (printed, outcome) = shell(script, LONG).run(&vec![b'x'; 1_000_000], []).await;
    outcome.unwrap();
    assert_eq!(printed.output.len(), MAX_OUTPUT_BYTES);
    assert_eq!(printed.errors.len(), MAX_OUTPUT_BYTES);
}

#[tokio::test]
async fn a_child_that_keeps_the_output_open_is_not_waited_for() {
    let begun = Instant::now();
    let (printed, outcome) = shell("sleep 40 & echo done", LONG).run(b"", []).await;
    outcome.unwrap();
    assert_eq!(printed.output, b"done\n");
    assert!(begun.elapsed() < Duration::from_secs(30));
}
