/**
 * A film is the way from one observation to the next. It has the happenings in between, and gives the state of the
 * cluster after any number of them, in the form of an observation. So the picture draws slow motion as it draws the rest.
 */
import { isUnderWay, type PassingMessage } from '../../../cluster/recording/traffic.ts';
import { connectivityOf } from '../../../faults/connectivity.ts';
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Observation, SeenOperation } from '../observation.ts';
import { findApplying, inferCopy, listDeliveries, type CopyEvidence } from './copies.ts';
import { listHappenings, type Happening } from './happenings.ts';
import { isSamePhase, listChangedNodes, type ClusterPhase } from './phases.ts';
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
export interface FilmState {
  readonly seen: Observation;
  /** The entries that the log of each node has more or fewer than its view in `seen` says. */
  readonly logShifts: ReadonlyMap<NodeId, number>;
  /** The writes that stand on slow or cut links. */
  readonly standing: readonly Traveller[];
}

/** More messages with writes than these come from a load. A film then has only the elections. */
const maxCopies = 500;

export class Film {
  readonly happenings: readonly Happening[];
  readonly #evidence: CopyEvidence;
  readonly #phases: readonly ClusterPhase[];
  readonly #fromMs: number;
  readonly #slow: readonly PassingMessage[];

  /** Null without an earlier observation, and if no message or write is recorded in this time. */
  static between(before: Observation | undefined, now: Observation): Film | null {
    if (before?.traffic === undefined || now.traffic === undefined) return null;
    const { messages, phases = [], wholeFromMs } = now.traffic;
    const fromMs = before.traffic.atMs;
    if (messages.length === 0 || wholeFromMs > fromMs) return null;
    const film = new Film(before, now, listPhases(phases, before, now, fromMs), fromMs);
    return film.happenings.some((one) => 'message' in one || one.kind === 'store' || one.kind === 'try')
      ? film
      : null;
  }

  private constructor(
    before: Observation,
    now: Observation,
    phases: readonly ClusterPhase[],
    fromMs: number,
  ) {
    const copies = now.traffic!.messages.filter(
      ({ count, sentMs, arrivedMs }) => count > 0 && (arrivedMs ?? sentMs) > fromMs,
    );
    const isLoaded =
      copies.length > maxCopies ||
      (now.traffic!.fullLinks?.size ?? 0) > 0 ||
      now.operations.some(({ load, startMs }) => load !== null && startMs > fromMs);
    const happenings = listHappenings(now, phases, { fromMs, isLoaded });
    this.happenings = happenings;
    this.#evidence = { before, now, happenings, isLoaded, deliveries: listDeliveries(happenings, now) };
    this.#phases = phases;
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
    const base = this.#findSnapshot(done);
    const { snapshot, logShifts } = this.#moveLogs(base, done);
    const running = snapshot.nodes.filter(({ role }) => role !== null);
    const keys = now.keys.map((key) => ({
      ...key,
      copies: Object.fromEntries(running.map(({ id }) => [id, inferCopy(key, id, done, this.#evidence)])),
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
    return { seen, logShifts, standing: this.#listStanding(snapshot, done, atMs) };
  }

  /** True if a write of this film is stored, and no message has brought it to another node after `done` happenings. */
  isOnlyAtOrigin(command: SeenOperation, done: number): boolean {
    const past = this.happenings.slice(0, done);
    const store = past.findLast((one) => one.kind === 'store' && isWriteOf(command, one.write, one.shard));
    if (store?.kind !== 'store' || store.node !== command.answer?.node) return false;
    return !past.some((one) => one.kind === 'arrive' && one.message.count > 0 && one.atMs > store.atMs);
  }

  /**
   * A node looks as at the beginning of its phase, until the last thing in this phase has reached it. The first snapshot of
   * a phase is late, so a node that the change has left alone looks as before it, until the first thing has reached it.
   */
  #findSnapshot(done: number): Snapshot {
    const changes = this.happenings.flatMap((one, i) => (one.kind === 'change' ? [i] : []));
    const passed = changes.filter((i) => i < done).length;
    const at = this.#phases.length - 1 - changes.length + passed;
    const { first, last } = this.#phases[at]!;
    const earlier = passed === 0 ? first : this.#phases[at - 1]!.last;
    const changed = listChangedNodes(earlier, first);
    const from = changes[passed - 1] ?? 0;
    const nodes = last.nodes.map((view) => {
      const reaches = this.happenings
        .slice(from, changes[passed])
        .flatMap((one, i) =>
          (one.kind === 'store' ? one.node : one.kind === 'arrive' && one.message.to) === view.id
            ? [from + i]
            : [],
        );
      if ((reaches.at(-1) ?? Infinity) < done) return view;
      const source = (reaches[0] ?? -1) >= done && !changed.includes(view.id) ? earlier : first;
      return source.nodes.find(({ id, role }) => id === view.id && role !== null) ?? view;
    });
    return { ...last, nodes };
  }

  /** A view is older or newer than the moment, and its position tells which of the film's writes it counts. */
  #moveLogs(
    snapshot: Snapshot,
    done: number,
  ): Pick<FilmState, 'logShifts'> & { readonly snapshot: Snapshot } {
    const { now, before, deliveries, isLoaded } = this.#evidence;
    const { picture } = now.kind.descriptor.fields;
    const own = deliveries.filter(({ shard }) => shard === 0);
    const logShifts = new Map<NodeId, number>();
    if (picture.hasWrite === undefined || isLoaded || own.some(({ isWhole }) => !isWhole))
      return { snapshot, logShifts };
    const positions = [...new Set(own.flatMap(({ writes }) => writes.map(({ at }) => at)))];
    const views = snapshot.nodes.filter(
      (view) => view.role !== null && picture.sketch({ ...view }, snapshot.options).log?.isForked === false,
    );
    const isInView = (view: NodeView | undefined, at: string): boolean =>
      view?.role != null && picture.hasWrite!({ ...view }, at) === true;
    const sent = this.happenings
      .slice(0, done + 1)
      .flatMap((one) => ('message' in one && one.message.shard === 0 ? [one.message] : []));
    const hasByNow = (view: NodeView, at: string): boolean => {
      const applying = findApplying(this.#evidence, view.id);
      if (applying === 'late') return isInView(view, at);
      if (sent.some(({ from, writes }) => from === view.id && writes.some((one) => one.at === at)))
        return true;
      const first = own.find(({ node, writes }) => node === view.id && writes.some((one) => one.at === at));
      const isOwn = first !== undefined && this.happenings[first.done - 1]!.kind === 'store';
      if (first === undefined || (applying === 'ordered' && !isOwn)) return isInView(view, at);
      return (
        first.done <= done ||
        isInView(
          before.snapshot.nodes.find(({ id }) => id === view.id),
          at,
        )
      );
    };
    // The lag is known only while all nodes copy one log, and apply it at once.
    const writers = new Set(
      this.#phases.flatMap(({ first, last }) =>
        [first, last].flatMap(({ health }) => health.shards[0]!.writers),
      ),
    );
    const isLagKnown =
      now.kind.rules.hasCommonLog &&
      writers.size === 1 &&
      views.every(({ id }) => findApplying(this.#evidence, id) === 'at-once');
    const nodes = snapshot.nodes.map((view) => {
      if (!views.includes(view)) return view;
      logShifts.set(
        view.id,
        positions.filter((at) => hasByNow(view, at)).length -
          positions.filter((at) => isInView(view, at)).length,
      );
      if (!isLagKnown || writers.has(view.id)) return { ...view, behind: null };
      const lacked = positions.filter(
        (at) => !hasByNow(view, at) && views.some((one) => hasByNow(one, at)),
      ).length;
      // The view's own figure is right for the writes from before the film, unless these arrive in it.
      const start = before.snapshot.nodes.find(({ id }) => id === view.id);
      const older = positions.filter(
        (at) => !isInView(start, at) && before.snapshot.nodes.some((one) => isInView(one, at)),
      ).length;
      return { ...view, behind: lacked + Math.max(0, (start?.behind ?? 0) - older) };
    });
    return { snapshot: { ...snapshot, nodes }, logShifts };
  }

  /** A write of this film is marked as lost only at its end, because that is known only there. */
  #listOperations(past: readonly Happening[], atMs: number): readonly SeenOperation[] {
    const { before, now } = this.#evidence;
    const wasLost = new Set(before.operations.flatMap(({ isLost, startMs }) => (isLost ? [startMs] : [])));
    return now.operations.flatMap((command): readonly SeenOperation[] => {
      const { isLost: _isLost, stale: _stale, ...plain } = command;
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
    const arrivals = this.happenings
      .slice(0, done)
      .flatMap((one) => (one.kind === 'arrive' ? [one.message] : []));
    const delivered = new Set(
      arrivals.flatMap(({ from, to, shard, writes }) =>
        writes.map((write) => `${from} ${to} ${identifyWrite(write, shard)}`),
      ),
    );
    const changes = this.happenings.slice(0, done).filter((one) => one.kind === 'change');
    // A message dies with its sender, and a restart does not bring it back.
    const isAlive = ({ from, to, sentMs }: PassingMessage): boolean =>
      isUp(snapshot, from) &&
      isUp(snapshot, to) &&
      changes.every((one) => one.atMs < sentMs || isUp(one.before, from));
    const isToLeave = (message: PassingMessage): boolean =>
      this.happenings.slice(done).some((one) => one.kind === 'leave' && one.message === message);
    return this.#slow
      .filter((one) => isUnderWay(one, atMs) && isAlive(one) && !isToLeave(one))
      .filter(
        ({ from, to, shard, writes }) =>
          !delivered.has(`${from} ${to} ${identifyWrite(writes.at(-1)!, shard)}`),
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

/** The observations are exact, so they replace the recorded snapshots at both ends. */
function listPhases(
  recorded: readonly ClusterPhase[],
  before: Observation,
  now: Observation,
  fromMs: number,
): readonly ClusterPhase[] {
  const later = recorded.slice(
    Math.max(
      0,
      recorded.findLastIndex((one) => one.fromMs <= fromMs),
    ),
  );
  const first = before.snapshot;
  const phases =
    later.length === 0 ? [{ fromMs, first, last: first }] : later.with(0, { ...later[0]!, first });
  const open = phases.at(-1)!;
  if (isSamePhase(open.last, now.snapshot))
    return phases.with(phases.length - 1, { ...open, last: now.snapshot });
  // A live screen reads no phases. It looks after each command, so a change is the first thing since the last poll.
  const changeMs = later.length === 0 ? fromMs + 0.01 : now.traffic!.atMs;
  return [...phases, { fromMs: changeMs, first: now.snapshot, last: now.snapshot }];
}
