/**
 * A film has every happening, and a reader has time for few. So it is cut into beats, each with one sentence. Three
 * orders and a failover are 25 happenings, but 7 beats:
 *
 *     request · store · answer · both copies are lost · the same for two more orders · kill · n3 is elected
 */
import type { NodeId } from '../../../../replication/node-id.ts';
import type { SeenOperation } from '../observation.ts';
import type { Happening } from './happenings.ts';

/** The happenings from `from` up to `to`. Without a summary: one, or several messages that travel at the same time. */
export interface Beat {
  readonly from: number;
  readonly to: number;
  readonly summary?: BeatSummary;
}

export type BeatSummary =
  /** These writes go the same way as the one before them. */
  | { readonly kind: 'repeat'; readonly commands: readonly SeenOperation[] }
  /** `hasTimedOut`: the new leader has acted by itself, and not on a command. `isElected`: it has got votes. */
  | {
      readonly kind: 'election';
      readonly leader: NodeId;
      readonly hasTimedOut: boolean;
      readonly isElected: boolean;
    };

/** `playsElections`: each timeout and each message of an election gets a beat. */
export function listBeats(happenings: readonly Happening[], playsElections: boolean): readonly Beat[] {
  const hasNewLeader = happenings.some((one) => findNewLeader(one) !== undefined);
  const beats: Beat[] = [];
  let at = findOpening(happenings);
  while (at < happenings.length) {
    const one = happenings[at]!;
    if (!playsElections && (isVoting(one) || (one.kind === 'timeout' && hasNewLeader))) {
      at += 1;
      continue;
    }

    const beat =
      foldRepeats(happenings, at) ??
      (playsElections ? null : foldElection(happenings, at)) ??
      joinTravellers(happenings, at);
    beats.push(beat);
    at = beat.to;
  }
  return beats;
}

/** A write or a timeout of the step before can come just before the fault or the kill with which this step begins. */
function findOpening(happenings: readonly Happening[]): number {
  const index = happenings.findIndex(
    (one) => one.kind !== 'timeout' && !(one.kind === 'arrive' && one.isLate),
  );
  const first = happenings[index];
  return first?.kind === 'change' && first.changes.some(({ to }) => to === 'on' || to === 'off') ? index : 0;
}

/** The first index from `from` on whose happening fails the test, or else the end. */
function skipWhile(
  happenings: readonly Happening[],
  from: number,
  test: (one: Happening, index: number) => boolean,
): number {
  let to = from;
  while (to < happenings.length && test(happenings[to]!, to)) to += 1;
  return to;
}

/** Messages share a beat if they do the same on different links, and none of them can have caused another. */
function joinTravellers(happenings: readonly Happening[], from: number): Beat {
  const travelsWith = (one: Happening, other: Happening): boolean =>
    'message' in one &&
    'message' in other &&
    other.kind === one.kind &&
    other.isRejected === one.isRejected &&
    other.message.class === one.message.class &&
    (other.message.from !== one.message.from || other.message.to !== one.message.to) &&
    (other.message.to !== one.message.from || one.message.sentMs <= other.atMs);
  const to = skipWhile(happenings, from + 1, (one, i) =>
    happenings.slice(from, i).every((other) => travelsWith(one, other)),
  );
  return { from, to };
}

function findNewLeader(one: Happening): NodeId | undefined {
  if (one.kind !== 'change' || one.changes.length > 1) return undefined;
  return one.changes.find(({ to }) => to === 'leader')?.subject;
}

function isVoting(one: Happening): boolean {
  return 'message' in one && ['poll', 'polled', 'ask-vote', 'vote'].includes(one.message.class);
}

/** The beat of a new leader lasts until its followers have the entry with which it begins its epoch. */
function foldElection(happenings: readonly Happening[], from: number): Beat | null {
  const leader = findNewLeader(happenings[from]!);
  if (leader === undefined) return null;
  const { atMs } = happenings[from]!;
  const to = skipWhile(happenings, from + 1, (one) => {
    if (one.kind === 'timeout' || isVoting(one)) return true;
    if (one.kind !== 'arrive') return false;
    const { count, writes, class: name } = one.message;
    return name === 'heartbeat' || name === 'subscribe' || (count === 1 && writes[0]!.key === undefined);
  });

  const past = happenings.slice(0, from);
  const hasTimedOut = past.some(
    (one) => one.kind === 'timeout' && one.node === leader && one.untilMs >= atMs,
  );
  const isElected = past.some(
    (one) => 'message' in one && one.message.class === 'vote' && one.message.to === leader,
  );
  return { from, to, summary: { kind: 'election', leader, hasTimedOut, isElected } };
}

/** One beat for the writes from `from` on that are equal to the write directly before. Null if there is none. */
function foldRepeats(happenings: readonly Happening[], from: number): Beat | null {
  if (happenings[from]!.kind !== 'request') return null;
  const start = happenings.findLastIndex(({ kind }, i) => i < from && kind === 'request');
  const first = traceWrite(happenings, start);
  if (first?.to !== from) return null;
  const commands: SeenOperation[] = [];
  let to = from;
  for (let next = traceWrite(happenings, to); next?.way === first.way; next = traceWrite(happenings, to)) {
    // A second write of a key replaces a value or conflicts with it, which the first has not shown.
    if ([first.command, ...commands].some(({ key }) => key === next.command.key)) break;
    commands.push(next.command);
    to = next.to;
  }
  return to === from ? null : { from, to, summary: { kind: 'repeat', commands } };
}

/** The write that is requested at `from`, and the end of its happenings. Equal writes have the same `way`. */
function traceWrite(
  happenings: readonly Happening[],
  from: number,
): { readonly command: SeenOperation; readonly to: number; readonly way: string } | null {
  const request = happenings[from];
  if (request?.kind !== 'request' || request.command.f === 'read') return null;
  const { command } = request;
  const to = skipWhile(happenings, from + 1, (one) =>
    'command' in one ? one.command === command : one.kind === 'store' || 'message' in one,
  );
  const steps = happenings
    .slice(from, to)
    .map((one) =>
      'message' in one
        ? [one.kind, one.message.class, one.message.from, one.message.to, one.isRejected].join()
        : one.kind,
    );
  const { node, outcome, error } = command.answer!;
  return { command, to, way: [command.f, node, outcome, error, ...steps.toSorted()].join(' ') };
}
