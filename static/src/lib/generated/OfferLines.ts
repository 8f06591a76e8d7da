// Generated from the code by `make reference`; do not edit.
/**
 * One line for each way to run the tracker.
 */
export type OfferLines = { 
/**
 * For a machine with systemd.
 */
systemd: string, 
/**
 * For a machine with Docker.
 */
docker: string, };
