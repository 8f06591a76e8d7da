// Generated from the code by `make reference`; do not edit.
/**
 * A mistake in a settings file, which a service works without.
 */
export type FileMistake = { 
/**
 * What the file holds: `rules` or `thresholds`.
 */
settings: string, 
/**
 * The file, the line and what is wrong there, without secrets.
 */
cause?: string, 
/**
 * What is in force meanwhile, as a sentence without a full stop.
 */
effect: string, };
