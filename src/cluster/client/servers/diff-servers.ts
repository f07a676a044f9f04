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

/** Compares database servers by the contents that their drivers read. */
export async function diffServers(
  snapshot: Snapshot,
  { cluster, patience, limit }: DiffContext,
): Promise<ClusterDiff> {
  const reader = new ServerReader(cluster, patience ?? findPatience(cluster));
  await reader.skipEqualRows(snapshot.nodes, limit === undefined);
  const diffNow = (): Promise<ClusterDiff> => diffOnce(cluster.kind.rules, snapshot, reader, limit);
  const hadAll = (id: string): boolean => snapshot.nodes.some((view) => view.id === id && view.behind === 0);
  for (let tries = 1; ; tries += 1) {
    const leftBefore = reader.leftMs;
    let diff = await diffNow();
    // A write in progress can look like a divergence, so one must show twice.
    if (diff.nodes.some(({ state }) => state === 'diverged')) diff = await diffNow();
    // A log also grows without writes, as by the pings of Redis. A node that was read just before that looks behind.
    const isInDoubt = diff.nodes.some(({ node, state }) => state === 'behind' && hadAll(node));
    const hasTime = reader.leftMs > 2 * (leftBefore - reader.leftMs);
    if (!isInDoubt || !hasTime || tries === maxTries) return diff;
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
    compare: (best, one) => compare(rules, snapshot, best, one, limit),
    // A key that a server hides is not among the differences, and would pass for equal.
    listPairs: ({ pairs }, all) =>
      all.some(({ unread }) => unread?.some(({ keys }) => keys !== undefined)) ? [] : pairs,
    describe({ view, point, summedAt, pairs, tables, scope, skipped }, leads, nodes) {
      // The skipped rows are known to be equal only up to the checksums, but a difference belongs to the later read.
      const at = rules.points?.locate(snapshot, (areEqual(nodes) ? summedAt : null) ?? point) ?? null;
      const rows = tables.reduce((sum, table) => sum + table.rows.length, skipped.rows);
      return {
        about: `${view.id}${leads ? ', the leader' : ''}${at === null ? '' : `${leads ? ',' : ''} at ${formatPosition(at)}`}`,
        at,
        keys: pairs.length + skipped.keys,
        ...(tables.length > 0 && { tables: { count: tables.length, rows, publish: null } }),
        ...(scope !== undefined && { scope }),
      };
    },
  });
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

/** Without the old values of a log, a node that lacks entries may have diverged too. */
function compare(
  rules: ClientRules,
  snapshot: Snapshot,
  best: ServerRead,
  one: ServerRead,
  limit?: number,
): NodeResult {
  const { points, hasCommonLog } = rules;
  const errant = one !== best && 'errant' in one.view ? String(one.view.errant) : null;
  const logs = errant === null ? points?.compare(snapshot, best.point, one.point) : 'forked';
  // A leader does not show a commit that waits for followers, although its log has it.
  const isSameLog = logs === 'same' && best.isStill && one.isStill && (best.view.pending ?? 0) === 0;
  const digestsDiffer =
    snapshot.divergence.state === 'diverged' && !isDivergenceRemembered(snapshot.health.shards[0]!);
  const hasDiverged = hasCommonLog
    ? logs === 'forked' || isSameLog || haveOtherChecksums(best, one)
    : digestsDiffer && best.view.behind === 0 && one.view.behind === 0;
  const state = hasDiverged ? 'diverged' : 'behind';
  const { tables, omitted = 0, doubt, ...found } = compareContents(best, one, limit);
  const keys = found.keys.map(({ key, ...values }): KeyDiff => ({ key, state, ...values, changedAt: null }));
  const isEqual = keys.length + tables.length + omitted === 0 && logs !== 'forked';
  const unknown = (reason: string): NodeResult => ({ node: one.view.id, state: 'unknown', reason });
  if (isEqual && doubt !== null) return unknown(doubt);
  if (isEqual && logs === 'unrelated' && one !== best && one.leads && best.leads)
    return unknown(
      `no data differ, but it leads beside ${best.view.id}, and replab cannot compare their logs`,
    );
  // The checksums of the servers cover more than replab reads, such as whether a key of Redis expires.
  if (isEqual && one !== best && digestsDiffer && digestOf(one).value !== digestOf(best).value)
    return unknown('its checksum differs, in something that `diff` does not show');
  return {
    node: one.view.id,
    at: points?.locate(snapshot, one.point) ?? null,
    size: one.pairs.length + one.skipped.keys,
    state: isEqual ? 'equal' : state,
    forked: logs === 'forked',
    ...(errant !== null && { errant }),
    keys,
    ...(best.tables.length + one.tables.length + tables.length + omitted > 0 && { tables }),
    ...(omitted > 0 && { omitted }),
    ...(!isEqual && !hasDiverged && { mayHaveDiverged: true }),
    ...(findHalt(one.view) !== null && { hasHalted: true }),
  };
}

/** The supervisor has seen other data at one place in the log. That holds even if pings move the log during each read. */
function haveOtherChecksums(best: ServerRead, one: ServerRead): boolean {
  const [a, b] = [digestOf(best), digestOf(one)];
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
