"""Where things are in the repository."""

import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DASHBOARD = ROOT / "static"
TARGET = ROOT / os.environ.get("CARGO_TARGET_DIR", "target")
LOGS = TARGET / "test-logs"

# The directory of each crate, by its name.
CRATE_PARENTS = (ROOT, ROOT / "crates", ROOT / "tools")
CRATES = {crate.name: crate for parent in CRATE_PARENTS for crate in parent.glob("resources-*")}
