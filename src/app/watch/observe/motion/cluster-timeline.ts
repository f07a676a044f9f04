/**
 * Snapshots say what has changed between two observations, but not when: on a busy machine, one snapshot can bring both
 * the death of a leader and its successor. So each change of a node or a fault gets a time of its own, from the records
 * and from the first message that it has made possible. The state at any time is then composed from the snapshots that
 * agree with the changes so far.
 */
import type { PassingMessage } from '../../../../cluster/recording/traffic.ts';
import type { FaultView, NodeView, Snapshot } from '../../../../model/snapshot.ts';
import type { MessageClass } from '../../../../replication/messages/message-class.ts';
import { parsePosition } from '../../../../replication/log/position.ts';
import { nodeOfDisk, type NodeId } from '../../../../replication/node-id.ts';
import type { Observation } from '../observation.ts';
import type { ChangeRecord } from './change-records.ts';
import { findStatus, findView, isNewer } from './compare-snapshots.ts';

export interface ClusterChange extends ChangeRecord {
  /** The first snapshot that shows the change. */
  readonly index: number;
  readonly fault?: FaultView;
  /** For a node: its new role, or its state if it does not run. */
  readonly status?: string;
}

/** A cause stands this far before its first recorded effect. The records have whole microseconds. */
export const justBeforeMs = 0.0005;

type Role = 'leader' | 'follower';

/** Only a node in this role sends these messages. */
const roleMessages: Readonly<Record<Role, readonly MessageClass[]>> = {
  leader: ['heartbeat', 'append'],
  follower: ['subscribe', 'ack', 'poll', 'ask-vote'],
};

export class ClusterTimeline {
  /** The oldest first. */
  readonly changes: readonly ClusterChange[];
  readonly #snapshots: readonly Snapshot[];
  readonly #now: Observation;

  /** Both observations must have their traffic. */
  constructor(before: Observation, now: Observation) {
    const { atMs, snapshots = [] } = now.traffic!;
    this.#now = now;
    this.#snapshots = [
      { ...before.snapshot, tMs: before.traffic!.atMs },
      ...snapshots.filter((one) => isNewer(one, before.snapshot) && isNewer(now.snapshot, one)),
      { ...now.snapshot, tMs: atMs },
    ];
    const ids = new Set(this.#snapshots.flatMap(({ nodes }) => nodes.map(({ id }) => id)));
    this.changes = [
      ...this.#listFaultChanges(),
      ...[...ids].flatMap((id) => this.#listNodeChanges(id)),
    ].toSorted((a, b) => a.atMs - b.atMs);
  }

  /** The newest snapshot before a time, or else the first one. */
  indexBefore(atMs: number): number {
    return Math.max(
      0,
      this.#snapshots.findLastIndex(({ tMs }) => tMs < atMs),
    );
  }

  /** The last answer of a node before a time, whatever has become of the node since. */
  findAnswer(id: NodeId, atMs: number): NodeView | undefined {
    const earlier = this.#snapshots.slice(0, this.indexBefore(atMs) + 1);
    return earlier.map((one) => findView(one, id)).findLast((view) => view?.role != null);
  }

  /**
   * True if an append was sent in an older epoch than that of its receiver. The epoch of a node only grows, so this needs
   * an answer of the receiver from before the arrival. The sender must have made the last entry, and still be in the
   * epoch of that entry afterwards, because a new leader also sends entries of old epochs.
   */
  isOfOldEpoch({ from, to, shard, sentMs, arrivedMs, writes }: PassingMessage): boolean {
    const epoch = parsePosition(writes.at(-1)?.at ?? '')?.epoch;
    if (epoch === undefined || shard > 0 || nodeOfDisk(epoch.disk) !== from) return false;
    if (epoch.number >= (this.#findEpoch(this.findAnswer(to, arrivedMs!)) ?? 0)) return false;
    const later = this.#snapshots.filter(({ tMs }) => tMs > sentMs).map((one) => findView(one, from));
    return this.#findEpoch(later.find((view) => view?.role != null)) === epoch.number;
  }

  /** The cluster after all changes up to `atMs`. Each node comes from the snapshot that is nearest to `wanted`. */
  compose(atMs: number, wanted: (id: NodeId) => number = () => this.indexBefore(atMs)): Snapshot {
    const all = this.#snapshots;
    const ids = new Set([all[0]!, all.at(-1)!].flatMap(({ nodes }) => nodes.map(({ id }) => id)));
    const sources = new Map([...ids].map((id) => [id, this.#chooseSource(id, atMs, wanted(id))]));
    const nodes = [...sources].flatMap(([id, source]) => findView(source, id) ?? []);
    const past = this.changes.filter((one) => one.atMs <= atMs && one.fault !== undefined);
    const faults = [
      ...all[0]!.faults,
      ...past.flatMap(({ to, fault }) => (to === 'on' ? fault! : [])),
    ].filter(({ id }) => !past.some(({ subject, to }) => subject === id && to === 'off'));
    const base = all[Math.max(this.indexBefore(atMs), past.at(-1)?.index ?? 0)]!;
    const writers = this.#keepNewest(nodes.filter(({ id }) => isWriter(sources.get(id)!, id)));
    const shards = base.health.shards.with(0, { ...base.health.shards[0]!, writers });
    return { ...base, nodes, faults, health: { ...base.health, shards } };
  }

  #chooseSource(id: NodeId, atMs: number, wanted: number): Snapshot {
    const own = this.changes.filter(({ subject }) => subject === id);
    const from = own.findLast((one) => one.atMs <= atMs)?.index ?? 0;
    const fitting = this.#snapshots.slice(
      from,
      Math.max(from + 1, own.find((one) => one.atMs > atMs)?.index ?? Infinity),
    );
    const isKnown = (snapshot: Snapshot): boolean => findStatus(snapshot, id) !== null;
    return (
      fitting.findLast((one, i) => from + i <= wanted && isKnown(one)) ?? fitting.find(isKnown) ?? fitting[0]!
    );
  }

  /** A replaced leader is still the writer in its older snapshot. */
  #keepNewest(writers: readonly NodeView[]): readonly NodeId[] {
    if (this.#now.kind.descriptor.leaderPer !== 'shard') return writers.map(({ id }) => id);
    const epochs = writers.map((view) => this.#findEpoch(view) ?? 0);
    return writers.filter((_, i) => epochs[i] === Math.max(...epochs)).map(({ id }) => id);
  }

  #findEpoch(view: NodeView | undefined): number | undefined {
    const { kind, snapshot } = this.#now;
    if (view?.role == null) return undefined;
    return kind.descriptor.fields.picture.sketch({ ...view }, snapshot.options).epoch;
  }

  #listFaultChanges(): readonly ClusterChange[] {
    return this.#snapshots.flatMap((snapshot, index) => {
      const listOnly = (a: Snapshot, b: Snapshot, to: 'on' | 'off'): readonly ClusterChange[] =>
        a.faults
          .filter(({ id }) => !b.faults.some((one) => one.id === id))
          .map((fault) => this.#time({ subject: fault.id, to, index, fault }));
      const earlier = this.#snapshots[index - 1] ?? snapshot;
      return [...listOnly(earlier, snapshot, 'off'), ...listOnly(snapshot, earlier, 'on')];
    });
  }

  #listNodeChanges(id: NodeId): readonly ClusterChange[] {
    const changes: ClusterChange[] = [];
    let earlier = this.#snapshots[0]!;
    for (const [index, snapshot] of this.#snapshots.entries()) {
      const status = findStatus(snapshot, id);
      if (status === null) continue;
      const to = classifyChange(findView(earlier, id), findView(snapshot, id));
      earlier = snapshot;
      if (to === null) continue;
      const change = this.#time({ subject: id, to, index, status }, changes.at(-1)?.atMs);
      // A replaced leader comes back in its old role, and often steps down before its first probe.
      if (
        to === 'on' &&
        status === 'follower' &&
        this.#findLastActMs(id, 'leader', snapshot.tMs) > change.atMs
      )
        changes.push({ ...change, status: 'leader' }, this.#time({ ...change, to: 'follower' }, change.atMs));
      else changes.push(change);
    }
    return changes;
  }

  /** When a node has last sent a message in this role, or 0. */
  #findLastActMs(id: NodeId, role: Role, beforeMs: number): number {
    const { messages } = this.#now.traffic!;
    return messages.findLast((one) => one.sentMs < beforeMs && isSentAs(id, role, one))?.sentMs ?? 0;
  }

  /** The snapshot, the record and the first effect of a change all come after it, so the earliest of them is nearest. */
  #time(change: Omit<ClusterChange, 'atMs'>, previousMs = -Infinity): ClusterChange {
    const { messages, changes = [] } = this.#now.traffic!;
    const shownMs = this.#snapshots[change.index]!.tMs;
    const oldRole = change.to === 'leader' ? 'follower' : change.to === 'follower' ? 'leader' : null;
    const actedMs = oldRole === null ? 0 : this.#findLastActMs(change.subject, oldRole, shownMs);
    const afterMs = Math.max(previousMs, actedMs, this.#snapshots[0]!.tMs);
    const record = changes.findLast(
      ({ subject, to, atMs }) =>
        subject === change.subject && to === change.to && atMs > previousMs && atMs <= shownMs,
    );
    const firstMs = messages.reduce((minMs, message) => {
      const effectMs = findEffectMs(change, message) ?? Infinity;
      return effectMs > afterMs ? Math.min(minMs, effectMs) : minMs;
    }, record?.atMs ?? shownMs);
    return { ...change, atMs: Math.max(afterMs + justBeforeMs, firstMs - justBeforeMs) };
  }
}

/** Null if the node is as it was, is still down, or has only answered for the first time. */
function classifyChange(old: NodeView | undefined, now: NodeView | undefined): ChangeRecord['to'] | null {
  if (now?.state !== 'running')
    return (old?.state === 'running' || old?.state === 'paused') && old.state !== now?.state ? 'off' : null;
  if (old?.state !== 'running') return 'on';
  if (old.role === null || old.role === now.role) return null;
  return now.role === 'leader' ? 'leader' : 'follower';
}

/** When a message proves that a node has changed; null if it could have passed without the change. */
function findEffectMs({ subject, to }: Omit<ChangeRecord, 'atMs'>, message: PassingMessage): number | null {
  if (to === 'on')
    return message.to === subject ? message.arrivedMs : message.from === subject ? message.sentMs : null;
  return to !== 'off' && isSentAs(subject, to, message) ? message.sentMs : null;
}

function isSentAs(id: NodeId, role: Role, message: PassingMessage): boolean {
  return message.from === id && message.shard === 0 && roleMessages[role].includes(message.class);
}

function isWriter({ health }: Snapshot, id: NodeId): boolean {
  return health.shards[0]!.writers.includes(id);
}
