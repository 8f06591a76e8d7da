// Written by `UPDATE_TYPES=1 cargo test -p resources-web types`; do not edit.
import type { AlertingState } from "./AlertingState";
import type { FileMistake } from "./FileMistake";
import type { TargetStatus } from "./TargetStatus";

/**
 * `GET /api/v1/alerting`: the state of the observer, by its signs of life.
 */
export type Alerting = { 
/**
 * Whether signs of life arrive.
 */
state: AlertingState, 
/**
 * While it is `off`: when the last sign of life arrived, if this server received any.
 */
last_sign_ms?: number, 
/**
 * The notification targets in the last sign of life.
 */
targets: Array<TargetStatus>, 
/**
 * The mistakes in settings files in the last sign of life, if it has any.
 */
mistakes?: Array<FileMistake>, };
