// Generated from the code by `make reference`; do not edit.
import type { Person } from "./Person";

/**
 * `GET /api/v1/people`: every user, link and token.
 */
export type People = { 
/**
 * By name.
 */
accounts: Array<Person>, };
