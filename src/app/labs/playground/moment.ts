/** What the page shows at one virtual time of a recording. */
import { parseDuration } from '../../../lib/duration.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { runnableModes } from '../../../replication/replicas.ts';
import { findFrame, findReply, type Frame, type PlayedStep, type Recording } from './recording.ts';
import { locateFlight, type FlightPlace } from './route.ts';
import type { Timeout } from './traffic.ts';

export interface Moment {
  readonly recording: Recording;
  readonly atMs: number;
  readonly frame: Frame;
  /** The steps that have begun. */
  readonly steps: readonly PlayedStep[];
  readonly flights: readonly FlightPlace[];
}

/** A timeout that runs at a node. `share` goes from 0 to 1. */
export interface Countdown {
  readonly name: string;
  readonly share: number;
}

/** Heartbeats and answers usually come sooner than this, so a timeout is drawn only once they are late. */
const lateMs = 250;
/** The most time from a timeout until a node has taken over, also on slow links. */
const electionMs = 1500;

export function viewMoment(recording: Recording, atMs: number, showsBackground: boolean): Moment {
  const frame = findFrame(recording, atMs);
  const flights: FlightPlace[] = [];
  for (const flight of recording.flights) {
    if (flight.sentMs > atMs) break;
    if (flight.isBackground && (!showsBackground || atMs > (flight.heldMs ?? flight.endMs))) continue;
    const located = locateFlight(flight, atMs);
    // A cut soon holds many messages. Only those with a value matter once it ends.
    if (located !== null && (!located.isHeld || flight.value !== null)) flights.push(located);
  }
  return { recording, atMs, frame, steps: recording.steps.slice(0, frame.steps), flights };
}

export function findCountdown({ recording, atMs, steps }: Moment, node: NodeId): Countdown | null {
  const waiting = steps.find((step) => step.node === node && findReply(step, atMs) === null);
  if (waiting !== undefined && atMs - waiting.atMs > lateMs) {
    const { options } = runnableModes[recording.story.setup.mode];
    const limitMs = parseDuration(options.find(({ name }) => name === 'write-timeout')!.fallback)!;
    return { name: 'request timeout', share: (atMs - waiting.atMs) / limitMs };
  }

  const timeout = recording.timeouts.find(
    (timer) => timer.node === node && timer.fromMs + lateMs < atMs && atMs < timer.endMs,
  );
  if (timeout === undefined || !leadsToElection(recording, timeout)) return null;
  return { name: 'election timeout', share: (atMs - timeout.fromMs) / (timeout.dueMs - timeout.fromMs) };
}

/** A follower's timeout also runs under manual failover, and in a minority. There it only ends in a suspicion. */
function leadsToElection({ steps }: Recording, { fromMs, endMs }: Timeout): boolean {
  return steps.some(({ events }) =>
    events.some(({ name, atMs }) => name === 'failover-chosen' && fromMs < atMs && atMs < endMs + electionMs),
  );
}
