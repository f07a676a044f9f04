import { sayEpoch } from '../../model/event-sentences/sentence.ts';
import type { Recording } from '../../cluster/recording/recording.ts';
import { faultKinds } from '../../faults/faults.ts';
import { processEndings, type ClusterEvent } from '../../model/event.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import type { ModePage } from '../../replication/mode-page.ts';
import type { LaneSpan, TimeRange } from '../page/page-data.ts';
import { sayElapsed } from './plain-words.ts';

export type NamedRange = TimeRange & { readonly text: string };

/** `shard`: the shard that the node leads; 0 for other kinds. */
export type NodeSpan = NamedRange &
  Pick<LaneSpan, 'kind'> & { readonly node: string; readonly shard: number };

/** A time without a leader. `shard` is null in a cluster with one shard, and `next` if no node took over. */
export type Outage = NamedRange & { readonly shard: number | null; readonly next: string | null };

/** Ranges of time by name, which begin and end one by one. */
class OpenRanges<T extends object> {
  readonly #open = new Map<string, T & { readonly fromMs: number }>();
  readonly #ended: (T & TimeRange)[] = [];

  /** Does nothing if a range of this name is open. */
  begin(name: string, fromMs: number, about: T): void {
    if (!this.#open.has(name)) this.#open.set(name, { ...about, fromMs });
  }

  end(toMs: number, isMeant: (range: T, name: string) => boolean): void {
    for (const [name, range] of this.#open) {
      if (!isMeant(range, name)) continue;
      this.#ended.push({ ...range, toMs });
      this.#open.delete(name);
    }
  }

  listOpen(): readonly T[] {
    return [...this.#open.values()];
  }

  finish(endMs: number): readonly (T & TimeRange)[] {
    this.end(endMs, () => true);
    return this.#ended.toSorted((a, b) => a.fromMs - b.fromMs);
  }
}

export function listFaultRanges({
  events,
  endMs,
}: Pick<Recording, 'events' | 'endMs'>): readonly NamedRange[] {
  const ranges = new OpenRanges<{ readonly text: string }>();
  for (const { name, tMs, fields } of events) {
    if (['reset', 'down', 'up'].includes(name)) ranges.end(tMs, () => true);
    const ended = String(fields['ids'] ?? fields['replaced'] ?? '').split(' ');
    ranges.end(tMs, (_, id) => ended.includes(id));
    // A trap that has fired does nothing more, unless it keeps a connection silent.
    if (name === 'trap-fired' && fields['effect'] !== 'hang') ranges.end(tMs, (_, id) => id === fields['id']);
    if (Object.hasOwn(faultKinds, name))
      ranges.begin(String(fields['id']), tMs, { text: String(fields['text']) });
  }
  return ranges.finish(endMs);
}

const endings: typeof processEndings = { ...processEndings, 'node-removed': 'removed' };

/**
 * The times in which nodes lead, are paused or are down. Events give the exact times. But a node that leads again after
 * a restart has no event for that, so snapshots count for a node until its first event about leading or following.
 */
export function listNodeSpans(
  { events, snapshots, endMs }: Pick<Recording, 'events' | 'snapshots' | 'endMs'>,
  mode: ModePage,
): readonly NodeSpan[] {
  const tracker = new NodeTracker(mode);
  for (const one of [...events, ...snapshots].toSorted((a, b) => a.tMs - b.tMs)) {
    if ('schema' in one) tracker.takeSnapshot(one);
    else tracker.takeEvent(one);
  }
  return tracker.spans.finish(endMs);
}

class NodeTracker {
  readonly spans = new OpenRanges<Omit<NodeSpan, keyof TimeRange>>();
  readonly #mode: ModePage;
  readonly #pids = new Map<string, unknown>();
  /** The nodes that have started, with the shards for which an event has shown their role since then. */
  readonly #running = new Map<string, { readonly sinceMs: number; readonly told: Set<number> }>();

  constructor(mode: ModePage) {
    this.#mode = mode;
  }

  takeEvent({ name, node, tMs, fields }: ClusterEvent): void {
    // A reset in place restarts no server, and each keeps its role.
    if ((name === 'reset' && fields['inPlace'] !== true) || name === 'up') {
      this.spans.end(tMs, ({ kind }) => kind !== 'down');
      this.#running.clear();
    }
    if (node === null) return;
    const shard = Number(fields['shard'] ?? 0);
    const endOwn = (kind?: NodeSpan['kind']): void =>
      this.spans.end(tMs, (one) => one.node === node && (kind ?? one.kind) === one.kind);
    if (name === 'started') {
      endOwn();
      // After a reset the process stays, and its answers from before look new. So only the event `promoted` counts then.
      const isSameProcess = 'pid' in fields && this.#pids.get(node) === fields['pid'];
      this.#pids.set(node, fields['pid']);
      this.#running.set(node, { sinceMs: isSameProcess ? Infinity : tMs, told: new Set() });
    } else if (Object.hasOwn(endings, name)) {
      endOwn();
      this.#running.delete(node);
      this.spans.begin(`${node} down`, tMs, { node, shard: 0, kind: 'down', text: endings[name]! });
    } else if (name === 'paused') {
      this.spans.begin(`${node} paused`, tMs, { node, shard: 0, kind: 'paused', text: 'paused' });
    } else if (name === 'resumed') endOwn('paused');
    else if (['promoted', 'following', 'stepped-down'].includes(name)) {
      this.#running.get(node)?.told.add(shard);
      this.#endLead(node, shard, tMs);
      if ('heldMs' in fields) this.#handOver(shard, tMs);
      const ofShard = 'shard' in fields ? ` shard ${shard}` : '';
      if (name === 'promoted')
        this.#beginLead(node, shard, tMs, `leads${ofShard} in ${sayEpoch(fields['epoch'])}`);
    }
  }

  takeSnapshot({ nodes, tMs }: Snapshot): void {
    for (const { id, pid, seenMs, replicas } of nodes) {
      const running = this.#running.get(id);
      // A snapshot can show an answer from before a restart. Attached servers have no process here, and no such events.
      const sinceMs = running?.sinceMs ?? (pid === null ? -Infinity : Infinity);
      if (seenMs === null || tMs - seenMs <= sinceMs + 1) continue;
      for (const replica of replicas) {
        const { shard, role } = replica;
        if (role === null || running?.told.has(shard) === true) continue;
        if (this.#mode.isLeading?.({ ...replica }) !== true) this.#endLead(id, shard, tMs);
        else this.#beginLead(id, shard, tMs, replicas.length > 1 ? `leads shard ${shard}` : 'leads');
      }
    }
  }

  /** In a switchover, the old server refuses writes before its successor leads, but its own event comes later. */
  #handOver(shard: number, atMs: number): void {
    const [old, ...others] = this.spans.listOpen().filter(({ kind }) => kind === 'leads');
    if (old === undefined || others.length > 0) return;
    this.#running.get(old.node)?.told.add(shard);
    this.#endLead(old.node, shard, atMs);
  }

  #beginLead(node: string, shard: number, atMs: number, text: string): void {
    this.spans.begin(`${node} leads ${shard}`, atMs, { node, shard, kind: 'leads', text });
  }

  #endLead(node: string, shard: number, atMs: number): void {
    this.spans.end(atMs, (_, name) => name === `${node} leads ${shard}`);
  }
}

/** The times in which several nodes lead the same shard. */
export function listSplitBrains(spans: readonly NodeSpan[], shards: number): readonly NamedRange[] {
  const leads = spans.filter(({ kind }) => kind === 'leads');
  return [...Map.groupBy(leads, ({ shard }) => shard)].flatMap(([shard, own]) => {
    const times = [...new Set(own.flatMap(({ fromMs, toMs }) => [fromMs, toMs]))].toSorted((a, b) => a - b);
    return times.slice(0, -1).flatMap((fromMs, i) => {
      const nodes = own.filter((one) => one.fromMs <= fromMs && fromMs < one.toMs).map(({ node }) => node);
      const text = `${nodes.length} nodes lead${shards > 1 ? ` shard ${shard}` : ''}: ${nodes.join(', ')}`;
      return nodes.length > 1 ? [{ fromMs, toMs: times[i + 1]!, text }] : [];
    });
  });
}

/** The times between two leaders of a shard. `reset`, `down` and `up` end such a time, and begin none. */
export function listOutages(
  spans: readonly NodeSpan[],
  { events, endMs }: Pick<Recording, 'events' | 'endMs'>,
  shards: number,
): readonly Outage[] {
  const breaks = events.filter(({ name }) => ['reset', 'down', 'up'].includes(name));
  const leads = spans.filter(({ kind }) => kind === 'leads');
  return [...Map.groupBy(leads, ({ shard }) => shard)].flatMap(([shard, own]) =>
    [...new Set(own.map(({ toMs }) => toMs))].flatMap((fromMs) => {
      if (breaks.findLast(({ tMs }) => tMs <= fromMs)?.name === 'down') return [];
      const next = own.find(({ toMs }) => toMs > fromMs);
      const toMs = Math.min(next?.fromMs ?? endMs, breaks.find(({ tMs }) => tMs >= fromMs)?.tMs ?? endMs);
      if (toMs <= fromMs) return [];
      const text = `no leader${shards > 1 ? ` of shard ${shard}` : ''} for ${sayElapsed(toMs - fromMs)}`;
      return [
        {
          fromMs,
          toMs,
          text,
          shard: shards > 1 ? shard : null,
          next: next?.fromMs === toMs ? next.node : null,
        },
      ];
    }),
  );
}
