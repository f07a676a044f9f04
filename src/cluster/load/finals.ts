import type { ClusterConnection } from '../client/cluster-connection.ts';
import { readLogRecords, catchUnread } from '../client/log-records.ts';
import type { NodeView, Snapshot } from '../../model/snapshot.ts';
import type { LogRecord, Operation } from '../../verify/history/operation.ts';
import type { Generator, Workload } from '../../verify/workloads/workload.ts';
import { doubtSilentNodes, type FinalPlan, type FinalReading } from '../client/load-rules.ts';
import type { HistoryFile } from './history-file.ts';
import { readSteadyPages } from './steady-pages.ts';
import type { LoadPlan } from '../control/load-plan.ts';
import { waitFor } from '../client/wait-for.ts';

export interface Finals {
  /** A complete repair came before the reads. */
  readonly isRepaired: boolean;
  /** Nodes whose data were final, and were read. */
  readonly nodes: readonly string[];
  readonly operations: readonly Operation[];
  /** The contents of all nodes' logs after the final reads. */
  readonly logs: readonly LogRecord[];
  readonly doubt: FinalPlan['doubt'];
}

export interface FinalsOptions {
  readonly cluster: ClusterConnection;
  readonly prefix: string;
  readonly workload: Workload;
  readonly generator: Generator;
  readonly history: HistoryFile;
  /** The first process number that no client has used. */
  readonly process: number;
  readonly plan: Pick<LoadPlan, 'settleMs' | 'levels' | 'repair'>;
  readonly interrupted: AbortSignal;
}

/** After an interruption, healthy nodes still have this long to catch up. */
const lastWaitMs = 2000;

/**
 * Reads every key at every node, and bypasses all faults. First it waits until no node is behind, at most `settleMs`.
 * Data that may still change are left out, because they are not final.
 */
export async function finalReads(options: FinalsOptions): Promise<Finals> {
  const { cluster } = options;
  const { settleMs, levels, repair } = options.plan;
  const rules = await cluster.kind.rules.importLoadRules?.();
  let interruptedMs: number | undefined;
  const mustEnd = (): boolean =>
    options.interrupted.aborted && performance.now() - (interruptedMs ??= performance.now()) > lastWaitMs;
  const isRepaired = repair === true && (await rules?.repairAtEnd?.(cluster, settleMs, mustEnd)) === true;
  const endMs = performance.now() + settleMs;
  const plan = (seen: Snapshot): FinalPlan => {
    if (!areSettled(seen) && mustEnd() && performance.now() < endMs)
      return { readings: [], doubt: 'the load was interrupted before all nodes had caught up' };
    return (
      rules?.planFinals?.({ ...seen, options: { ...seen.options, ...levels } }, cluster) ??
      planByNode(cluster, seen)
    );
  };
  const settled = await settle(cluster, endMs, mustEnd);
  const { nodes, operations, doubt } = await recordFinalReads(
    options,
    plan(settled),
    async () => plan(await settle(cluster, endMs, mustEnd)).readings,
  );
  const logs = await readLogRecords(cluster);
  options.history.endWith(logs);
  const isBlind = nodes.length === 0 && logs.every(({ log }) => log === null);
  return { nodes, operations, logs, isRepaired, doubt: doubt ?? (isBlind ? noneRead(settled) : null) };
}

/** Without final reads and logs, nothing is known of lost writes. */
function noneRead({ nodes }: Snapshot): string {
  return nodes.some(isSettled)
    ? 'no node showed its data, so replab cannot tell whether writes are lost'
    : 'no node was known to have all writes, so replab cannot tell whether writes are lost';
}

async function settle(cluster: ClusterConnection, endMs: number, mustEnd: () => boolean): Promise<Snapshot> {
  const findMissing = (seen: Snapshot): string | null =>
    areSettled(seen) || mustEnd() ? null : 'a node is behind';
  return (await waitFor(cluster.freshSnapshot, findMissing, endMs - performance.now())).snapshot;
}

/** Nodes that are down or paused do not catch up, so they are not waited for. */
function areSettled({ nodes }: Snapshot): boolean {
  return nodes.filter(({ state }) => state === 'running' || state === 'starting').every(isSettled);
}

function isSettled({ state, replicas }: NodeView): boolean {
  const settled = replicas.map(
    ({ role, behind, troubles }) => role !== null && behind === 0 && troubles?.length === 0,
  );
  return state === 'running' && settled.every(Boolean);
}

/** Each node that is not behind has all keys, so it is read by itself. */
function planByNode(cluster: ClusterConnection, snapshot: Snapshot): FinalPlan {
  // Without a common log, each node may have writes that the others still wait for.
  const doubt = cluster.kind.rules.hasCommonLog ? null : doubtSilentNodes(snapshot);
  if (doubt !== null) return { readings: [], doubt };
  const readings = snapshot.nodes.filter(isSettled).map((view): FinalReading => ({
    nodes: [view.id],
    read: async (prefix) => [
      await cluster.kind.access.readKeys(cluster, snapshot, view, prefix).catch(catchUnread),
    ],
  }));
  return { readings, doubt: null };
}

/**
 * Reads all keys at the nodes of the plan; a node that does not answer is left out. Each key is an operation of its own at each
 * node, and all of them are open while the nodes are read.
 */
async function recordFinalReads(
  { prefix, workload, history, generator, process }: FinalsOptions,
  { readings, doubt }: FinalPlan,
  planAgain: () => Promise<FinalPlan['readings']>,
): Promise<Pick<Finals, 'nodes' | 'operations' | 'doubt'>> {
  const keys = generator.keys();
  const nodes = readings.flatMap((reading) => reading.nodes);
  const open = nodes.map((node, index) =>
    keys.map((key, i) => ({
      key,
      operation: history.begin({
        process: process + index * keys.length + i,
        session: node === null ? 'final' : `final ${node}`,
        f: 'read',
        key,
        value: null,
        final: true,
      }),
    })),
  );
  const pages = await readSteadyPages(readings, `${prefix}/`, planAgain);
  const ended = open.map((own, index) => {
    const page = pages?.[index] ?? null;
    const node = nodes[index]!;
    const all = own.map(({ key, operation }) =>
      page === null
        ? operation.ended('fail', node, null)
        : operation.ended('ok', node, workload.inPage(key, page)),
    );
    return page === null ? [] : all;
  });
  return {
    nodes: nodes.filter((node, index) => node !== null && (pages?.[index] ?? null) !== null) as string[],
    operations: ended.flat(),
    doubt: pages === null ? 'late writes still changed the data, so no value is final' : doubt,
  };
}
