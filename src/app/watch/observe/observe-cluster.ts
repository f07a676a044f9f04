import { statSync } from 'node:fs';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { diffShard, type ClusterDiff } from '../../../cluster/client/diff-cluster.ts';
import type { ListedConflict } from '../../../cluster/client/listed-conflict.ts';
import { manualHistory, paths } from '../../../cluster/state/state-dir.ts';
import { tryOr } from '../../../lib/try-or.ts';
import type { LostChange } from '../../../model/lost-report.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { readRecordedEvents } from '../../../cluster/recording/read-events.ts';
import { cutEventKey, listEventVersions } from '../../../replication/events/conflict-event.ts';
import { isNamed } from '../../../replication/events/event.ts';
import { isNewer } from './motion/compare-snapshots.ts';
import type { TrafficReader } from './motion/seen-traffic.ts';
import { findSeenPosition, listKeysOf, isAcknowledgedWrite, markAnomalies } from './anomalies.ts';
import { listDivergedRows } from './diverged-rows.ts';
import { listReadable, maxSeenKeys, orUnknown, readNodeValues } from './node-values.ts';
import { keepLastValues, markOldValues, stampNode } from './old-values.ts';
import { listHomeCopies, type Observation, type SeenKey, type SeenOperation } from './observation.ts';
import { countLoadReads, markLoadReads } from './load-reads.ts';
import { keptOperations, readLoadOperations, readSingleOperations } from './operations.ts';
import { readOutsideStores } from './outside-stores.ts';

export interface ObserveOptions {
  /** The only keys that are read. Without them: those that were just used, those that differ, and the first ones. */
  readonly keys?: readonly string[] | undefined;
  /** Adds the messages. It has to be the same reader for each poll of a cluster. */
  readonly traffic?: TrafficReader | undefined;
  /** Ends the reads at the nodes. */
  readonly signal?: AbortSignal;
}

/** Looks at a cluster once, and changes nothing in it. */
export async function observeCluster(
  cluster: ClusterConnection,
  options: ObserveOptions = {},
): Promise<Observation> {
  const seen = await new ClusterObserver(cluster, options).poll();
  // Stores are read whole, and only the steps of a lab show how they change.
  return options.traffic === undefined ? seen : { ...seen, stores: await readOutsideStores(cluster) };
}

/** Conflicts are searched for so many keys, because each search reads all nodes. */
const maxConflictKeys = 4;
/** The keys of single commands leave room for some keys that differ. */
const maxUsedKeys = maxSeenKeys - 3;
/** A write can disturb two attempts to read the values: at the leader, and then at a follower. */
const maxAttempts = 3;

interface ReadValues {
  readonly snapshot: Snapshot;
  /** The rows of tables that have diverged. */
  readonly rows: readonly SeenKey[];
  readonly values: readonly SeenKey[];
  readonly isAtRest: boolean;
}

/** Looks at a cluster again and again, and repeats a costly read only if its result can have changed. */
export class ClusterObserver {
  readonly #cluster: ClusterConnection;
  readonly #options: ObserveOptions;
  #single: { readonly stamp: string; readonly operations: readonly SeenOperation[] } | null = null;
  #losses: { readonly stamp: string; readonly writes: readonly LostChange[] } | null = null;
  #diff: { readonly stamp: string; readonly found: ClusterDiff | null; readonly nextMs: number } | null =
    null;
  /** Nodes send whole values, so the search for further keys ends once it has met a large one. */
  #searches = true;
  #last: Observation | undefined;

  constructor(cluster: ClusterConnection, options: ObserveOptions) {
    this.#cluster = cluster;
    this.#options = options;
  }

  /** `recent` saves a round of probes, unless a single command has run since the last poll. */
  async poll(recent?: Snapshot): Promise<Observation> {
    const cluster = this.#cluster;
    const known = this.#single?.operations;
    // The operations come first, so that the snapshot and the values are at least as new.
    const { single, operations, loadReads } = this.#readHistories();
    // The caller's snapshot can be older than the fresh one of the last poll.
    const last = this.#last;
    const newest = recent && last && isNewer(last.snapshot, recent) ? last.snapshot : recent;
    const first = newest !== undefined && single === known ? newest : await cluster.freshSnapshot();
    const { snapshot, rows, values, isAtRest } = await this.#readValues(first, single);
    // The messages come directly after the values, so that both show the same moment.
    const traffic = this.#options.traffic?.read(snapshot);
    this.#searches &&= !values.some(isLargeFind);
    const keys = keepLastValues({ snapshot, keys: [...rows, ...values] }, last);
    const conflicts = await this.#readConflicts(
      snapshot,
      values.map(({ key }) => key),
    );
    const lost = await this.#readLosses(snapshot, single);
    const seen = {
      kind: cluster.kind,
      snapshot,
      operations: stampLosers(operations, keys, cluster.dir),
      loadReads,
      keys,
      isAtRest,
      conflicts,
      ...(traffic && { traffic }),
    };
    this.#last = seen;
    return markAnomalies(seen, (write) => lost.some((one) => isSameWrite(one, write)));
  }

  /** Only what the clients have done, without the values at the nodes and the messages between them. */
  async pollHistories(snapshot: Snapshot): Promise<Observation> {
    const { single, operations, loadReads } = this.#readHistories();
    const lost = await this.#readLosses(snapshot, single);
    const seen = { kind: this.#cluster.kind, snapshot, operations, loadReads, keys: [], conflicts: [] };
    return markAnomalies(seen, (write) => lost.some((one) => isSameWrite(one, write)));
  }

  #readHistories(): Pick<Observation, 'operations' | 'loadReads'> & {
    readonly single: readonly SeenOperation[];
  } {
    const cluster = this.#cluster;
    const incarnation = cluster.incarnation();
    if (this.#single?.stamp.startsWith(`${incarnation} `) === false)
      [this.#losses, this.#last] = [null, undefined];
    const single = this.#readSingle(incarnation);
    const loaded = markLoadReads(readLoadOperations(cluster.dir, incarnation), single).filter(
      ({ answer }) => answer !== null,
    );
    const operations = [...single, ...loaded.slice(-keptOperations.load)].toSorted(
      (a, b) => a.startMs - b.startMs,
    );
    return { single, operations, loadReads: countLoadReads(loaded) };
  }

  /** Reads between two snapshots, which show whether a write has come in between. Returns the second one. */
  async #readValues(first: Snapshot, single: readonly SeenOperation[]): Promise<ReadValues> {
    const { keys: chosen = [], signal } = this.#options;
    const addsKeys = chosen.length === 0;
    const diff = addsKeys ? await this.#compare(first) : null;
    const rows = diff === null ? [] : listDivergedRows(diff, maxSeenKeys);
    const wanted = addsKeys
      ? [...listUsedKeys(single).slice(0, maxUsedKeys), ...listDivergedKeys(diff)]
      : chosen;
    const search = {
      reason: addsKeys ? 'used' : 'chosen',
      searches: addsKeys && this.#searches,
      signal,
    } as const;

    // A single write is over at the next attempt. Under steady writes, further attempts would be wasted.
    const attempts = this.#last?.isAtRest === false ? 1 : maxAttempts;
    let before = first;
    for (let attempt = 1; ; attempt += 1) {
      const values = await readNodeValues(this.#cluster, before, wanted, search);
      const after = await this.#cluster.freshSnapshot();
      const isAtRest = stampContents(before) === stampContents(after);
      if (isAtRest || attempt === attempts)
        return {
          snapshot: after,
          rows: markOldValues(rows, first, after),
          values: markOldValues(values, before, after),
          isAtRest,
        };
      before = after;
    }
  }

  #readSingle(incarnation: string): readonly SeenOperation[] {
    const { dir } = this.#cluster;
    const stamp = `${incarnation} ${tryOr(() => statSync(paths.history(dir, manualHistory)).size, 0)}`;
    if (this.#single?.stamp !== stamp)
      this.#single = { stamp, operations: readSingleOperations(dir, incarnation) };
    return this.#single.operations;
  }

  /** Only a comparison of everything finds a key or row that has diverged. It gets a tenth of the time. */
  async #compare(snapshot: Snapshot): Promise<ClusterDiff | null> {
    if (snapshot.divergence.state !== 'diverged' || this.#cluster.attached !== undefined) return null;
    if (listReadable(snapshot).length < snapshot.nodes.filter(({ role }) => role !== null).length)
      return null;
    const [stamp, beganMs] = [stampContents(snapshot), performance.now()];
    if (this.#diff?.stamp === stamp) return this.#diff.found;
    if (beganMs < (this.#diff?.nextMs ?? 0)) return null;
    const found = await orUnknown(diffShard(this.#cluster, snapshot));
    this.#diff = { stamp, found, nextMs: beganMs + 10 * (performance.now() - beganMs) };
    return found;
  }

  async #readConflicts(snapshot: Snapshot, keys: readonly string[]): Promise<readonly ListedConflict[]> {
    const { rules, descriptor } = this.#cluster.kind;
    const nodes = listReadable(snapshot);
    const hasAny = nodes.some(
      (node) => (descriptor.fields.picture.sketch({ ...node }, snapshot.options).conflicts ?? 0) > 0,
    );
    if (rules.regional === undefined || !hasAny) return [];
    const conflicts: ListedConflict[] = [];
    for (const key of keys.slice(0, maxConflictKeys)) {
      const found = await orUnknown(
        rules.regional.readConflicts({ ...snapshot, nodes }, { key, cluster: this.#cluster, progress() {} }),
      );
      if (found?.kind === 'versions') conflicts.push(...found.conflicts);
    }
    return conflicts;
  }

  /** Asks as `lost` does, so that both agree. A note in the snapshot tells of every loss and of every doubt. */
  async #readLosses(
    { health, nodes, events }: Snapshot,
    single: readonly SeenOperation[],
  ): Promise<readonly LostChange[]> {
    const { losses } = this.#cluster.kind.rules;
    const newest = single.findLast(isAcknowledgedWrite);
    if (losses === null || newest === undefined || health.notes.length === 0) return [];
    const states = nodes.map(({ state, role, disk }) => [state, role, disk]);
    // Between a rewind and its events, a discarded write is in neither a log nor an event.
    const stamp = JSON.stringify([
      newest.startMs,
      events,
      health.facts['epoch'],
      'lost' in health.facts,
      states,
    ]);
    if (this.#losses?.stamp === stamp) return this.#losses.writes;
    const report = await orUnknown(losses.find(this.#cluster, { progress() {}, describeBody: () => '' }));
    // While a node rewinds, it cannot be asked, and what was lost stays lost.
    if (report === null) return this.#losses?.writes ?? [];
    this.#losses = { stamp, writes: report.writes.filter(({ state }) => state !== 'undecided') };
    return this.#losses.writes;
  }
}

/** The key of the newest operation comes first. */
export function listUsedKeys(operations: readonly SeenOperation[]): readonly string[] {
  return [...new Set(operations.toReversed().flatMap(listKeysOf))];
}

/** No node keeps a write that has lost at once, so only an event has its timestamp. */
function stampLosers(
  operations: readonly SeenOperation[],
  keys: readonly SeenKey[],
  dir: string,
): readonly SeenOperation[] {
  if (keys.every((key) => listHomeCopies(key).every(([, { timestamp }]) => timestamp === undefined)))
    return operations;
  const conflicts = readRecordedEvents(dir, []).filter(isNamed('conflict'));
  return operations.map((one) => {
    const { timestamp = null } =
      conflicts
        .filter(({ tMs, fields }) => tMs >= one.startMs && fields.key === cutEventKey(one.key ?? ''))
        .flatMap(({ fields }) => listEventVersions(fields))
        .find(({ at, isDiscarded }) => isDiscarded && at === one.answer?.at) ?? {};
    return timestamp === null ? one : { ...one, timestamp };
  });
}

function isLargeFind({ reason, copies }: SeenKey): boolean {
  return (
    reason === 'found' &&
    Object.values(copies).some(({ values }) => values.some(({ length }) => length > 100_000))
  );
}

function listDivergedKeys(diff: ClusterDiff | null): readonly string[] {
  const all = diff?.nodes.flatMap((node) => (node.state === 'unknown' ? [] : node.keys)) ?? [];
  return all.filter(({ state }) => state === 'diverged').map(({ key }) => key);
}

/** On a real engine, several writes can have the same position. */
function isSameWrite({ key, at }: LostChange, write: SeenOperation): boolean {
  return at === findSeenPosition(write) && listKeysOf(write).includes(key ?? write.key ?? '');
}

/** A text that changes when the contents of a node may have changed. */
export function stampContents(snapshot: Snapshot): string {
  return JSON.stringify([
    snapshot.health.shards.map(({ fingerprint, contents }) => [fingerprint, contents]),
    snapshot.nodes.map((node) => [node.role, stampNode(node, snapshot)]),
  ]);
}
