#!/usr/bin/env python3
"""Writes the Compose files of a release, which need no clone and no compiler."""

import argparse
import re
import shutil
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent


def for_release(text: str, repository: str, version: str) -> str:
    replacements = [
        (r"(?m)^( +image:) resources-(\w+)$", rf"\1 {repository}/\2:{version}"),
        (r"(?m)^ +(build|pull_policy):.*\n", ""),
        (r"It builds the", "It names the"),
        (r"\.env\.example", "env.example"),
        # The images have the trackers.
        (r"(?m)^( +#.*\n)? +- \./deploy/trackers:.*\n", ""),
        # Without a clone, the directory has no owner to get.
        (r"(?m)^( +#.*\n)? +- \./textfile:.*\n", ""),
        # Services and settings that need the source.
        (r"(?s)  # `docker compose run --rm --build trackers`.*?(\nvolumes:\n)  prometheus:\n", r"\1"),
        (r"(?s)\n# --- Only in a clone.*", ""),
    ]
    # A service reads the image's settings file, unless .env names one of the operator.
    for name in ["rules", "checks", "hosts", "status"]:
        variable, file = f"RESOURCES_{name.upper()}_FILE", f"{name}.toml"
        default = re.escape(f"${{{variable}:-./deploy/{file}}}")
        replacements += [
            (f": /etc/resources/{file}", f": /etc/resources/${{{variable}:+own-}}{file}"),
            # `z` must not give /dev/null another label for SELinux.
            (
                f"{default}:/etc/resources/{file}:ro,z",
                f"${{{variable}:-/dev/null}}:/etc/resources/own-{file}:ro${{{variable}:+,z}}",
            ),
            (f": {default}", ":"),
            (f"{variable}=./deploy/", f"{variable}=./private/"),
        ]
    for pattern, replacement in replacements:
        text = re.sub(pattern, replacement, text)
    if left := re.search(r".*(deploy/|context:).*", text):
        raise SystemExit(f"this line needs a checkout; add a replacement for it: {left[0].strip()}")
    return text


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("repository", help="where the images are, such as ghcr.io/OWNER/NAME")
    parser.add_argument("version", help="their tag")
    parser.add_argument("directory", type=Path, help="where to write the files")
    arguments = parser.parse_args()
    if arguments.directory.resolve() == ROOT:
        parser.error("that would overwrite the source files; name another directory")
    arguments.directory.mkdir(parents=True, exist_ok=True)
    for name in ["docker-compose.yml", "docker-compose.nats.yml", ".env.example", "open-hub.sh"]:
        # The name of a release's file cannot begin with a dot.
        file = arguments.directory / name.lstrip(".")
        file.write_text(for_release((ROOT / name).read_text(), arguments.repository, arguments.version))
        shutil.copymode(ROOT / name, file)


if __name__ == "__main__":
    main()
