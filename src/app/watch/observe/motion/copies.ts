/**
 * The nodes are read only before and after a step. In between, a copy follows from the writes that have reached its
 * node. A log applies them as they are. Other modes may merge or discard a write, so only the state after the last one
 * is known. Before that, and wherever nothing follows, a node has its last known value, marked as `old`.
 */
import type { NodeId } from '../../../../replication/node-id.ts';
import type { CarriedWrite } from '../../../../replication/messages/message-notes.ts';
import { listPossibleWrites, listTexts } from '../anomalies.ts';
import { identifyCopy, type Observation, type SeenCopy, type SeenKey } from '../observation.ts';
import type { PassingMessage } from '../../../../cluster/recording/traffic.ts';
import { appliesLate } from './under-way.ts';
import type { Happening } from './happenings.ts';
import { listLastWrites } from './rewinds.ts';

/**
 * The data that a happening has brought to a node, or that a rewind has taken from it. `writes` is empty if they have no
 * record, as in a copy of all data.
 */
export interface Delivery {
  /** The number of happenings up to and including this one. */
  readonly done: number;
  readonly node: NodeId;
  readonly shard: number;
  readonly writes: readonly CarriedWrite[];
  readonly isWhole: boolean;
}

export interface CopyEvidence {
  readonly before: Observation;
  readonly now: Observation;
  readonly happenings: readonly Happening[];
  readonly deliveries: readonly Delivery[];
  /** A load has run, whose writes are not among the happenings. */
  readonly isLoaded: boolean;
}

export function listDeliveries(happenings: readonly Happening[], now: Observation): readonly Delivery[] {
  return happenings.flatMap((one, i): readonly Delivery[] => {
    if (one.kind === 'store')
      return [{ done: i + 1, node: one.node, shard: one.shard, writes: [one.write], isWhole: true }];
    if (one.kind === 'rewind') {
      const count = one.oldEnd.index - one.newEnd.index;
      const writes = listLastWrites(one.oldEnd, one.shard, now.operations).slice(-count);
      return [{ done: i + 1, node: one.node, shard: one.shard, writes, isWhole: writes.length === count }];
    }
    if (one.kind !== 'arrive' || one.isRejected === true) return [];
    const { to, shard, writes, count, class: name } = one.message;
    const isCopy = name === 'snapshot' || name === 'state';
    if (!isCopy && (count === 0 || !isAccepted(one.message, now))) return [];
    return [{ done: i + 1, node: to, shard, writes, isWhole: !isCopy && count === writes.length }];
  });
}

/** A log ignores the entries of a replaced leader, and those after a gap. Its acknowledgement or its value shows that it has not. */
function isAccepted(
  { from, to, shard, writes, arrivedMs }: PassingMessage,
  { kind, traffic, keys }: Observation,
): boolean {
  const { mark, key, value } = writes.at(-1)!;
  if (!kind.rules.hasCommonLog || mark === undefined) return true;
  const reply = traffic!.messages.find(
    (one) =>
      one.confirms !== undefined &&
      one.from === to &&
      one.to === from &&
      one.shard === shard &&
      one.sentMs >= arrivedMs! &&
      one.confirms.some(([sequence, index]) => sequence === mark[0] && index >= mark[1]),
  );
  return (
    reply !== undefined ||
    keys.some((one) => one.key === key && one.copies[to]?.values[0] === (value ?? undefined))
  );
}

/**
 * When a node applies a write that has arrived. `deferred` and `late`: a setting or a fault lets it wait for some time.
 * `ordered`: it may hold the write back until another arrives.
 */
export function findApplying(
  { before, now }: CopyEvidence,
  node: NodeId,
): 'at-once' | 'ordered' | 'late' | 'deferred' {
  const [{ picture }, { nodes, options }] = [now.kind.descriptor.fields, now.snapshot];
  const faults = [...before.snapshot.faults, ...now.snapshot.faults];
  if (picture.defersApplying?.(options) === true) return 'deferred';
  if (appliesLate(before.snapshot, node) || appliesLate(now.snapshot, node)) return 'late';
  const view = nodes.find(({ id, role }) => id === node && role !== null);
  const heldBack = view && picture.sketch({ ...view }, options).heldBack;
  return heldBack !== undefined && faults.length > 0 ? 'ordered' : 'at-once';
}

/** The copy of a key at a node after the first `done` happenings. Undefined if not even an old one is known. */
export function inferCopy(
  key: SeenKey,
  node: NodeId,
  done: number,
  evidence: CopyEvidence,
): SeenCopy | undefined {
  const current = proveCopy(key, node, done, evidence);
  if (current !== undefined) return current;
  const previous = evidence.deliveries.findLast((one) => one.node === node && one.done <= done);
  const old =
    (previous && proveCopy(key, node, previous.done - 1, evidence)) ?? findInitial(key, node, evidence);
  return old && { state: 'old', values: old.values };
}

/** Undefined if the records do not prove what the node has after the first `done` happenings. */
function proveCopy(key: SeenKey, node: NodeId, done: number, evidence: CopyEvidence): SeenCopy | undefined {
  const { now, deliveries, happenings } = evidence;
  const [first, final] = [findInitial(key, node, evidence), key.copies[node]];
  const isSameAtBothEnds =
    first !== undefined && final !== undefined && identifyCopy(first) === identifyCopy(final);
  // replab does not know which messages of a user's program change a value.
  if (now.kind.access.readKnown !== undefined) return isSameAtBothEnds ? first : undefined;
  const applying = findApplying(evidence, node);
  const own = deliveries.filter((one) => one.node === node && one.shard === key.shard);
  const touches = own.filter((one) => mayChange(one, key.key));
  if (evidence.isLoaded) return isSameAtBothEnds || isUnreached(node, done, evidence) ? first : undefined;
  // Messages do not name the rows of tables, so a row is known only before and after all that a node gets.
  if (key.isRow === true) {
    const isOver = done >= (own.at(-1)?.done ?? 0) && applying !== 'late' && applying !== 'deferred';
    return isOver ? final : done < (own[0]?.done ?? 0) ? first : undefined;
  }
  const lastDone = (applying === 'ordered' && touches.length > 0 ? own : touches).at(-1)?.done;
  if (final !== undefined && done >= findFirstRead(key, node, lastDone ?? 0, evidence)) return final;
  if (touches.length === 0) {
    // Any message can have caused a change that no recorded write explains.
    const hasHeard = happenings
      .slice(0, done)
      .some((one) => one.kind === 'arrive' && one.message.to === node);
    return hasHeard && first && final && !isSameAtBothEnds ? undefined : (first ?? final);
  }

  const past = touches.filter((one) => one.done <= done);
  const last = past.at(-1);
  const cause = happenings[(last ?? touches[0]!).done - 1]!;
  if (cause.kind === 'rewind') {
    // The end of a log tells its values, also if no poll could read them because the node was down.
    const writes = listLastWrites(last ? cause.newEnd : cause.oldEnd, key.shard, now.operations);
    const value = writes.findLast((one) => one.key === key.key)?.value;
    if (value !== undefined && applying === 'at-once')
      return { state: 'stored', values: value === null ? [] : [value] };
    if (last !== undefined) return last.done === lastDone ? final : undefined;
  }
  if (last === undefined) return first;

  const value = last.isWhole ? last.writes.findLast((one) => one.key === key.key)?.value : undefined;
  const reached: SeenCopy | undefined = value == null ? undefined : { state: 'old', values: [value] };
  if (applying === 'deferred' || (applying === 'late' && cause.kind !== 'store')) return reached;
  // A log stores the write as it is. The final copy can differ, because a rewind may follow.
  if (now.kind.rules.hasCommonLog && value !== undefined)
    return { state: 'stored', values: reached?.values ?? [] };
  if (final !== undefined && done >= lastDone!) return final;
  const isFirst = past.length === 1 && first?.state === 'stored' && first.values.length === 0;
  return reached && isFirst && applying === 'at-once' ? { ...reached, state: 'stored' } : reached;
}

/** True if the node was a follower, and by this point has neither got data, nor been told to rewind, nor led. */
function isUnreached(node: NodeId, done: number, evidence: CopyEvidence): boolean {
  const { before, now, happenings } = evidence;
  const fromMs = before.traffic!.atMs;
  const atMs = happenings[done - 1]?.atMs ?? fromMs;
  const isRecent = (ms: number | null): boolean => ms !== null && ms > fromMs && ms <= atMs;
  return (
    before.snapshot.nodes.some(({ id, role }) => id === node && role === 'follower') &&
    findApplying(evidence, node) === 'at-once' &&
    now.traffic!.messages.every(({ from, to, sentMs, arrivedMs, count, class: name }) =>
      to === node
        ? !isRecent(arrivedMs) || (count === 0 && name !== 'snapshot' && name !== 'reject')
        : from !== node || name !== 'heartbeat' || !isRecent(sentMs),
    )
  );
}

/** An entry without a key is most often no write at all, so it counts only in a message that is not recorded whole. */
function mayChange({ writes, isWhole }: Delivery, key: string): boolean {
  return !isWhole || writes.some((one) => one.key === key || (one.key === undefined && writes.length > 1));
}

/** The first happening in which the node alone answers a read with its final values, after `after`. */
function findFirstRead(
  { key, copies }: SeenKey,
  node: NodeId,
  after: number,
  { happenings }: CopyEvidence,
): number {
  const index = happenings.findIndex((one, i) => {
    if (i < after || one.kind !== 'answer' || one.command.f !== 'read' || one.command.key !== key)
      return false;
    const { outcome, value, replicas, node: asked } = one.command.answer!;
    const isAlone = (replicas.length === 0 ? [asked] : replicas).join() === node;
    return (
      outcome === 'ok' &&
      isAlone &&
      identifyCopy({ values: listTexts(value) }) === identifyCopy(copies[node]!)
    );
  });
  return index < 0 ? Infinity : index + 1;
}

/** A key that was not read before was absent if no command had written it, and the node has gained enough keys since. */
function findInitial(
  { key, copies }: SeenKey,
  node: NodeId,
  { before, now, happenings }: CopyEvidence,
): SeenCopy | undefined {
  const findOld = (name: string): SeenKey | undefined => before.keys.find((one) => one.key === name);
  if (findOld(key) !== undefined) return findOld(key)!.copies[node];
  if (copies[node]?.state === 'elsewhere' || copies[node]?.state === 'hint')
    return { state: 'elsewhere', values: [] };
  const isNew = (name: string): boolean =>
    findOld(name) === undefined &&
    listPossibleWrites(name, now.operations).every(({ startMs }) => startMs >= happenings[0]!.atMs) &&
    listPossibleWrites(name, now.operations).length > 0;
  const countKeys = (seen: Observation): number =>
    seen.snapshot.nodes
      .find(({ id }) => id === node)
      ?.replicas.reduce((sum, { keys }) => sum + (keys ?? 0), 0) ?? 0;
  const gained = now.keys.filter(
    (one) => isNew(one.key) && one.copies[node]?.state === 'stored' && one.copies[node].values.length > 0,
  );
  return isNew(key) && countKeys(now) - countKeys(before) >= gained.length
    ? { state: 'stored', values: [] }
    : undefined;
}
