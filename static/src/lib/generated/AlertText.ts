// Generated from the code by `make reference`; do not edit.
/**
 * The description of an alert, without its host and its times. The wording may change in any
 * release.
 */
export type AlertText = { 
/**
 * What is wrong, such as `Disk /var at 93%`.
 */
summary: string, 
/**
 * The likely cause, such as `ffmpeg 81%`; may be empty. It does not repeat the summary.
 */
cause: string, 
/**
 * If the host or check itself is the problem, the words that follow its name in a title, such
 * as `is down`.
 */
predicate?: string, };
