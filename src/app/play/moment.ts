/** What the page shows at one virtual time of a recording. */
import { describeFault } from '../../faults/fault-words.ts';
import { parseDuration } from '../../lib/duration.ts';
import { beginSentence, joinWithAnd } from '../../lib/text.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { runnableModes } from '../../replication/replicas.ts';
import { findFrame, type Frame, type PlayedStep, type Recording } from './recording.ts';
import { locateFlight, type FlightPlace } from './route.ts';
import { listNodes } from './setup.ts';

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

/** Null while the client waits. */
export function findReply({ reply }: PlayedStep, atMs: number): PlayedStep['reply'] {
  return reply !== null && reply.atMs <= atMs ? reply : null;
}

export function findCountdown({ recording, atMs, steps }: Moment, node: NodeId): Countdown | null {
  const waiting = steps.find((step) => step.node === node && findReply(step, atMs) === null);
  if (waiting !== undefined && atMs - waiting.atMs > lateMs) {
    const { options } = runnableModes[recording.story.setup.mode];
    const limitMs = parseDuration(options.find(({ name }) => name === 'write-timeout')!.fallback)!;
    return { name: 'request timeout', share: (atMs - waiting.atMs) / limitMs };
  }

  const timeout = recording.timeouts.find(
    (one) => one.node === node && one.fromMs + lateMs < atMs && atMs < one.endMs,
  );
  if (timeout === undefined) return null;
  const share = (atMs - timeout.fromMs) / (timeout.dueMs - timeout.fromMs);
  // The timeout of an hour, with which a task turns suspicion off, never gets this far.
  return share < 0.05 ? null : { name: 'election timeout', share };
}

/** One sentence: the messages that move, or else the newest thing that has happened. */
export function describeMoment({ recording, atMs, frame, steps, flights }: Moment): string {
  const moving = flights
    .filter(({ flight, isHeld }) => !isHeld && !flight.isBackground)
    .map(({ flight }) => flight);
  if (moving.length > 0) {
    const groups = [...Map.groupBy(moving, ({ from, deed }) => `${from} ${deed}`)].slice(0, 2);
    const clauses = groups.map(([deed, same]) =>
      deed.replace('$', joinWithAnd([...new Set(same.map(({ to }) => to))])),
    );
    return `${clauses.join('; ')}.`;
  }

  const step = steps.at(-1);
  if (step === undefined) return '';
  const reply = findReply(step, atMs);
  const verdict = frame.verdicts.get(steps.length - 1);
  if (reply?.why != null) return reply.why;
  if (verdict !== undefined) return `${verdict.mark}: ${verdict.why}.`;
  if (step.node !== null)
    return reply === null ? `The client waits for ${step.node}.` : `${step.node} answers: ${reply.text}.`;

  const happened = step.events.filter((one) => one.atMs <= atMs);
  const event = happened.findLast(({ isMinor }) => !isMinor) ?? happened.at(-1);
  if (event !== undefined) return `${event.text}.`;
  if (step.command.kind !== 'fault') return '';
  return `${beginSentence(describeFault(step.line, listNodes(recording.story.setup), []))}.`;
}
