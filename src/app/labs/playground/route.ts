/** Where a message is on its link at a given time. Places go from 0 at the sender to 1 at the receiver. */
import { linkMs, type Flight } from './traffic.ts';

/** A part of the way on which a message moves at a constant speed. */
export interface Leg {
  readonly fromMs: number;
  readonly toMs: number;
  readonly fromPlace: number;
  readonly toPlace: number;
}

/** The place at which a message waits for the end of a cut. */
const beforeCut = 0.2;

/** A message has one leg, or one to a cut and one from it. */
export function listLegs({ sentMs, heldMs, endMs, isDelivered }: Flight): readonly Leg[] {
  if (heldMs === null) {
    // The network loses a message to a node that is down at once, but the visitor should see it go.
    const toMs = endMs === Infinity ? sentMs + linkMs : Math.max(endMs, sentMs + linkMs);
    return [{ fromMs: sentMs, toMs, fromPlace: 0, toPlace: 1 }];
  }
  const toCut = { fromMs: sentMs, toMs: heldMs, fromPlace: 0, toPlace: beforeCut };
  if (!isDelivered) return [toCut];
  return [toCut, { fromMs: Math.max(heldMs, endMs - linkMs), toMs: endMs, fromPlace: beforeCut, toPlace: 1 }];
}

export interface FlightPlace {
  readonly flight: Flight;
  readonly place: number;
  /** It stands still, because a cut holds it. */
  readonly isHeld: boolean;
}

/** Null: the message is not on its link at this time. */
export function locateFlight(flight: Flight, atMs: number): FlightPlace | null {
  if (atMs < flight.sentMs || atMs >= flight.vanishedMs) return null;
  const leg = listLegs(flight).findLast(({ fromMs }) => fromMs <= atMs)!;
  if (atMs >= leg.toMs) return atMs < flight.endMs ? { flight, place: leg.toPlace, isHeld: true } : null;

  const share = (atMs - leg.fromMs) / (leg.toMs - leg.fromMs);
  return { flight, place: leg.fromPlace + share * (leg.toPlace - leg.fromPlace), isHeld: false };
}
