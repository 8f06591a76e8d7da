// Generated from the code by `make reference`; do not edit.
import type { Person } from "./Person";

/**
 * `GET /api/v1/people`: every user, access link and API token.
 */
export type People = { 
/**
 * Sorted by name.
 */
accounts: Array<Person>, };
