// Generated from the code by `make reference`; do not edit.

export type Editing = "on" | "locked" | "off";
