/**
 * A film is the way from one observation to the next. It has the happenings in between, and gives the state of the
 * cluster after any number of them, in the form of an observation. So the picture draws slow motion as it draws the rest.
 */
import { isUnderWay, type PassingMessage } from '../../../../cluster/recording/traffic.ts';
import { connectivityOf } from '../../../../faults/connectivity.ts';
import type { Snapshot } from '../../../../model/snapshot.ts';
import type { NodeId } from '../../../../replication/node-id.ts';
import type { Observation, SeenOperation } from '../observation.ts';
import { ClusterTimeline } from './cluster-timeline.ts';
import { inferCopy, listDeliveries, type CopyEvidence } from './copies.ts';
import { listHappenings, type Happening } from './happenings.ts';
import { alignLogs, type AlignedLogs } from './log-lengths.ts';
import {
  identifyWrite,
  listUnderWay,
  placeMessage,
  waitingPosition,
  isWriteOf,
  isUp,
  listUncopied,
  type Traveller,
} from './under-way.ts';

/** The cluster at one point of a film. */
export interface FilmState extends Pick<AlignedLogs, 'logs'> {
  readonly seen: Observation;
  /** The writes that stand on slow or cut links. */
  readonly standing: readonly Traveller[];
}

/** More messages with writes than these come from a load. A film then has only the elections. */
const maxCopies = 500;

export class Film {
  readonly happenings: readonly Happening[];
  readonly #evidence: CopyEvidence;
  readonly #timeline: ClusterTimeline;
  readonly #fromMs: number;
  readonly #slow: readonly PassingMessage[];

  /** Null without an earlier observation, and if no message or write is recorded in this time. */
  static between(before: Observation | undefined, now: Observation): Film | null {
    if (before?.traffic === undefined || now.traffic === undefined) return null;
    const { messages, wholeFromMs } = now.traffic;
    if (messages.length === 0 || hasSkippedActivity(before, now)) return null;
    const fromMs = Math.max(before.traffic.atMs, wholeFromMs);
    const film = new Film({ ...before, traffic: { ...before.traffic, atMs: fromMs } }, now, fromMs);
    return film.happenings.some((one) => 'message' in one || ['store', 'try', 'timeout'].includes(one.kind))
      ? film
      : null;
  }

  private constructor(before: Observation, now: Observation, fromMs: number) {
    const copies = now.traffic!.messages.filter(
      ({ count, sentMs, arrivedMs }) => count > 0 && (arrivedMs ?? sentMs) > fromMs,
    );
    const isLoaded =
      copies.length > maxCopies ||
      (now.traffic!.fullLinks?.size ?? 0) > 0 ||
      now.operations.some(({ load, startMs }) => load !== null && startMs > fromMs);
    this.#timeline = new ClusterTimeline(before, now);
    const happenings = listHappenings(before, now, this.#timeline, isLoaded);
    this.happenings = happenings;
    this.#evidence = { before, now, happenings, isLoaded, deliveries: listDeliveries(happenings, now) };
    this.#fromMs = fromMs;
    const earlier = listUnderWay(before, connectivityOf(before.snapshot)).filter(({ count }) => count > 0);
    const recorded = happenings.flatMap((one) =>
      one.kind === 'leave' && one.message.count > 0 ? [one.message] : [],
    );
    const unsent = listUncopied(now, connectivityOf(now.snapshot));
    this.#slow = isLoaded ? [] : [...earlier, ...recorded, ...unsent];
  }

  /** The state after the first `done` happenings. */
  stateAfter(done: number): FilmState {
    const { now } = this.#evidence;
    const past = this.happenings.slice(0, done);
    const atMs = past.at(-1)?.atMs ?? this.#fromMs;
    const base = this.#timeline.compose(atMs, (id) => this.#chooseSnapshot(id, done));
    const { snapshot, logs } = alignLogs(showBriefStates(base, past, atMs), done, this.#evidence, (id) =>
      this.#timeline.findAnswer(id, this.happenings[done]?.atMs ?? atMs),
    );
    const running = snapshot.nodes.filter(({ role }) => role !== null);
    const keys = now.keys.map((key) => ({
      ...key,
      copies: Object.fromEntries(
        running.flatMap(({ id }) => {
          const copy = inferCopy(key, id, done, this.#evidence);
          return copy === undefined ? [] : [[id, copy]];
        }),
      ),
    }));
    const traffic = { ...now.traffic!, messages: [] };
    const seen = {
      kind: now.kind,
      snapshot,
      operations: this.#listOperations(past, atMs),
      keys,
      conflicts: [],
      traffic,
    };
    return { seen, logs, standing: this.#listStanding(snapshot, done, atMs) };
  }

  /** True if a write of this film is stored, and no message has brought it to another node after `done` happenings. */
  isOnlyAtOrigin(command: SeenOperation, done: number): boolean {
    const past = this.happenings.slice(0, done);
    const store = past.findLast((one) => one.kind === 'store' && isWriteOf(command, one.write, one.shard));
    if (store?.kind !== 'store' || store.node !== command.answer?.node) return false;
    return !past.some((one) => one.kind === 'arrive' && one.message.count > 0 && one.atMs > store.atMs);
  }

  /** A snapshot from between the last happening at a node and its next one, or else an earlier one. */
  #chooseSnapshot(id: NodeId, done: number): number {
    const concerns = (one: Happening): boolean =>
      'message' in one
        ? one.kind === 'arrive' && one.message.to === id
        : 'node' in one
          ? one.node === id
          : one.kind === 'change';
    const [last, next] = [
      this.happenings.slice(0, done).findLast(concerns),
      this.happenings.slice(done).find(concerns),
    ];
    if (last === undefined) return 0;
    const newest = this.#timeline.indexBefore(next?.atMs ?? Infinity);
    // After a fault or a kill, later snapshots show what the silence has led to.
    return last.kind === 'change' ? Math.min(this.#timeline.indexBefore(last.atMs) + 1, newest) : newest;
  }

  /** A write of this film is marked as lost only at its end, because that is known only there. */
  #listOperations(past: readonly Happening[], atMs: number): readonly SeenOperation[] {
    const { before, now } = this.#evidence;
    const wasLost = new Set(before.operations.flatMap(({ isLost, startMs }) => (isLost ? [startMs] : [])));
    return now.operations.flatMap((command): readonly SeenOperation[] => {
      const { isLost: _isLost, stale: _stale, missesLostWrite: _misses, ...plain } = command;
      if ((command.answer?.endMs ?? 0) <= this.#fromMs)
        return [wasLost.has(command.startMs) || !command.isLost ? command : plain];
      const last = past.findLast((one) => 'command' in one && one.command === command);
      if (last === undefined) return command.load === null && command.answer!.endMs <= atMs ? [plain] : [];
      if (last.kind === 'answer') return [command.isLost ? plain : command];
      const node = last.kind === 'try' ? last.answer.node : command.answer!.node;
      return [{ ...plain, answer: null, ...(node !== null && { waitsAt: node }) }];
    });
  }

  #listStanding(snapshot: Snapshot, done: number, atMs: number): readonly Traveller[] {
    const wires = connectivityOf(snapshot);
    const ended = this.happenings
      .slice(0, done)
      .flatMap((one) => (one.kind === 'arrive' || one.kind === 'lose' ? [one.message] : []));
    const gone = new Set(
      ended.flatMap(({ from, to, shard, writes }) =>
        writes.map((write) => `${from} ${to} ${identifyWrite(write, shard)}`),
      ),
    );
    const deaths = this.#timeline.changes.filter(
      (one) => one.to === 'off' && one.status !== 'paused' && one.atMs <= atMs,
    );
    // A message dies with its sender, and a restart does not bring it back.
    const isAlive = ({ from, to, sentMs }: PassingMessage): boolean =>
      isUp(snapshot, from) &&
      isUp(snapshot, to) &&
      isUp(this.#timeline.compose(sentMs), from) &&
      deaths.every((one) => one.atMs < sentMs || one.subject !== from);
    const isToLeave = (message: PassingMessage): boolean =>
      this.happenings.slice(done).some((one) => one.kind === 'leave' && one.message === message);
    return this.#slow
      .filter((one) => isUnderWay(one, atMs) && isAlive(one) && !isToLeave(one))
      .filter(
        ({ from, to, shard, writes }) => !gone.has(`${from} ${to} ${identifyWrite(writes.at(-1)!, shard)}`),
      )
      .map(
        (message) =>
          placeMessage(message, atMs, snapshot, wires) ?? {
            message,
            position: waitingPosition,
            state: 'moving',
          },
      );
  }
}

/** A poll skips old records if there are many. After some idle minutes these are only heartbeats, which no film needs. */
export function hasSkippedActivity(before: Observation, now: Observation): boolean {
  const [fromMs, { wholeFromMs, changes = [] }] = [before.traffic!.atMs, now.traffic!];
  // Only the last operations of a load are known.
  const starts = now.operations.map(({ load, startMs }) =>
    load === null ? startMs : Math.min(startMs, wholeFromMs),
  );
  return [...starts, ...changes.map(({ atMs }) => atMs)].some((ms) => ms > fromMs && ms <= wholeFromMs);
}

/** Some states of a follower last only milliseconds, and a snapshot shows them by chance. So the happenings decide. */
function showBriefStates(snapshot: Snapshot, past: readonly Happening[], atMs: number): Snapshot {
  const nodes = snapshot.nodes.map((view) => {
    if (view.role !== 'follower') return view;
    const isCandidate = view.troubles?.includes('candidate') === true;
    const brief =
      past.map((one) => findBriefState(one, view.id, atMs)).findLast(Boolean) ??
      (isCandidate ? ['candidate'] : []);
    const lasting = (view.troubles ?? []).filter((name) => name !== 'candidate' && name !== 'rewinding');
    return { ...view, troubles: [...brief, ...lasting], candidate: brief.includes('candidate') };
  });
  return { ...snapshot, nodes };
}

/** Empty if the happening ends such a state, and undefined if it says nothing about it. */
function findBriefState(one: Happening, id: NodeId, atMs: number): readonly string[] | undefined {
  if (one.kind === 'timeout' && one.node === id) return one.untilMs > atMs ? ['candidate'] : [];
  if (one.kind === 'arrive' && one.message.from === id && ['vote', 'subscribe'].includes(one.message.class))
    return [];
  const change = one.kind === 'change' ? one.changes.find(({ subject }) => subject === id) : undefined;
  return change && (change.status === 'leader' ? ['old leader'] : []);
}
