import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import { formatPosition } from '../../../replication/position.ts';
import { readRecord } from '../../control/cluster-record.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import type { Driver, EngineContents } from '../../servers/driver.ts';
import type { ClusterDiff, KeyDiff, NodeResult } from '../diff-cluster.ts';
import { clientRules, hasOneWriter } from '../client-rules.ts';
import { explainUnread } from '../exchange-errors.ts';
import { compareContents } from './compare-contents.ts';
import { findPatience } from './drivers.ts';
import { findHalt } from './halts.ts';
import type { ClusterConnection } from '../cluster-connection.ts';
import type { Patience } from '../engine-access.ts';

const maxTries = 5;
/** A read may take this share of the time that is left, so that a slow server leaves some for the rest. */
const readShare = 0.9;

interface ServerRead extends EngineContents {
  readonly view: NodeView;
  readonly leads: boolean;
  /** The log did not grow during the read, so the contents are exactly those at `place`. */
  readonly isStill: boolean;
}

type Unread = Extract<NodeResult, { readonly state: 'unknown' }>;

type ReadServer = (view: NodeView) => Promise<ServerRead | Unread>;

/** Compares the servers of a real engine. */
export async function diffServers(
  cluster: ClusterConnection,
  snapshot: Snapshot,
  { withinMs, signal } = findPatience(cluster),
): Promise<ClusterDiff> {
  const endMs = performance.now() + withinMs;
  const left = (): number => endMs - performance.now();
  const failed = new Map<NodeView, Unread>();
  const read: ReadServer = async (view) => {
    const result =
      failed.get(view) ?? (await readServer(cluster, view, { withinMs: left() * readShare, signal }));
    if ('reason' in result) failed.set(view, result);
    return result;
  };
  const hadAll = (id: string): boolean => snapshot.nodes.some((view) => view.id === id && view.behind === 0);
  for (let tries = 1; ; tries += 1) {
    const leftBefore = left();
    const diff = await diffConfirmed(snapshot, read);
    // A log also grows without writes, as by the pings of Redis. A node that was read just before that looks behind.
    const isInDoubt = diff.nodes.some(({ node, state }) => state === 'behind' && hadAll(node));
    const hasTime = left() > 2 * (leftBefore - left());
    if (!isInDoubt || !hasTime || tries === maxTries) return diff;
  }
}

/** A write in progress can look like a divergence, so one must show twice. */
async function diffConfirmed(snapshot: Snapshot, read: ReadServer): Promise<ClusterDiff> {
  const first = await diffOnce(snapshot, read);
  return first.nodes.some(({ state }) => state === 'diverged') ? await diffOnce(snapshot, read) : first;
}

async function diffOnce(snapshot: Snapshot, read: ReadServer): Promise<ClusterDiff> {
  const writer = hasOneWriter(snapshot.mode) ? snapshot.health.shards[0]!.writers[0] : undefined;
  const readAll = (isWriter: boolean) =>
    Promise.all(snapshot.nodes.filter(({ id }) => (id === writer) === isWriter).map(read));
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

async function readServer(
  cluster: ClusterConnection,
  view: NodeView,
  patience: Patience,
): Promise<ServerRead | Unread> {
  const unread = (reason: string): Unread => ({ node: view.id, state: 'unknown', reason });
  if (view.state !== 'running') return unread(`it is ${view.state}`);
  const read = readRecord(cluster.dir);
  const isAttached = read.type === 'record' && read.record.attached !== undefined;
  const use = async (driver: Driver): Promise<ServerRead | Unread> => {
    const { place: before, leads } = await driver.locate();
    const contents = await driver.readContents(isAttached);
    if (contents.place === null && hasOneWriter(cluster.spec.mode)) return unread('it has no data yet');
    return { ...contents, view, leads, isStill: before?.offset === contents.place?.offset };
  };
  try {
    return await cluster.kind.access.askDriver!(cluster, view, use, patience);
  } catch (error) {
    if (error instanceof ReplabError) return unread(explainUnread(error));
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
  const { tables, doubt, ...found } = compareContents(best, one);
  const keys = found.keys.map(({ key, ...values }): KeyDiff => ({ key, state, ...values, changedAt: null }));
  const isEqual = keys.length + tables.length === 0 && logs !== 'forked';
  const unknown = (reason: string): Unread => ({ node: one.view.id, state: 'unknown', reason });
  if (isEqual && doubt !== null) return unknown(doubt);
  if (isEqual && logs === 'unrelated' && one !== best && one.leads && best.leads)
    return unknown(
      `no data differ, but it leads beside ${best.view.id}, and replab cannot compare their logs`,
    );
  // The checksums of the servers cover more than replab reads, such as whether a key of Redis expires.
  if (isEqual && one !== best && snapshot.divergence.state === 'diverged' && digestOf(one) !== digestOf(best))
    return unknown('its checksum differs, in something that `diff` does not show');
  return {
    node: one.view.id,
    at: places?.locate(snapshot, one.place) ?? null,
    size: one.pairs.length,
    state: isEqual ? 'equal' : state,
    forked: logs === 'forked',
    keys,
    ...(best.tables.length + one.tables.length + tables.length > 0 && { tables }),
    ...(!isEqual && !hasDiverged && { mayHaveDiverged: true }),
    ...(findHalt(one.view) !== null && { hasHalted: true }),
  };
}

function digestOf({ view }: ServerRead): string {
  const { digest = null } = view as { readonly digest?: string | { readonly value: string } | null };
  return typeof digest === 'string' ? digest : (digest?.value ?? '');
}
