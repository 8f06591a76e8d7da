use resources_model::text::charset::Encoding;

use super::*;

const TOKEN: &str = "secret-of-a";

fn output(body: &[u8], content_type: &str) -> String {
    let mut end = BodyEnd::default();
    // The first chunk ends within a byte order mark, and the others within characters.
    end.push(&body[..1]);
    body[1..].chunks(3_001).for_each(|chunk| end.push(chunk));
    of(&end.into_text(content_type.as_bytes()).unwrap(), TOKEN).unwrap().0.into()
}

fn encoded(text: &str, label: &str) -> Vec<u8> {
    match label {
        "utf-16le" => text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        "utf-16be" => text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        _ => Encoding::for_label(label.as_bytes()).unwrap().encode(text).0.into_owned(),
    }
}

#[test]
fn the_output_is_readable_in_each_charset_wherever_it_is_cut() {
    for (mark, line, label, content_type) in [
        ("", "Größe € 😀", "utf-8", "text/plain"),
        ("", "Größe € 😀", "utf-8", "text/plain; charset=ISO-8859-1"),
        ("\u{feff}", "Größe", "utf-8", ""),
        ("", "Größe 5 € café", "windows-1252", "application/x-www-form-urlencoded"),
        ("", "Größe", "windows-1252", "text/plain; charset=utf-8"),
        ("\u{feff}", "Ошибка 😀", "utf-16le", "text/plain; charset=utf-8"),
        ("\u{feff}", "Ошибка 😀", "utf-16be", ""),
        ("", "Größe", "utf-16le", ""),
        ("", "Ошибка", "utf-16be", "text/plain; charset=UTF-16BE"),
        ("", "Ошибка диска", "windows-1251", "text/plain; charset=\"windows-1251\""),
        ("", "ディスク障害", "shift_jis", "text/plain;charset=Shift_JIS"),
    ] {
        assert_eq!(output(&encoded(&format!("{mark}{line}"), label), content_type), line);
        for padding in 0..5 {
            let lines = format!("{line}\r\n").repeat(10_000);
            let body = encoded(&format!("{mark}{lines}{}", " ".repeat(padding)), label);
            let text = output(&body, content_type);
            assert!(text.len() > MAX_OUTPUT_BYTES - 4 && text.len() <= MAX_OUTPUT_BYTES);
            assert!(text.lines().skip(1).all(|it| it == line), "{label} {content_type}");
        }
    }
}

#[test]
fn colours_and_overwritten_progress_are_left_out() {
    let body = b"10 %\r100 %\n\x1b[1;31mfailed\x1b[0m at \x1b[1msecret\x1b[m-of-a\n";
    assert_eq!(output(body, ""), "100 %\nfailed at ***********");
}

#[test]
fn no_part_of_a_token_is_left_where_the_body_is_cut() {
    for cut in 2..TOKEN.len() {
        let colours = "\x1b[0m".repeat(KEPT_BYTES / 4 - 50);
        let body = format!("{TOKEN}{}{colours}end", " ".repeat(197 - TOKEN.len() + cut));
        assert_eq!(output(body.as_bytes(), "").trim(), "end");
    }
}
