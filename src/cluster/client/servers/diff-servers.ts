import { assert } from '../../../lib/assert.ts';
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import { formatPosition } from '../../../replication/log/position.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import type { Driver, EngineContents } from '../../servers/driver.ts';
import {
  type ClusterDiff,
  type KeyDiff,
  type NodeResult,
  diffWithLeader,
  type DiffContext,
} from '../diff-cluster.ts';
import type { ClientRules } from '../client-rules.ts';
import { explainUnread } from '../exchange-errors.ts';
import { compareContents } from './compare-contents.ts';
import { findPatience, askServer } from './drivers.ts';
import { findHalt } from './halts.ts';
import type { ClusterConnection } from '../cluster-connection.ts';
import type { Patience } from '../engine-access.ts';

const maxTries = 5;
/** A read may take this share of the time that is left, so that a slow server leaves some for the rest. */
const readShare = 0.9;

interface ServerRead extends EngineContents {
  readonly view: NodeView;
  readonly leads: boolean;
  /** The log did not grow during the read, so the contents are exactly those at `point`. */
  readonly isStill: boolean;
}

type ReadServer = (view: NodeView) => Promise<ServerRead | string>;

/** Compares database servers by the contents that their drivers read. */
export async function diffServers(
  snapshot: Snapshot,
  { cluster, patience }: DiffContext,
): Promise<ClusterDiff> {
  const { withinMs, signal } = patience ?? findPatience(cluster);
  const endMs = performance.now() + withinMs;
  const left = (): number => endMs - performance.now();
  const failed = new Map<NodeView, string>();
  const read: ReadServer = async (view) => {
    const result =
      failed.get(view) ?? (await readServer(cluster, view, { withinMs: left() * readShare, signal }));
    if (typeof result === 'string') failed.set(view, result);
    return result;
  };
  const hadAll = (id: string): boolean => snapshot.nodes.some((view) => view.id === id && view.behind === 0);
  for (let tries = 1; ; tries += 1) {
    const leftBefore = left();
    let diff = await diffOnce(cluster.kind.rules, snapshot, read);
    // A write in progress can look like a divergence, so one must show twice.
    if (diff.nodes.some(({ state }) => state === 'diverged'))
      diff = await diffOnce(cluster.kind.rules, snapshot, read);
    // A log also grows without writes, as by the pings of Redis. A node that was read just before that looks behind.
    const isInDoubt = diff.nodes.some(({ node, state }) => state === 'behind' && hadAll(node));
    const hasTime = left() > 2 * (leftBefore - left());
    if (!isInDoubt || !hasTime || tries === maxTries) return diff;
  }
}

function diffOnce(rules: ClientRules, snapshot: Snapshot, read: ReadServer): Promise<ClusterDiff> {
  return diffWithLeader(snapshot, {
    leader: rules.leader === null ? undefined : snapshot.health.shards[0]!.writers[0],
    read,
    byNewest: (a, b) =>
      rules.hasCommonLog
        ? (b.point?.offset ?? 0) - (a.point?.offset ?? 0)
        : (a.view.behind ?? Infinity) - (b.view.behind ?? Infinity) || 0,
    compare: (best, one) => compare(rules, snapshot, best, one),
    // A key that a server hides is not among the differences, and would pass for equal.
    listPairs: ({ pairs }, all) =>
      all.some(({ unread }) => unread?.some(({ keys }) => keys !== undefined)) ? [] : pairs,
    describe({ view, point, pairs, tables, scope }, leads) {
      const at = rules.points?.locate(snapshot, point) ?? null;
      const rows = tables.reduce((sum, table) => sum + table.rows.length, 0);
      return {
        about: `${view.id}${leads ? ', the leader' : ''}${at === null ? '' : `${leads ? ',' : ''} at ${formatPosition(at)}`}`,
        at,
        keys: pairs.length,
        ...(tables.length > 0 && { tables: { count: tables.length, rows, publish: null } }),
        ...(scope !== undefined && { scope }),
      };
    },
  });
}

async function readServer(
  cluster: ClusterConnection,
  view: NodeView,
  patience: Patience,
): Promise<ServerRead | string> {
  const use = async (driver: Driver): Promise<ServerRead | string> => {
    const { point: before, leads } = await driver.locate();
    assert(driver.readContents !== undefined, 'a server without revisions shows its contents');
    const contents = await driver.readContents(cluster.attached !== undefined);
    if (contents.point === null && cluster.kind.rules.hasCommonLog) return 'it has no data yet';
    return { ...contents, view, leads, isStill: before?.offset === contents.point?.offset };
  };
  try {
    return await askServer(cluster, view, use, patience);
  } catch (error) {
    if (error instanceof ReplabError && !isInterruption(error)) return explainUnread(error);
    throw error;
  }
}

function isInterruption({ code }: ReplabError): boolean {
  return code === 'interrupted' || code === 'terminated';
}

/** Without the old values of a log, a node that lacks entries may have diverged too. */
function compare(rules: ClientRules, snapshot: Snapshot, best: ServerRead, one: ServerRead): NodeResult {
  const { points, hasCommonLog } = rules;
  const errant = one !== best && 'errant' in one.view ? String(one.view.errant) : null;
  const logs = errant === null ? points?.compare(snapshot, best.point, one.point) : 'forked';
  // A leader does not show a commit that waits for followers, although its log has it.
  const isSameLog = logs === 'same' && best.isStill && one.isStill && (best.view.pending ?? 0) === 0;
  const hasDiverged = hasCommonLog
    ? logs === 'forked' || isSameLog || haveOtherChecksums(best, one)
    : snapshot.divergence.state === 'diverged' && best.view.behind === 0 && one.view.behind === 0;
  const state = hasDiverged ? 'diverged' : 'behind';
  const { tables, doubt, ...found } = compareContents(best, one);
  const keys = found.keys.map(({ key, ...values }): KeyDiff => ({ key, state, ...values, changedAt: null }));
  const isEqual = keys.length + tables.length === 0 && logs !== 'forked';
  const unknown = (reason: string): NodeResult => ({ node: one.view.id, state: 'unknown', reason });
  if (isEqual && doubt !== null) return unknown(doubt);
  if (isEqual && logs === 'unrelated' && one !== best && one.leads && best.leads)
    return unknown(
      `no data differ, but it leads beside ${best.view.id}, and replab cannot compare their logs`,
    );
  // The checksums of the servers cover more than replab reads, such as whether a key of Redis expires.
  if (
    isEqual &&
    one !== best &&
    snapshot.divergence.state === 'diverged' &&
    digestOf(one).value !== digestOf(best).value
  )
    return unknown('its checksum differs, in something that `diff` does not show');
  return {
    node: one.view.id,
    at: points?.locate(snapshot, one.point) ?? null,
    size: one.pairs.length,
    state: isEqual ? 'equal' : state,
    forked: logs === 'forked',
    ...(errant !== null && { errant }),
    keys,
    ...(best.tables.length + one.tables.length + tables.length > 0 && { tables }),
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
