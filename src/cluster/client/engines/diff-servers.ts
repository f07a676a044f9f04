import { compareText } from '../../../lib/text.ts';
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import { formatPosition } from '../../../replication/position.ts';
import { nameValues } from '../../../replication/sql/values.ts';
import { readRecord } from '../../control/cluster-record.ts';
import { ReplabError } from '../../control/errors.ts';
import type { Driver, EngineContents } from '../../engines/real/driver.ts';
import type { ClusterDiff, KeyDiff, NodeResult } from '../diff-cluster.ts';
import { clientRules, hasOneWriter } from '../modes.ts';
import { diffTables } from '../diff-tables.ts';
import { askDirectly, type EngineCluster } from './drivers.ts';
import { findHalt } from './halts.ts';
import { findModeOf } from '../../engines/engines.ts';
import { resultAs } from '../speech.ts';

const maxTries = 5;

interface ServerRead extends EngineContents {
  readonly view: NodeView;
  readonly objects: readonly string[];
  readonly leads: boolean;
  /** The log did not grow during the read, so the contents are exactly those at `place`. */
  readonly isStill: boolean;
}

type Unread = Extract<NodeResult, { readonly state: 'unknown' }>;

/** Compares the servers of a real engine. */
export async function diffServers(cluster: EngineCluster, snapshot: Snapshot): Promise<ClusterDiff> {
  const hadAll = (id: string): boolean => snapshot.nodes.some((view) => view.id === id && view.behind === 0);
  for (let tries = 1; ; tries += 1) {
    const diff = await diffConfirmed(cluster, snapshot);
    // A log also grows without writes, as by the pings of Redis. A node that was read just before that looks behind.
    const isInDoubt = diff.nodes.some(({ node, state }) => state === 'behind' && hadAll(node));
    if (!isInDoubt || tries === maxTries) return diff;
  }
}

/** A write in progress can look like a divergence, so one must show twice. */
async function diffConfirmed(cluster: EngineCluster, snapshot: Snapshot): Promise<ClusterDiff> {
  const first = await diffOnce(cluster, snapshot);
  return first.nodes.some(({ state }) => state === 'diverged') ? await diffOnce(cluster, snapshot) : first;
}

async function diffOnce(cluster: EngineCluster, snapshot: Snapshot): Promise<ClusterDiff> {
  const writer = hasOneWriter(snapshot.mode) ? snapshot.health.shards[0]!.writers[0] : undefined;
  const readAll = (isWriter: boolean) =>
    Promise.all(
      snapshot.nodes
        .filter(({ id }) => (id === writer) === isWriter)
        .map((view) => readServer(cluster, view)),
    );
  // The writer is read last, so that no node without a fork is ahead of it.
  const all = [...(await readAll(false)), ...(await readAll(true))];
  const reads = all.filter((one) => 'view' in one);
  const best =
    reads.find(({ view }) => view.id === writer) ??
    reads.toSorted((a, b) =>
      hasOneWriter(snapshot.mode)
        ? (b.place?.offset ?? 0) - (a.place?.offset ?? 0)
        : (a.view.behind ?? Infinity) - (b.view.behind ?? Infinity) || 0,
    )[0];
  const results = all.map((one) => ('view' in one ? compare(snapshot, best!, one) : one));
  const nodes = snapshot.nodes.map(({ id }) => results.find(({ node }) => node === id)!);
  if (best === undefined) return { reference: null, nodes };
  const { view, place, pairs, tables, scope } = best;
  const [at, leads] = [clientRules(snapshot).places?.locate(snapshot, place) ?? null, view.id === writer];
  const rows = tables.reduce((sum, table) => sum + table.rows.length, 0);
  const reference = {
    name: view.id,
    about: `${view.id}${leads ? `, the ${clientRules(snapshot).writer?.noun}` : ''}${at === null ? '' : `${leads ? ',' : ''} at ${formatPosition(at)}`}`,
    node: view.id,
    at,
    keys: pairs.length,
    ...(tables.length > 0 && { tables: { count: tables.length, rows, publish: null } }),
    ...(scope !== undefined && { scope }),
    leads,
  };
  return { reference, nodes };
}

async function readServer(cluster: EngineCluster, view: NodeView): Promise<ServerRead | Unread> {
  const unread = (reason: string): Unread => ({ node: view.id, state: 'unknown', reason });
  if (view.state !== 'running') return unread(`it is ${view.state}`);
  const read = readRecord(cluster.dir);
  const isAttached = read.type === 'record' && read.record.attached !== undefined;
  try {
    return await askDirectly(cluster, view, async (driver) => {
      const { place: before, leads } = await driver.locate();
      const contents = await driver.readContents(isAttached);
      if (contents.place === null && hasOneWriter(cluster.spec.mode)) return unread('it has no data yet');
      const objects = [...(contents.objects ?? []), ...(await listObjects(cluster, driver))];
      return { ...contents, objects, view, leads, isStill: before?.offset === contents.place?.offset };
    });
  } catch (error) {
    if (error instanceof ReplabError) return unread('it does not answer');
    throw error;
  }
}

/** Without the old values of a log, a node that lacks entries may have diverged too. */
function compare(snapshot: Snapshot, best: ServerRead, one: ServerRead): NodeResult {
  const { places } = clientRules(snapshot);
  const logs = places?.compare(snapshot, best.place, one.place);
  // A leader does not show a commit that waits for followers, although its log has it.
  const isSameLog = logs === 'same' && best.isStill && one.isStill && (best.view.pending ?? 0) === 0;
  const hasDiverged = hasOneWriter(snapshot.mode)
    ? logs === 'forked' || isSameLog
    : snapshot.divergence.state === 'diverged' && best.view.behind === 0 && one.view.behind === 0;
  const state = hasDiverged ? 'diverged' : 'behind';
  const unread = [...new Set([...(best.unread ?? []), ...(one.unread ?? [])])];
  const [expected, found] = [new Map(best.pairs), new Map(one.pairs)];
  const keys = [...new Set([...expected.keys(), ...found.keys()])]
    .filter((key) => expected.get(key) !== found.get(key))
    .toSorted(compareText)
    .map((key): KeyDiff => {
      const [reference = null, node = null] = [expected.get(key), found.get(key)];
      return { key, state, reference, node, changedAt: null };
    });
  const tables = diffTables(nameRows(best, unread), nameRows(one, unread));
  const isEqual = keys.length + tables.length === 0 && logs !== 'forked';
  const unknown = (reason: string): Unread => ({ node: one.view.id, state: 'unknown', reason });
  if (isEqual && unread.length > 0)
    return unknown(`replab may not or cannot read all rows of ${unread.join(', ')}`);
  if (isEqual && logs === 'unrelated' && one !== best && one.leads && best.leads)
    return unknown(`it leads beside ${best.view.id}, and replab cannot compare their logs`);
  // The checksums of the servers cover more than replab reads, such as the groups of a stream in Redis.
  if (isEqual && one !== best && snapshot.divergence.state === 'diverged' && digestOf(one) !== digestOf(best))
    return unknown('its checksum differs, in something that `diff` does not show');
  return {
    node: one.view.id,
    at: places?.locate(snapshot, one.place) ?? null,
    size: found.size,
    state: isEqual ? 'equal' : state,
    forked: logs === 'forked',
    keys,
    ...(best.tables.length + one.tables.length + tables.length > 0 && { tables }),
    ...(!isEqual && !hasDiverged && { mayHaveDiverged: true }),
    ...(findHalt(one.view) !== null && { hasHalted: true }),
  };
}

/** The indexes, views and triggers. */
async function listObjects({ spec }: EngineCluster, driver: Driver): Promise<readonly string[]> {
  if (!findModeOf(spec)!.accepted.operations.includes('tables')) return [];
  const context = { options: spec.options, members: spec.nodes, isLocal: true };
  const outcome = await driver.run({ kind: 'tables' }, context);
  if (outcome.type !== 'ok') throw new Error('the server does not list its indexes');
  return resultAs('tables', outcome).objects;
}

/** A table that only one node could read is not a difference. */
function nameRows({ tables, objects }: ServerRead, unread: readonly string[]) {
  const isUnread = (name: string): boolean =>
    unread.some((one) => (one.endsWith('.*') ? name.startsWith(one.slice(0, -1)) : name === one));
  return {
    objects,
    tables: tables
      .filter(({ name }) => !isUnread(name))
      .map((table) => ({
        ...table,
        rows: table.rows.map((row) => nameValues(table.columns, row)),
      })),
  };
}

function digestOf({ view }: ServerRead): string {
  const { digest = null } = view as { readonly digest?: string | { readonly value: string } | null };
  return typeof digest === 'string' ? digest : (digest?.value ?? '');
}
