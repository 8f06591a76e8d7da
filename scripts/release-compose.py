#!/usr/bin/env python3
"""Writes the Compose files of a release, which need no checkout and no compiler."""

import argparse
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent


def for_release(text: str, repository: str, version: str) -> str:
    replacements = [
        (r"(?m)^( +image:) resources-(\w+)$", rf"\1 {repository}/\2:{version}"),
        (r"(?m)^ +(build|pull_policy):.*\n", ""),
        (r"up --build", "up"),
        (r"It builds the", "It names the"),
        # Settings that need the source, with their further lines.
        (r"(?m)^#   (.*with `--build`|PROMETHEUS_PORT|GRAFANA_PORT).*\n(#    .*\n)*", ""),
        (r"(?s)  # Metrics and traces:.*?(\nvolumes:\n)  prometheus:\n", r"\1"),
    ]
    # A service reads the image's settings file, unless .env names one of the operator.
    for name in ["rules", "checks", "hosts", "status"]:
        variable, file = f"RESOURCES_{name.upper()}_FILE", f"{name}.toml"
        default = re.escape(f"${{{variable}:-./deploy/{file}}}")
        replacements += [
            (f": /etc/resources/{file}", f": /etc/resources/${{{variable}:+own-}}{file}"),
            (f"{default}:/etc/resources/", f"${{{variable}:-/dev/null}}:/etc/resources/own-"),
            (f": {default}", ":"),
            (f" deploy/{file} +", f" {'':11}such as ./{file}: "),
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
    for name in ["docker-compose.yml", "docker-compose.nats.yml"]:
        text = for_release((ROOT / name).read_text(), arguments.repository, arguments.version)
        (arguments.directory / name).write_text(text)


if __name__ == "__main__":
    main()
