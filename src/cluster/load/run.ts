/**
 * Runs a load: many concurrent clients that send the operations of a workload, as `replab load register --clients 4 --for 5s`
 * does.
 *
 * 1. The clients run until the time is up, and each operation goes to a history file.
 * 2. The final reads fetch every key from the nodes.
 * 3. Checkers count the anomalies in the history, such as stale reads and lost writes.
 * 4. The report joins these counts with the throughput and the latencies.
 */
import type { Snapshot } from '../../model/snapshot.ts';
import { openRecordingClock } from '../client/recording-clock.ts';
import type { ClusterConnection } from '../client/cluster-connection.ts';
import { keyRulesOf } from '../client/mode-rules.ts';
import { requestEvents } from '../control/client.ts';
import type { ClusterEvent } from '../../model/event.ts';
import { loadLimits, type LoadPlan } from '../control/load-plan.ts';
import { paths } from '../state/state-dir.ts';
import type { Header, History, Operation } from '../../verify/history/operation.ts';
import type { Generator } from '../../verify/workloads/workload.ts';
import { findAnomalies } from './anomalies.ts';
import { type ClientOptions, type LoadDependencies, runClients } from './clients.ts';
import { driveWorkload, type DrivenWorkload } from './driven.ts';
import { measureFaults } from './fault-figures.ts';
import { HistoryFile } from './history-file.ts';
import { openLiveCluster } from './live-cluster.ts';
import { countClusterLosses } from './losses.ts';
import { type LoadReport, type Recorded, reportOf } from './report.ts';
import { pickHappenings, setupOf } from './setup.ts';
import { finalRepair, recordVisibility } from '../../verify/history/replica-facts.ts';

export interface LoadRunOptions extends ClientOptions {
  readonly id: string;
  /** The time when the load was announced, on the clock of the cluster's events. */
  readonly startTMs: number;
  /** Replaces the generator of a workload of messages. */
  readonly generator?: Generator | undefined;
  /** Called with every operation that is over. */
  onDone(recorded: Recorded, atMs: number): void;
  /** Gets the whole history at the end. */
  onHistory?(history: History): void;
}

/** Runs a load to its end. Errors of operations are part of the result; only a full disk makes it throw. */
export async function runLoad(
  cluster: ClusterConnection,
  plan: LoadPlan,
  options: LoadRunOptions,
): Promise<LoadReport> {
  const { id, startTMs, interrupted } = options;
  const announcedMs = performance.now();
  const loadRules = await cluster.kind.rules.importLoadRules?.();
  const atStart = await cluster.freshSnapshot();
  const workload = await driveWorkload(cluster, atStart, plan, id, options.generator);
  const header = createHeader(cluster, atStart, plan, workload);

  // The times in the history count from `beganMs`, which places them in the cluster's recording. Events have `beganTMs`.
  const recordingMs = openRecordingClock(cluster.dir);
  const beganMs = recordingMs();
  const beganTMs = startTMs + performance.now() - announcedMs;
  const nowMs = (): number => recordingMs() - beganMs;
  const path = paths.history(cluster.dir, id);
  const history = new HistoryFile(path, { ...header, beganMs, load: { id, ...plan } }, nowMs);
  const live = await openLiveCluster(cluster, workload.choosesNodes);
  const watch = loadRules?.watchWrites?.(live.connectionOf(0)) ?? null;
  try {
    // A history that reaches its size limit ends the clients, as `load stop` does. The final reads come on top.
    const recorded: Recorded[] = [];
    const full = new AbortController();
    const ended = AbortSignal.any([options.signal, live.gone, full.signal]);
    const dependencies: LoadDependencies = { plan, workload, history, live, ended, nowMs, watch };
    const clients = await runClients(dependencies, options, recorded, (result) => {
      recorded.push(result);
      if (history.bytes >= findHistoryLimit(plan)) full.abort();
      options.onDone(result, nowMs());
    });

    const done = [...recorded, ...clients.later].map(({ operation }) => operation);
    // The final reads need process numbers that no client has used. Each unknown outcome raises a client's number by
    // `clients * pipeline`, so this one is unused even if all operations have ended so.
    const process = (done.length + 1) * plan.clients * plan.pipeline;
    const finals = await workload.readFinals({ history, process, interrupted, done });
    const events = await requestEvents(cluster, atStart.events);
    const happened = await listHappened(cluster, events, dependencies, finals.isRepaired);
    history.endWithHappened(happened);
    history.flush();
    const outcomes = await loadRules?.findWriteOutcomes?.(cluster, id);
    const atEnd = cluster.kind.rules.leader === null ? await cluster.freshSnapshot() : null;

    const operations = renumber([...done, ...finals.operations]);
    const wholeHistory = { header, operations, keyed: false, logs: finals.logs, happened };
    options.onHistory?.(wholeHistory);
    const found = findAnomalies(wholeHistory, { outcomes, finals, findLosses: workload.findLosses });
    const timed = events.map((event) => ({ ...event, tMs: event.tMs - beganTMs }));
    return reportOf({
      id,
      plan,
      engine: atStart.engine,
      mode: atStart.mode,
      startTMs,
      ...clients,
      limit: nameLimit(plan, recorded.length, full.signal.aborted),
      nodes: [...new Set([...atStart.nodes.map((node) => node.id), ...finals.logs.map(({ node }) => node)])],
      recorded,
      found,
      lostInCluster: atEnd && countClusterLosses(atStart, atEnd),
      faultFigures: measureFaults({ ...clients, ...found, plan, recorded, events: timed }),
      converged: finals.converged,
      finals: finals.nodes,
      doubt: finals.doubt,
      history: history.path,
    });
  } finally {
    await watch?.end();
    live.close();
    history.close();
  }
}

function findHistoryLimit({ historyBytes, forMs, ops }: LoadPlan): number {
  return historyBytes ?? loadLimits[forMs === null && ops === null ? 'endlessHistoryBytes' : 'historyBytes'];
}

function nameLimit({ ops }: LoadPlan, done: number, isFull: boolean): LoadReport['limit'] {
  if (ops !== null && done >= ops) return null;
  if (done >= loadLimits.operations) return 'operations';
  return isFull ? 'history' : null;
}

/** What checkers must know besides the operations: events such as a failover, replication delays, and a final repair. */
async function listHappened(
  cluster: ClusterConnection,
  events: readonly ClusterEvent[],
  { watch, plan }: LoadDependencies,
  isRepaired: boolean,
) {
  const visibility = (await watch?.end()) ?? [];
  return [
    ...(await pickHappenings(cluster, events, plan)),
    ...visibility.map(recordVisibility),
    ...(isRepaired ? [finalRepair] : []),
  ];
}

function createHeader(
  cluster: ClusterConnection,
  atStart: Snapshot,
  plan: LoadPlan,
  { model, claims }: DrivenWorkload,
): Header {
  return {
    life: cluster.incarnation(),
    nodes: atStart.nodes.map(({ id }) => id),
    initial: null,
    ...(model !== null && { model }),
    claims,
    setup: setupOf(atStart, cluster.spec.shards, plan),
    ...(keyRulesOf(cluster).dropsWrites ? { dropsWrites: true } : {}),
    appended: true,
  };
}

/**
 * Numbers the operations again in order of invocation. Checkers allow no gaps in the ids, and the final reads at nodes
 * that did not answer have been left out.
 */
function renumber(operations: readonly Operation[]): readonly Operation[] {
  return operations.toSorted((a, b) => a.start - b.start).map((operation, id) => ({ ...operation, id }));
}
