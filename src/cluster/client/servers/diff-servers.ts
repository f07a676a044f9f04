/**
 * `replab diff` for real database servers. It compares the data of each server with a reference, usually the leader.
 *
 * replab cannot replay a server's log, so it needs other evidence to tell divergence from lag. If n2 has x = 1 and the leader
 * x = 2, n2 has `diverged` if both are at the same place in the log, or if n2's log has forked. Otherwise n2 is `behind`,
 * and `mayHaveDiverged` says that this is not certain.
 */
import type { Snapshot } from '../../../model/snapshot.ts';
import { comparePositions, formatPosition } from '../../../replication/log/position.ts';
import {
  type ClusterDiff,
  type KeyDiff,
  type NodeResult,
  diffWithLeader,
  type DiffContext,
} from '../diff-cluster.ts';
import type { ClientRules } from '../client-rules.ts';
import { isDivergenceRemembered } from '../../../replication/status/observer.ts';
import { compareContents } from './compare-contents.ts';
import { findPatience } from './drivers.ts';
import { findHalt } from './halts.ts';
import { ServerReader, type ServerRead } from './server-reader.ts';

const maxTries = 5;

export async function diffServers(
  snapshot: Snapshot,
  { cluster, patience, limit }: DiffContext,
): Promise<ClusterDiff> {
  const reader = new ServerReader(cluster, patience ?? findPatience(cluster));
  await reader.skipEqualRows(snapshot.nodes, limit === undefined);
  const diffNow = (): Promise<ClusterDiff> => diffOnce(cluster.kind.rules, snapshot, reader, limit);
  const wasCaughtUp = (id: string): boolean =>
    snapshot.nodes.some((view) => view.id === id && view.behind === 0);

  for (let tries = 1; ; tries += 1) {
    const leftBeforeMs = reader.leftMs;
    let diff = await diffNow();
    // A write in progress can look like a divergence, so a divergence must show twice.
    if (diff.nodes.some(({ state }) => state === 'diverged')) diff = await diffNow();

    // A log also grows without writes, as by the pings of Redis. If that happens between the reads of a node and of
    // the reference, the node looks behind although the snapshot shows it caught up. Another try may avoid that.
    const mayOnlyLookBehind = diff.nodes.some(({ node, state }) => state === 'behind' && wasCaughtUp(node));
    const tookMs = leftBeforeMs - reader.leftMs;
    const hasTime = reader.leftMs > 2 * tookMs;
    if (!mayOnlyLookBehind || !hasTime || tries === maxTries) return diff;
  }
}

async function diffOnce(
  rules: ClientRules,
  snapshot: Snapshot,
  reader: ServerReader,
  limit?: number,
): Promise<ClusterDiff> {
  const diff = await diffWithLeader(snapshot, {
    leader: rules.leader === null ? undefined : snapshot.health.shards[0]!.writers[0],
    read: (view) => reader.read(view),
    byNewest: (a, b) =>
      rules.hasCommonLog
        ? (b.point?.offset ?? 0) - (a.point?.offset ?? 0)
        : (a.view.behind ?? Infinity) - (b.view.behind ?? Infinity) || 0,
    compare: (reference, server) => compare(rules, snapshot, reference, server, limit),
    // No sample of keys if some key could not be read: it is not among the differences, and would pass for equal.
    listPairs: ({ pairs }, all) =>
      all.some(({ unread }) => unread?.some(({ keys }) => keys !== undefined)) ? [] : pairs,
    describe({ view, point, summedAt, pairs, tables, scope, skipped }, leads, nodes) {
      // Skipped rows were equal when their checksums were taken (`summedAt`). A difference dates from the later read (`point`).
      const at = rules.points?.locate(snapshot, (areEqual(nodes) ? summedAt : null) ?? point) ?? null;
      const rows = tables.reduce((sum, table) => sum + table.rows.length, skipped.rows);
      const where = at === null ? '' : `${leads ? ',' : ''} at ${formatPosition(at)}`;
      return {
        about: `${view.id}${leads ? ', the leader' : ''}${where}`,
        at,
        keys: pairs.length + skipped.keys,
        ...(tables.length > 0 && { tables: { count: tables.length, rows, publish: null } }),
        ...(scope !== undefined && { scope }),
      };
    },
  });

  // If rows were skipped, a node is known to be equal only up to the reference's position, so it must not show a later one.
  const end = diff.reference?.at;
  if (end == null || !reader.skipsRows || !areEqual(diff.nodes)) return diff;
  const limitPosition = (node: NodeResult): NodeResult =>
    node.state === 'equal' && node.at !== null && comparePositions(node.at, end) > 0
      ? { ...node, at: end }
      : node;
  return { ...diff, nodes: diff.nodes.map(limitPosition) };
}

function areEqual(nodes: readonly NodeResult[]): boolean {
  return nodes.every(({ state }) => state === 'equal');
}

function compare(
  rules: ClientRules,
  snapshot: Snapshot,
  reference: ServerRead,
  server: ServerRead,
  limit?: number,
): NodeResult {
  const { points, hasCommonLog } = rules;
  // Errant transactions, in MySQL's terms, are those that a replica has and its source does not.
  const errant = server !== reference && 'errant' in server.view ? String(server.view.errant) : null;
  const logs = errant === null ? points?.compare(snapshot, reference.point, server.point) : 'forked';

  // Decide whether a difference in the data would mean divergence or lag. A `pending` commit still waits for replicas:
  // the leader's log has it, but reads there do not show it yet. Digests are the supervisor's checksums of the data.
  const isAtSamePlace =
    logs === 'same' && reference.isStill && server.isStill && (reference.view.pending ?? 0) === 0;
  const digestsDiffer =
    snapshot.divergence.state === 'diverged' && !isDivergenceRemembered(snapshot.health.shards[0]!);
  const areBothCaughtUp = reference.view.behind === 0 && server.view.behind === 0;
  const hasDiverged = hasCommonLog
    ? logs === 'forked' || isAtSamePlace || haveOtherChecksums(reference, server)
    : digestsDiffer && areBothCaughtUp;
  const state = hasDiverged ? 'diverged' : 'behind';

  const { tables, omitted = 0, doubt, ...found } = compareContents(reference, server, limit);
  const keys = found.keys.map(({ key, ...values }): KeyDiff => ({ key, state, ...values, changedAt: null }));
  const isEqual = keys.length + tables.length + omitted === 0 && logs !== 'forked';

  // In three cases, the lack of a difference does not prove that the nodes are equal.
  const unknown = (reason: string): NodeResult => ({ node: server.view.id, state: 'unknown', reason });
  if (isEqual && doubt !== null) return unknown(doubt);
  if (isEqual && logs === 'unrelated' && server !== reference && server.leads && reference.leads)
    return unknown(
      `no data differ, but it leads beside ${reference.view.id}, and replab cannot compare their logs`,
    );
  // The checksums of the servers cover more than replab reads, such as whether a key of Redis expires.
  if (
    isEqual &&
    server !== reference &&
    digestsDiffer &&
    digestOf(server).value !== digestOf(reference).value
  )
    return unknown('its checksum differs, in something that `diff` does not show');

  return {
    node: server.view.id,
    at: points?.locate(snapshot, server.point) ?? null,
    size: server.pairs.length + server.skipped.keys,
    state: isEqual ? 'equal' : state,
    forked: logs === 'forked',
    ...(errant !== null && { errant }),
    keys,
    ...(reference.tables.length + server.tables.length + tables.length + omitted > 0 && { tables }),
    ...(omitted > 0 && { omitted }),
    ...(!isEqual && !hasDiverged && { mayHaveDiverged: true }),
    ...(findHalt(server.view) !== null && { hasHalted: true }),
  };
}

/** The supervisor's digests differ at the same place in the log. This test works even if pings keep moving the log. */
function haveOtherChecksums(reference: ServerRead, server: ServerRead): boolean {
  const [a, b] = [digestOf(reference), digestOf(server)];
  return a.at !== undefined && a.at === b.at && a.value !== b.value;
}

interface Checksum {
  readonly value: string;
  /** Only servers with a common log name a place. */
  readonly at?: string;
}

function digestOf({ view }: ServerRead): Checksum {
  const { digest = null } = view as { readonly digest?: string | Checksum | null };
  return typeof digest === 'string' ? { value: digest } : (digest ?? { value: '' });
}
