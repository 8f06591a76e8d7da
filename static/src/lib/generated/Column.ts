// Generated from the code by `make reference`; do not edit.
/**
 * One number of the items of a list.
 */
export type Column = { 
/**
 * The last part of the names of its metrics; written as a kind is, and not `state`.
 */
name: string, 
/**
 * Such as `%`, `B`, `B/s`, `s` or `rpm`; at most 16 characters.
 */
unit?: string, 
/**
 * The resource of the host that the items share, `cpu` or `memory`, if this is their use of it. The
 * page stacks such values, and an alert about the resource names the item that uses most.
 */
part_of?: string, };
