/**
 * The final reads of a load: after its clients have ended, it reads every key at every node, and bypasses all faults.
 * Checkers need these values to find lost writes and divergence.
 *
 * Data that may still change are not final. So it first waits up to `--settle` until each running node is *settled*: healthy
 * and not behind. If n3 still lags then, only n1 and n2 are read, and the checker `convergence` notices that n3 is missing.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Value } from '../../verify/history/value.ts';
import { awaitConvergence, healAll } from './heal.ts';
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
  /** The reads cover all writes that survive. */
  readonly isComplete: boolean;
  /** Whether all nodes had the same data; null if that is not known. With `--heal`, before any repair that was not asked for. */
  readonly converged: boolean | null;
  /** Why the values may not be final or complete. */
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
  readonly plan: Pick<LoadPlan, 'settleMs' | 'levels' | 'repair' | 'heal'>;
  readonly interrupted: AbortSignal;
}

/** After an interruption, healthy nodes still have this long to catch up. */
const lastWaitMs = 2000;

export async function finalReads(options: FinalsOptions): Promise<Finals> {
  const { cluster } = options;
  const { settleMs, levels, repair, heal } = options.plan;
  const rules = await cluster.kind.rules.importLoadRules?.();
  // `mustEnd` turns true `lastWaitMs` after it has first seen an interruption.
  let interruptedMs: number | undefined;
  const mustEnd = (): boolean => {
    if (!options.interrupted.aborted) return false;
    interruptedMs ??= performance.now();
    return performance.now() - interruptedMs > lastWaitMs;
  };
  const repairAll = async (): Promise<boolean> =>
    (await rules?.repairAtEnd?.(cluster, settleMs, mustEnd)) === true;

  const isHealed = heal === true && !options.interrupted.aborted;
  if (isHealed) await healAll(cluster).catch(catchUnread);
  let isRepaired = repair === true && (await repairAll());
  const convergedByItself = isHealed ? await awaitConvergence(cluster, settleMs, mustEnd) : null;
  const didNotConverge = isHealed && convergedByItself !== true;
  // Which of their values survive shows only once the replicas have been compared.
  if (didNotConverge && !isRepaired) isRepaired = await repairAll();

  // The mode may choose which nodes to read, and how. If an interruption has cut the wait short, none is read.
  const endMs = performance.now() + (didNotConverge ? lastWaitMs : settleMs);
  const planReads = (snapshot: Snapshot): FinalPlan => {
    if (!areSettled(snapshot) && mustEnd() && performance.now() < endMs)
      return { readings: [], doubt: 'the load was interrupted before all nodes had caught up' };
    return (
      rules?.planFinals?.({ ...snapshot, options: { ...snapshot.options, ...levels } }, cluster) ??
      planByNode(cluster, snapshot)
    );
  };
  const settled = await settle(cluster, endMs, mustEnd);
  const { nodes, operations, doubt, didAllNodesAnswer } = await recordFinalReads(
    options,
    planReads(settled),
    async () => planReads(await settle(cluster, endMs, mustEnd)).readings,
  );

  // With the logs, a checker can tell for the position of each acknowledged write whether any node still has it.
  const logs = await readLogRecords(cluster);
  options.history.endWith(logs);
  const knowsNothing = nodes.length === 0 && logs.every(({ log }) => log === null);
  return {
    nodes,
    operations,
    logs,
    isRepaired,
    isComplete: operations.length > 0 && (cluster.kind.rules.hasCommonLog || didAllNodesAnswer),
    converged:
      didNotConverge && !mustEnd()
        ? convergedByItself
        : judgeConvergence(operations, nodes.length === settled.nodes.length),
    doubt: doubt ?? (knowsNothing ? explainNoneRead(settled) : null),
  };
}

/** False if two final reads of a key differ. True needs the reads of all nodes. */
function judgeConvergence(reads: readonly Operation[], isEachNodeRead: boolean): boolean | null {
  const firstByKey = new Map<string | null, Value>();
  for (const { key, output } of reads)
    if (!isDeepStrictEqual(firstByKey.getOrInsert(key, output), output)) return false;
  return isEachNodeRead ? true : null;
}

/** Without final reads and logs, nothing is known of lost writes. */
function explainNoneRead({ nodes }: Snapshot): string {
  return nodes.some(isSettled)
    ? 'no node showed its data, so replab cannot tell whether writes are lost'
    : 'no node was known to have all writes, so replab cannot tell whether writes are lost';
}

async function settle(cluster: ClusterConnection, endMs: number, mustEnd: () => boolean): Promise<Snapshot> {
  const findMissing = (snapshot: Snapshot): string | null =>
    areSettled(snapshot) || mustEnd() ? null : 'a node is behind';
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
): Promise<Pick<Finals, 'nodes' | 'operations' | 'doubt'> & { readonly didAllNodesAnswer: boolean }> {
  const keys = generator.keys();
  const nodes = readings.flatMap((reading) => reading.nodes);
  const begunByNode = nodes.map((node, index) =>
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

  const operations: Operation[] = [];
  const readNodes: string[] = [];
  for (const [index, node] of nodes.entries()) {
    const page = pages?.[index] ?? null;
    for (const { key, operation } of begunByNode[index]!) {
      if (page === null) operation.ended('fail', node, null);
      else operations.push(operation.ended('ok', node, workload.inPage(key, page)));
    }
    if (page !== null && node !== null) readNodes.push(node);
  }
  return {
    nodes: readNodes,
    operations,
    didAllNodesAnswer: pages?.every((page) => page !== null) === true,
    doubt: pages === null ? 'late writes still changed the data, so no value is final' : doubt,
  };
}
