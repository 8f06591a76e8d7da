// Generated from the code by `make reference`; do not edit.
/**
 * A rename or a removal that changes several parts of the settings. Its changes are shown as one
 * entry of the log, and are undone together.
 */
export type SettingsOperation = { 
/**
 * The id that all changes of the operation share. It has the form `PART/ID/AT_MS`, and names
 * the first of these changes. `PART` can also be `machines`, the log of changes to the hub's
 * hosts.
 */
id: string, 
/**
 * Whether the operation renames a host. Such an operation can only be undone from the log
 * `machines`.
 */
is_rename: boolean, };
