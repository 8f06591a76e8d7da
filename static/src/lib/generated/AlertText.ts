// Generated from the code by `make reference`; do not edit.
/**
 * An alert in words, without its host and its times. The wording may change in any release.
 */
export type AlertText = { 
/**
 * What is wrong, such as `Disk /var at 93%`.
 */
summary: string, 
/**
 * What explains it, such as `ffmpeg 81%`; may be empty.
 */
cause: string, };
