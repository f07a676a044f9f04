import { statSync } from 'node:fs';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { unmetIfOutdated } from '../../../cluster/client/condition.ts';
import { explainUnread } from '../../../cluster/client/exchange-errors.ts';
import { historyValue } from '../../../cluster/client/manual-history.ts';
import { awaitBranch } from '../servers/log-points.ts';
import { withLeaders } from '../client/view.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { manualHistory, paths, historiesOf } from '../../../cluster/state/state-dir.ts';
import { explainUnseenClients } from '../../../cluster/state/unseen-clients.ts';
import { describeFilter } from '../../../cluster/servers/setting-table.ts';
import type { LostChange, LostReport } from '../../../model/lost-report.ts';
import { listProbeErrors } from '../../../model/snapshot.ts';
import type { Lineage } from '../../../replication/single-leader/servers/lineage.ts';
import {
  judgeWriteByPoint,
  type WriteOutcome,
} from '../../../replication/single-leader/servers/write-outcome.ts';
import type { LogPoint } from '../../../replication/log/log-point.ts';
import { workloads, type WorkloadName } from '../../../verify/workloads/workloads.ts';
import { describeDamagedHistory, readHistoryLines, type RecordedLine, readWrite } from './recorded-writes.ts';
import { askServer } from '../../../cluster/client/servers/drivers.ts';

/** A write that was not refused. `start` and `end` count lines; `end` is Infinity without an acknowledgement. */
interface Attempted {
  line: RecordedLine;
  readonly start: number;
  end: number;
  /** A position that the log had reached before the write began. */
  readonly floor: string | undefined;
}

interface Leader {
  readonly id: string;
  readonly lineage: Lineage;
  readonly end: LogPoint;
  readonly keys: ReadonlyMap<string, string>;
}

/**
 * The logs of a real engine show no acknowledgements, so this judges the histories of replab's clients. The recorded
 * position of a write may be later than the write. So a log without this position does not yet prove a loss.
 */
export async function findServerLosses(cluster: ClusterConnection): Promise<LostReport> {
  const snapshot = withLeaders(await cluster.freshSnapshot(), 'log that shows lost writes');
  const none = { count: 0, perhaps: 0, writes: [], unlisted: [] };
  const outdated = unmetIfOutdated(snapshot);
  if (outdated !== null) return { ...none, complete: false, unknown: [outdated.text] };
  const view = snapshot.nodes.find(({ id }) => id === snapshot.leaders.find(({ newest }) => newest)?.id);
  let leader: Leader | null = null;
  let cause = '';
  try {
    const end = view && (await askServer(cluster, view, (driver) => driver.locate())).point;
    if (view && end) {
      const lineage = await awaitBranch(cluster, snapshot, end);
      leader = {
        id: view.id,
        lineage,
        end,
        keys: await cluster.kind.access.readKeys(cluster, snapshot, view, ''),
      };
    }
  } catch (error) {
    if (!(error instanceof ReplabError)) throw error;
    cause = `: ${explainUnread(error)}`;
  }
  const why =
    view === undefined
      ? ['no leader answers', ...listProbeErrors(snapshot.nodes)].join('; ')
      : `replab cannot read the keys of ${view.id}, the leader${cause}`;
  if (leader === null) return { ...none, complete: false, unknown: [why] };
  if (snapshot.lost.acknowledged === 0 && snapshot.lost.complete)
    return { ...none, complete: true, unknown: [] };
  const judged = [];
  for (const history of historiesOf(cluster.dir)) judged.push(await judgeHistory(cluster, history, leader));
  const writes = judged.flatMap((one) => one.writes);
  const count = writes.filter(({ state }) => state === 'missing').length;
  const perhaps = writes.length - count;
  const unseen = explainUnseenWrites(cluster);
  const unknown = unseen === null ? [] : [`${unseen}, and replab does not see their writes`];
  const filter = describeFilter(cluster.kind.engine.filters, cluster.spec.config);
  if (filter !== null) unknown.push(filter);
  unknown.push(...judged.flatMap(({ damage }) => damage));
  const complete = perhaps === 0 && unknown.length === 0;
  return { count, perhaps, complete, writes, unlisted: [], unknown, onlyRecorded: true };
}

function explainUnseenWrites({ attached, dir }: ClusterConnection): string | null {
  return attached === undefined ? explainUnseenClients(dir) : 'an attached cluster has other clients';
}

async function judgeHistory(cluster: ClusterConnection, history: string, leader: Leader) {
  const file = paths.history(cluster.dir, history);
  const { attempts, workload, isDamaged } = await readAttempts(file, cluster.incarnation());
  // The times of the manual history count from the creation of its file.
  const beganMs = history === manualHistory ? statSync(file).birthtimeMs : null;
  const byKey = Map.groupBy(attempts, ({ line }) => line.key ?? null);
  const values = new Map<string, unknown>();
  const valueOf = (key: string): unknown => {
    if (workload === undefined) return historyValue(leader.keys.get(key) ?? null);
    return values.getOrInsertComputed(key, () =>
      workloads[workload as WorkloadName].inPage(key, leader.keys),
    );
  };
  const acknowledged = attempts.filter(({ end }) => end < Infinity);
  const writes = acknowledged.flatMap((write): LostChange[] => {
    const { key, value, operation, client } = readWrite(history, write.line);
    let outcome = judgeWriteByPoint(leader.lineage, leader.end, write.line, [write.floor]);
    if (outcome === 'unknown' && key !== null)
      outcome = judgeByValue(write, valueOf(key), [...byKey.get(key)!, ...(byKey.get(null) ?? [])]);
    if (outcome === 'kept') return [];
    const state = outcome === 'lost' ? 'missing' : 'undecided';
    const { time: sinceNs, at = '' } = write.line;
    const time =
      beganMs === null || sinceNs === undefined ? null : new Date(beganMs + sinceNs / 1e6).toISOString();
    const unread = { was: null, wasKnown: false, entry: null, time, since: null };
    const own = { shard: 0, at, key, value, operation, client };
    return [{ ...own, ...unread, acknowledged: true, state, nodes: [leader.id] }];
  });
  return { writes, damage: isDamaged ? [describeDamagedHistory(history)] : [] };
}

async function readAttempts(file: string, incarnation: string) {
  const open = new Map<number | undefined, Attempted>();
  const attempts = new Set<Attempted>();
  let [number, floor, workload]: [number, string | undefined, string | undefined] = [0, undefined, undefined];
  let isDamaged = false;
  for await (const line of readHistoryLines(file, incarnation, () => true)) {
    number += 1;
    isDamaged ||= line.isDamaged === true;
    workload ??= line.load?.workload;
    if (line.f === 'read' || typeof line.process !== 'number') continue;
    const write = open.get(line.process);
    if (line.type === 'invoke') {
      const begun = { line, start: number, end: Infinity, floor };
      open.set(line.process, begun);
      attempts.add(begun);
    } else if (write !== undefined && line.type === 'fail') attempts.delete(write);
    else if (write !== undefined && line.type === 'ok') {
      [write.line, write.end] = [line, number];
      floor = line.at;
    }
  }
  return { attempts: [...attempts], workload, isDamaged };
}

/** `others`: all writes that may have changed the key. */
function judgeByValue(write: Attempted, now: unknown, others: readonly Attempted[]): WriteOutcome {
  const { f, value } = write.line;
  if ((f === 'add' || f === 'append') && Array.isArray(now)) return now.includes(value) ? 'kept' : 'lost';
  const left = findValueLeft(write);
  if (left === undefined) return now === null && others.length === 1 ? 'lost' : 'unknown';
  if (left === now) return 'kept';
  const mayExplain = (other: Attempted): boolean => [undefined, now].includes(findValueLeft(other));
  const explaining = others.filter((other) => other !== write && mayExplain(other));
  // A value that no history explains comes from another client, which may have replaced this write.
  if (now !== null && explaining.length === 0) return 'unknown';
  return explaining.some((other) => other.end > write.start) ? 'unknown' : 'lost';
}

/** The value of the key after the write; undefined if it depends on the value before. */
function findValueLeft({ line: { f, value = null } }: Attempted): unknown {
  if (f === 'cas' && Array.isArray(value)) return value[1];
  return f === 'write' || f === 'delete' ? value : undefined;
}
