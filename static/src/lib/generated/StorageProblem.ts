// Generated from the code by `make reference`; do not edit.
import type { StorageProblemKind } from "./StorageProblemKind";

/**
 * One problem of the server's disk or files.
 */
export type StorageProblem = { 
/**
 * What is wrong.
 */
kind: StorageProblemKind, 
/**
 * The path of the file or directory and the details of the problem, followed by `; ` and the
 * remedy. Empty for visitors with an access link.
 */
text: string, };
