// Generated from the code by `make reference`; do not edit.
/**
 * One message of an alert that a notification channel has accepted or finally refused.
 */
export type AlertDelivery = { 
/**
 * The alert's id.
 */
id: string, 
/**
 * The channel's name.
 */
channel: string, 
/**
 * When the delivery ended.
 */
at_ms: number, 
/**
 * The message's `repeat`; 0 for the first message and for the end.
 */
repeat: number, 
/**
 * The `after` of the route by which the message was escalated.
 */
unacknowledged_ms?: number, 
/**
 * Whether the message was the end of the alert.
 */
cleared?: boolean, 
/**
 * Whether it could not be delivered.
 */
failed?: boolean, };
