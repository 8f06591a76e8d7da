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
 * The number of the reminder; 0 for the messages that raise and clear the alert.
 */
repeat: number, 
/**
 * If the message was an escalation, how long the alert had to stay unacknowledged for it. This
 * is the route's `after` setting.
 */
unacknowledged_ms?: number, 
/**
 * If the problem recurs, when the episode began that the message was about.
 */
episode_ms?: number, 
/**
 * Whether the message cleared the alert.
 */
cleared?: boolean, 
/**
 * Whether the message could not be delivered.
 */
failed?: boolean, };
