//! Loads and validates the status page's logo. SVG is not accepted, because it can contain scripts.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use base64::prelude::{BASE64_STANDARD, Engine as _};
use toml::{Table, Value};

use crate::defaults::MAX_LOGO_BYTES;

/// Returns the logo files that the settings in `text` name, relative to the settings file.
pub fn logo_files(text: &str) -> Vec<PathBuf> {
    let file = resources_service::nesting::check(text).ok().and_then(|()| text.parse().ok());
    let file = Value::Table(file.unwrap_or_default());
    let pages = file.get("page").and_then(Value::as_table).into_iter().flat_map(Table::values);
    pages.chain([&file]).filter_map(|page| file_of(page.get("logo")?).map(PathBuf::from)).collect()
}

fn file_of(logo: &Value) -> Option<&str> {
    logo.as_table().filter(|table| table.len() == 1)?.get("file")?.as_str()
}

/// Returns the logo as a data URL. The URL is rebuilt from the image's bytes, so that no part of
/// `raw` reaches the page unchecked.
pub(super) fn data_url(raw: &Value, directory: &Path) -> Result<String, String> {
    let image = match file_of(raw).map(|file| directory.join(file)) {
        Some(path) => read(&path)
            .map_err(|error| format!("cannot read the logo {}: {error}", path.display()))?,
        None => raw.as_str().and_then(decode).ok_or(
            "`logo` is neither an image file nor a data URL; write { file = \"logo.png\" } or \
             \"data:image/png;base64,…\"",
        )?,
    };
    if image.len() > MAX_LOGO_BYTES {
        return Err(format!(
            "the logo is larger than {} KiB; scale it down",
            MAX_LOGO_BYTES / 1024
        ));
    }
    let format = match image[..] {
        [0x89, b'P', b'N', b'G', ..] => "png",
        [0xff, 0xd8, 0xff, ..] => "jpeg",
        [b'R', b'I', b'F', b'F', _, _, _, _, b'W', b'E', b'B', b'P', ..] => "webp",
        _ => return Err("the logo is not a PNG, JPEG or WebP image; convert it".to_owned()),
    };
    Ok(format!("data:image/{format};base64,{}", BASE64_STANDARD.encode(image)))
}

fn decode(url: &str) -> Option<Vec<u8>> {
    BASE64_STANDARD.decode(url.trim().strip_prefix("data:")?.split_once(";base64,")?.1).ok()
}

fn read(path: &Path) -> io::Result<Vec<u8>> {
    if !path.metadata()?.is_file() {
        return Err(io::Error::other("it is not a regular file"));
    }
    let mut image = Vec::new();
    File::open(path)?.take(MAX_LOGO_BYTES as u64 + 1).read_to_end(&mut image)?;
    Ok(image)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_logo_is_a_small_raster_image_in_a_file_or_a_data_url() {
        let directory = tempfile::tempdir().unwrap();
        let png = b"\x89PNG\r\n\x1a\n";
        std::fs::write(directory.path().join("logo.png"), png).unwrap();
        let file = |name: &str| Value::from(Table::from_iter([("file".to_owned(), name.into())]));
        let url = |image: &[u8]| format!("data:text/html;base64,{}", BASE64_STANDARD.encode(image));
        for logo in [file("logo.png"), url(png).into()] {
            assert_eq!(
                data_url(&logo, directory.path()).unwrap(),
                "data:image/png;base64,iVBORw0KGgo="
            );
        }
        for (logo, reason) in [
            (url(b"<svg onload='alert(1)'/>").into(), "not a PNG, JPEG or WebP"),
            (url(&png.repeat(MAX_LOGO_BYTES / 8 + 1)).into(), "larger than 64 KiB"),
            ("logo.png".into(), "write { file ="),
            (file("missing.png"), "cannot read the logo"),
        ] {
            let error = data_url(&logo, directory.path()).unwrap_err();
            assert!(error.contains(reason), "{error}");
        }
    }
}
