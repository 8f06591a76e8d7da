// Generated from the code by `make reference`; do not edit.
import type { HostGroup } from "./HostGroup";
import type { HostName } from "./HostName";

/**
 * The hosts that a setting is for.
 */
export type Scope = { "kind": "all" } | { "kind": "group" } & HostGroup | { "kind": "host", 
/**
 * The host's name.
 */
host: HostName, };
