"""Finds what has changed in a clone, and the crates that it concerns."""

import subprocess
from pathlib import Path

from .paths import CRATES, ROOT

WORKSPACE_FILES = {"Cargo.toml", "Cargo.lock"}


class UnknownBase(Exception):
    """The revision to compare with does not exist."""


def fork_point(base: str | None, root: Path = ROOT) -> tuple[str, str]:
    """The name of the branch to compare with, and the last commit that HEAD shares with it."""
    for name in [base] if base else ["@{upstream}", "main", "HEAD"]:
        command = ["git", "merge-base", "--end-of-options", name, "HEAD"]
        if commit := subprocess.run(command, cwd=root, capture_output=True, text=True).stdout.strip():
            return name, commit
    raise UnknownBase(f"git has no {base or 'HEAD'!r} to compare with: set BASE to a branch or a commit")


def changed_files(commit: str, root: Path = ROOT) -> list[str]:
    """Committed, staged, edited, deleted and new files, from the root of the repository."""
    listed = [
        subprocess.check_output(["git", *arguments, "-z"], cwd=root, text=True)
        for arguments in (
            ["diff", "--name-only", "--no-renames", commit],
            ["ls-files", "--others", "--exclude-standard"],
        )
    ]
    return sorted(set("".join(listed).split("\0")) - {""})


def changed_crates(files: list[str]) -> list[str]:
    """The crates that contain one of the files, or whose sources read one, as tests read examples."""
    if WORKSPACE_FILES.intersection(files):
        return sorted(CRATES)
    crates = {crate_of(file) for file in files}
    # Sources name a file by its path, which ends a string literal. They name a generated directory alike.
    paths = {f'{path}"' for file in files for path in (file, str(Path(file).parent)) if "/" in path}
    for name, directory in CRATES.items():
        sources = (source.read_text(encoding="utf-8") for source in directory.glob("src/**/*.rs"))
        if name not in crates and any(path in text for text in sources for path in paths):
            crates.add(name)
    return sorted(crate for crate in crates if crate)


def crate_of(file: str) -> str | None:
    return next((name for name, directory in CRATES.items() if (ROOT / file).is_relative_to(directory)), None)
