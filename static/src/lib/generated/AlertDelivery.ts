// Generated from the code by `make reference`; do not edit.
/**
 * The outcome of sending one alert message to one notification channel: accepted, or finally
 * failed.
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
 * If the message was escalated, the `after` of the route that escalated it.
 */
unacknowledged_ms?: number, 
/**
 * Whether the message cleared the alert.
 */
cleared?: boolean, 
/**
 * Whether the message could not be delivered.
 */
failed?: boolean, };
