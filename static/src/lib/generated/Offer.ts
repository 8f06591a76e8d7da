// Generated from the code by `make reference`; do not edit.
import type { HostName } from "./HostName";
import type { NewOffer } from "./NewOffer";
import type { OfferLines } from "./OfferLines";
import type { OfferStage } from "./OfferStage";

/**
 * The line for one machine, and how far that machine has come.
 */
export type Offer = { 
/**
 * Names it in `DELETE /api/v1/machines/offers/{id}`.
 */
id: number, 
/**
 * What was asked for.
 */
asked: NewOffer, 
/**
 * Who asked for it.
 */
by: string, 
/**
 * When its line stops working.
 */
ends_ms: number, 
/**
 * How far the machine has come.
 */
stage: OfferStage, 
/**
 * Secrets, while they work.
 */
lines?: OfferLines, 
/**
 * The hub's address in the lines. If it is unknown, they have `HUB` in its place.
 */
address?: string, 
/**
 * Whether the lines use the relay.
 */
is_relayed: boolean, 
/**
 * The name of the machine that ran a line.
 */
host?: HostName, 
/**
 * Why it has failed; before its end, why the last machine got no installer.
 */
problem?: string, };
