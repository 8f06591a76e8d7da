// Generated from the code by `make reference`; do not edit.
/**
 * A rename or a removal. Its changes in all parts are one entry of the log, and are undone together.
 */
export type SettingsOperation = { 
/**
 * The same in all its changes: `PART/ID/AT_MS` of the change that began it, where `machines` is a part too.
 */
id: string, 
/**
 * Whether it is the rename of a host, which only the log of machines can undo.
 */
is_rename: boolean, };
