// Generated from the code by `make reference`; do not edit.
/**
 * An error in a settings file. The service keeps running despite it.
 */
export type ConfigError = { 
/**
 * Which settings the file contains, such as `rules` or `thresholds`.
 */
settings: string, 
/**
 * The file, the line and what is wrong there, without secrets.
 */
cause?: string, 
/**
 * Which settings are active until the error is fixed, as a sentence without a full stop.
 */
effect: string, };
