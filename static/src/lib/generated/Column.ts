// Generated from the code by `make reference`; do not edit.
/**
 * A metric that each item of a list has.
 */
export type Column = { 
/**
 * The last part of the metric's name: 1–64 ASCII letters, digits, `_`, `-` and `.`. The name
 * `state` is reserved.
 */
name: string, 
/**
 * The unit, such as `%`, `B`, `B/s`, `s` or `rpm`; at most 16 characters.
 */
unit?: string, 
/**
 * `cpu` or `memory`, if the column is each item's share of that resource of the host. The
 * dashboard stacks such values, and an alert about the resource names the item that uses most.
 */
part_of?: string, };
