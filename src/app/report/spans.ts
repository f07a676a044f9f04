import { sayEpoch } from '../../model/event-sentences/sentence.ts';
import { joinWithAnd } from '../../lib/text.ts';
import type { Recording } from '../../cluster/recording/recording.ts';
import { isFaultStart, listEndedFaults } from '../../model/event.ts';
import {
  isDown,
  replayEvent,
  runningNode,
  withRole,
  type NodeStates,
  type ReplayedNode,
} from '../../model/node-states.ts';
import { listSilent, type Snapshot } from '../../model/snapshot.ts';
import type { ModePage } from '../../replication/status/mode-page.ts';
import type { LaneSpan, TimeRange } from './page/page-data.ts';
import { isOneOf } from '../../replication/events/event.ts';
import { sayElapsed } from './plain-words.ts';

export type NamedRange = TimeRange & { readonly text: string };

/** `shard`: the shard that the node leads; 0 for other kinds. */
export type NodeSpan = NamedRange &
  Pick<LaneSpan, 'kind'> & { readonly node: string; readonly shard: number; readonly epoch?: string };

/** A time without a leader. `shard` is null in a cluster with one shard, and `next` if no node took over. */
export type Outage = TimeRange & { readonly shard: number | null; readonly next: string | null };

/** `restarted`: the old leader whose restart began this time. */
export type SplitBrain = NamedRange & { readonly restarted?: string };

/** Ranges of time by name, which begin and end one by one. */
class OpenRanges<T extends object> {
  readonly #open = new Map<string, T & { readonly fromMs: number }>();
  readonly #ended: (T & TimeRange)[] = [];

  /** Does nothing if a range of this name is open. */
  begin(name: string, fromMs: number, about: T): void {
    this.#open.getOrInsert(name, { ...about, fromMs });
  }

  end(toMs: number, isMeant: (range: T, name: string) => boolean): void {
    for (const [name, range] of this.#open) {
      if (!isMeant(range, name)) continue;
      this.#ended.push({ ...range, toMs });
      this.#open.delete(name);
    }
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
  for (const event of events) {
    const { name, tMs, fields } = event;
    if (isOneOf(name, 'reset', 'down', 'up')) ranges.end(tMs, () => true);
    const ended = listEndedFaults(event);
    ranges.end(tMs, (_, id) => ended.includes(id));
    // A trap that has fired does nothing more, unless it keeps a connection silent.
    if (name === 'trap-fired' && fields.effect !== 'hang') ranges.end(tMs, (_, id) => id === fields.id);
    if (isFaultStart(event)) ranges.begin(event.fields.id, tMs, { text: event.fields.text });
  }
  return ranges.finish(endMs);
}

type OpenSpan = Omit<NodeSpan, keyof TimeRange>;

/** The times in which nodes lead, are paused or are down. */
export function listNodeSpans(
  { events, snapshots, endMs }: Pick<Recording, 'events' | 'snapshots' | 'endMs'>,
  mode: ModePage,
): readonly NodeSpan[] {
  const spans = new OpenRanges<OpenSpan>();
  const isSharded =
    events.some(({ fields }) => fields.shard !== undefined) ||
    (snapshots[0]?.nodes[0]?.replicas.length ?? 1) > 1;
  let nodes: NodeStates = new Map();
  for (const moment of [...events, ...snapshots].toSorted((a, b) => a.tMs - b.tMs)) {
    const before = nodes;
    nodes = 'schema' in moment ? addSeenRoles(nodes, moment, mode) : replayEvent(nodes, moment);
    for (const [node, state] of nodes === before ? [] : nodes) {
      if (state === before.get(node)) continue;
      const open = new Map(listOpenSpans(node, state, isSharded).map((one) => [JSON.stringify(one), one]));
      spans.end(moment.tMs, (one, name) => one.node === node && !open.has(name));
      for (const [name, one] of open) spans.begin(name, moment.tMs, one);
    }
  }
  return spans.finish(endMs);
}

function listOpenSpans(node: string, state: ReplayedNode, isSharded: boolean): readonly OpenSpan[] {
  if (isDown(state)) return [{ node, shard: 0, kind: 'down', text: state.process }];
  const led = [...state.roles].flatMap(([shard, { leads, epoch }]): readonly OpenSpan[] => {
    const text = `leads${isSharded ? ` shard ${shard}` : ''}${epoch === undefined ? '' : ` in ${sayEpoch(epoch)}`}`;
    return leads ? [{ node, shard, kind: 'leads', text, ...(epoch !== undefined && { epoch }) }] : [];
  });
  return state.process === 'paused' ? [...led, { node, shard: 0, kind: 'paused', text: 'paused' }] : led;
}

/** A snapshot counts for a node from its start until its first event about leading or following. */
function addSeenRoles(nodes: NodeStates, { nodes: views, tMs }: Snapshot, mode: ModePage): NodeStates {
  const after = new Map(nodes);
  for (const { id, pid, seenMs, replicas } of views) {
    let node = nodes.get(id) ?? runningNode;
    const { start } = node;
    if (seenMs === null || isDown(node) || node.isResetting) continue;
    // A snapshot can show an answer from before a restart, and in the same process that answer looks new. Attached
    // servers have no process here, and no starts.
    if (start === null ? pid !== null : start.isSameProcess || tMs - seenMs <= start.atMs + 1) continue;
    for (const replica of replicas) {
      const known = node.roles.get(replica.shard);
      if (replica.role === null || (start !== null && known !== undefined && known.isSeen !== true)) continue;
      const leads = mode.isLeading?.({ ...replica }) === true;
      if (leads === (known?.leads ?? false)) continue;
      node = withRole(node, replica.shard, { leads, isSeen: true });
      after.set(id, node);
    }
  }
  return after;
}

/** A busy machine makes a node miss a probe now and then. */
const minSilenceMs = 1000;

/** The times in which a running node has not answered its probes. It keeps its role, because it may only be busy. */
export function listSilences({
  snapshots,
  endMs,
}: Pick<Recording, 'snapshots' | 'endMs'>): readonly NodeSpan[] {
  const ranges = new OpenRanges<{ readonly node: string }>();
  for (const [i, snapshot] of snapshots.entries()) {
    const { tMs } = snapshot;
    const silent = listSilent(snapshot);
    ranges.end(tMs, ({ node }) => !silent.some(({ id }) => id === node));
    for (const { id, busyMs } of silent) {
      // A node that was paused or down has not answered since then, but that time has a span of its own.
      const wasRunning = snapshots[i - 1]?.nodes.find((node) => node.id === id)?.state === 'running';
      ranges.begin(id, wasRunning ? tMs - busyMs : tMs, { node: id });
    }
  }
  return ranges
    .finish(endMs)
    .filter(({ fromMs, toMs }) => toMs - fromMs >= minSilenceMs)
    .map((range) => ({
      ...range,
      shard: 0,
      kind: 'silent',
      text: `has not answered for ${sayElapsed(range.toMs - range.fromMs)}`,
    }));
}

/**
 * The times in which nodes have other data at the same position. Nodes that lag or are down may not be comparable, so
 * only equal contents or a later comparison end such a time.
 */
export function listDivergences({
  snapshots,
  endMs,
}: Pick<Recording, 'snapshots' | 'endMs'>): readonly NamedRange[] {
  const ranges = new OpenRanges<{ readonly nodes: Set<string> }>();
  let nodes = new Set<string>();
  for (const { divergence, health, tMs } of snapshots) {
    const diverged = health.shards
      .flatMap(({ compared = {} }) => Object.entries(compared))
      .filter(([, { result }]) => result === 'diverged');
    if (divergence.state === 'diverged' || diverged.length > 0) {
      ranges.begin('diverged', tMs, { nodes });
      for (const [id] of diverged) nodes.add(id);
    } else if (divergence.state === 'equal' || health.shards.some(({ compared }) => compared !== undefined)) {
      ranges.end(tMs, () => true);
      nodes = new Set();
    }
  }
  return ranges.finish(endMs).map(({ nodes: ids, ...range }) => ({
    ...range,
    text: `${ids.size === 0 ? 'the nodes' : joinWithAnd([...ids])} diverged`,
  }));
}

/** The times in which several nodes lead the same shard. */
export function listSplitBrains(spans: readonly NodeSpan[], shards: number): readonly SplitBrain[] {
  const leads = spans.filter(({ kind }) => kind === 'leads');
  return [...Map.groupBy(leads, ({ shard }) => shard)].flatMap(([shard, own]) => {
    const times = [...new Set(own.flatMap(({ fromMs, toMs }) => [fromMs, toMs]))].toSorted((a, b) => a - b);
    return times.slice(0, -1).flatMap((fromMs, i) => {
      const nodes = own.filter((one) => one.fromMs <= fromMs && fromMs < one.toMs).map(({ node }) => node);
      const text = `${nodes.length} nodes lead${shards > 1 ? ` shard ${shard}` : ''}: ${nodes.join(', ')}`;
      if (nodes.length < 2) return [];
      const range = { fromMs, toMs: times[i + 1]! };
      const restarted = own.find((one) => one.fromMs === fromMs && isAfterRestart(one, spans))?.node;
      return restarted === undefined
        ? [{ ...range, text }]
        : [{ ...range, text: `${restarted} restarts with its old role; ${text}`, restarted }];
    });
  });
}

/** The node led until it went down, and now leads again without a new epoch. */
function isAfterRestart(lead: NodeSpan, spans: readonly NodeSpan[]): boolean {
  const earlier = spans.filter(({ node, toMs }) => node === lead.node && toMs <= lead.fromMs);
  const down = earlier.findLast(({ kind }) => kind === 'down');
  const last = earlier.findLast(({ kind, shard }) => kind === 'leads' && shard === lead.shard);
  return down !== undefined && last?.toMs === down.fromMs && (lead.epoch ?? last.epoch) === last.epoch;
}

/** The times between two leaders of a shard. `reset`, `down` and `up` end such a time, and begin none. */
export function listOutages(
  spans: readonly NodeSpan[],
  { events, endMs }: Pick<Recording, 'events' | 'endMs'>,
  shards: number,
): readonly Outage[] {
  const breaks = events.filter(({ name }) => isOneOf(name, 'reset', 'down', 'up'));
  const leads = spans.filter(({ kind }) => kind === 'leads');
  return [...Map.groupBy(leads, ({ shard }) => shard)].flatMap(([shard, own]) =>
    [...new Set(own.map(({ toMs }) => toMs))].flatMap((fromMs) => {
      if (breaks.findLast(({ tMs }) => tMs <= fromMs)?.name === 'down') return [];
      const next = own.find(({ toMs }) => toMs > fromMs);
      const toMs = Math.min(next?.fromMs ?? endMs, breaks.find(({ tMs }) => tMs >= fromMs)?.tMs ?? endMs);
      if (toMs <= fromMs) return [];
      return [
        {
          fromMs,
          toMs,
          shard: shards > 1 ? shard : null,
          next: next?.fromMs === toMs ? next.node : null,
        },
      ];
    }),
  );
}
