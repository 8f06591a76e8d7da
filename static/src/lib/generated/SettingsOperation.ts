// Generated from the code by `make reference`; do not edit.
/**
 * A rename or a removal that changes several parts. Its changes are shown as one entry of the log,
 * and are undone together.
 */
export type SettingsOperation = { 
/**
 * The id that all its changes share: `PART/ID/AT_MS` of the change that began it. `machines`
 * counts as a part here.
 */
id: string, 
/**
 * Whether it is the rename of a host, which can only be undone in the log of `machines`.
 */
is_rename: boolean, };
