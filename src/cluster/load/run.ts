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
import { type ReplabError, toReplabError } from '../control/errors/errors.ts';
import { loadLimits, type LoadPlan } from '../control/load-plan.ts';
import { paths } from '../state/state-dir.ts';
import type { Header, History, Operation } from '../../verify/history/operation.ts';
import type { Generator, Planned } from '../../verify/workloads/workload.ts';
import type { Actor } from './actor.ts';
import { findAnomalies } from './anomalies.ts';
import { driveWorkload, type DrivenWorkload } from './driven.ts';
import { HistoryFile } from './history-file.ts';
import { type LiveCluster, openLiveCluster } from './live-cluster.ts';
import { countClusterLosses } from './losses.ts';
import { type Pace, createPace } from './pace.ts';
import {
  type LoadReport,
  type Recorded,
  type SessionCosts,
  casMismatch,
  wasServed,
  costsOf,
  reportOf,
} from './report.ts';
import { happenedSince, setupOf } from './setup.ts';
import type { WriteWatch } from '../client/load-rules.ts';
import { finalRepair, recordVisibility } from '../../verify/history/replica-facts.ts';

export interface LoadRunOptions {
  readonly id: string;
  /** The time when the load was announced, on the clock of the cluster's events. */
  readonly startTMs: number;
  /** Ends the load early, but waits for the operations in progress. */
  readonly signal: AbortSignal;
  /** Also shortens the wait before the final reads. */
  readonly interrupted: AbortSignal;
  /** Replaces the generator of a workload of messages. */
  readonly generator?: Generator | undefined;
  /** Called with every operation that is over. */
  onDone(recorded: Recorded, atMs: number): void;
  /** The clients wait for this, and their time limit counts from its end. After a `false`, they do not begin. */
  beforeClients?(load: RunningLoad): Promise<boolean>;
  /** The final reads wait for this. */
  afterClients?(load: RunningLoad): Promise<void>;
  /** Gets the whole history at the end. */
  onHistory?(history: History): void;
}

/** A load, for a caller that acts during it. */
export interface RunningLoad {
  /** The clock of the history. */
  nowMs(this: void): number;
  /** Lets a client make one extra operation, outside the load's schedule. It is in the history, not in the report. */
  runOnce(this: void, client: number, planned?: Planned): Promise<Recorded>;
  /** Waits until the nodes of a user's program agree. False if they do not; the final reads then skip their wait. */
  awaitAgreement(this: void): Promise<boolean>;
}

/** Runs a load to its end. Errors of operations are part of the result; only a full disk makes it throw. */
export async function runLoad(
  cluster: ClusterConnection,
  plan: LoadPlan,
  options: LoadRunOptions,
): Promise<LoadReport> {
  const { id, startTMs, interrupted } = options;
  const loadRules = await cluster.kind.rules.importLoadRules?.();
  const atStart = await cluster.freshSnapshot();
  const workload = await driveWorkload(cluster, atStart, plan, id, options.generator);
  const header = createHeader(cluster, atStart, plan, workload);

  // The times in the history count from `beganMs`, which places them in the cluster's recording.
  const recordingMs = openRecordingClock(cluster.dir);
  const beganMs = recordingMs();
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
    const pace = createPace(plan, nowMs, ended, loadLimits.operations);
    const dependencies: LoadDependencies = { plan, workload, history, live, pace, nowMs, watch };
    const { sessions, tookMs, later } = await runClients(dependencies, options, recorded, (result) => {
      recorded.push(result);
      if (history.bytes >= findHistoryLimit(plan)) full.abort();
      options.onDone(result, nowMs());
    });

    const done = [...recorded, ...later].map(({ operation }) => operation);
    // The final reads need process numbers that no client has used. Each unknown outcome raises a client's number by
    // `clients * pipeline`, so this one is unused even if all operations have ended so.
    const process = (done.length + 1) * plan.clients * plan.pipeline;
    const finals = await workload.readFinals({ history, process, interrupted, done });
    const happened = await listHappened(cluster, atStart, dependencies, finals.isRepaired);
    history.endWithHappened(happened);
    history.flush();
    const outcomes = await loadRules?.findWriteOutcomes?.(cluster, id);
    const atEnd = cluster.kind.rules.leader === null ? await cluster.freshSnapshot() : null;

    const operations = renumber([...done, ...finals.operations]);
    const wholeHistory = { header, operations, keyed: false, logs: finals.logs, happened };
    options.onHistory?.(wholeHistory);
    const found = findAnomalies(wholeHistory, outcomes);
    return reportOf({
      id,
      plan,
      engine: atStart.engine,
      mode: atStart.mode,
      startTMs,
      tookMs,
      notBegun: pace.notBegun(),
      limit: nameLimit(plan, recorded.length, full.signal.aborted),
      nodes: [...new Set([...atStart.nodes.map((node) => node.id), ...finals.logs.map(({ node }) => node)])],
      recorded,
      found,
      lostInCluster: atEnd && countClusterLosses(atStart, atEnd),
      sessions,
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
  if (done === ops) return null;
  if (done === loadLimits.operations) return 'operations';
  return isFull ? 'history' : null;
}

/** What checkers must know besides the operations: events such as a failover, replication delays, and a final repair. */
async function listHappened(
  cluster: ClusterConnection,
  atStart: Snapshot,
  { watch, plan }: LoadDependencies,
  isRepaired: boolean,
) {
  const visibility = (await watch?.end()) ?? [];
  return [
    ...(await happenedSince(cluster, atStart.events, plan)),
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

interface LoadDependencies {
  readonly plan: LoadPlan;
  readonly workload: DrivenWorkload;
  readonly history: HistoryFile;
  readonly live: LiveCluster;
  readonly pace: Pace;
  readonly watch: WriteWatch | null;
  readonly nowMs: () => number;
}

/**
 * Numbers the operations again in order of invocation. Checkers allow no gaps in the ids, and the final reads at nodes
 * that did not answer have been left out.
 */
function renumber(operations: readonly Operation[]): readonly Operation[] {
  return operations.toSorted((a, b) => a.start - b.start).map((operation, id) => ({ ...operation, id }));
}

interface ClientsRun {
  /** The costs of all sessions together. */
  readonly sessions: SessionCosts;
  readonly tookMs: number;
  /** The operations of `runOnce`. */
  readonly later: readonly Recorded[];
}

async function runClients(
  dependencies: LoadDependencies,
  options: LoadRunOptions,
  timed: readonly Recorded[],
  onDone: (recorded: Recorded) => void,
): Promise<ClientsRun> {
  const { plan, live, watch, workload, nowMs } = dependencies;
  const { clients, pipeline, seed, asPrefix } = plan;
  const actors = Array.from({ length: clients }, (_, client) =>
    workload.createActor(live.connectionOf(client), {
      as: `${asPrefix}${client + 1}`,
      plan,
      client,
      seed: seed + client,
      stopped: options.signal,
      watch,
    }),
  );
  const slots = Array.from({ length: clients * pipeline }, (_, slot): Slot => {
    const client = slot % clients;
    return { slot, client, session: `${asPrefix}${client + 1}`, actor: actors[client]!, process: slot };
  });
  const later: Recorded[] = [];
  const runOnce = async (client: number, planned?: Planned): Promise<Recorded> => {
    const recorded = await runOperation(dependencies, slots[client]!, nowMs(), planned);
    later.push(recorded);
    return recorded;
  };
  const load: RunningLoad = {
    nowMs,
    runOnce,
    awaitAgreement: () =>
      workload.awaitAgreement({
        interrupted: options.interrupted,
        done: [...timed, ...later].map(({ operation }) => operation),
      }),
  };
  try {
    const begins = (await options.beforeClients?.(load)) ?? true;
    const startMs = options.beforeClients === undefined ? 0 : dependencies.pace.startNow();
    if (begins) await Promise.all(slots.map((slot) => runSlot(dependencies, slot, onDone)));
    const tookMs = nowMs() - startMs;
    await options.afterClients?.(load);
    return { sessions: costsOf(actors.map(({ counts }) => counts)), tookMs, later };
  } finally {
    for (const actor of actors) actor.close();
  }
}

/** A sequence of operations of one client. A client with a pipeline has several. */
interface Slot {
  readonly slot: number;
  readonly client: number;
  readonly session: string;
  readonly actor: Actor;
  /** After an unknown outcome the slot goes on as a new process, as in Jepsen. */
  process: number;
}

async function runSlot(
  dependencies: LoadDependencies,
  slot: Slot,
  onDone: (recorded: Recorded) => void,
): Promise<void> {
  for (;;) {
    const dueMs = await dependencies.pace.next(slot.slot);
    if (dueMs === null) return;
    const recorded = await runOperation(dependencies, slot, dueMs);
    onDone(recorded);
    if (!wasServed(recorded)) await dependencies.pace.rest();
  }
}

async function runOperation(
  { plan, history, workload, live, nowMs }: LoadDependencies,
  slot: Slot,
  dueMs: number,
  { f, key, value, call }: Planned = workload.generator.next(slot.client),
): Promise<Recorded> {
  const { session, actor, process } = slot;
  const isRead = f === 'read';
  const begun = history.begin({ process, session, f, key, value });
  const toRecorded = (operation: Operation, code: string | null, role: Recorded['role']): Recorded => {
    return { operation, dueMs, tookMs: nowMs() - dueMs, isRead, code, role };
  };
  try {
    const { node, role, answer, at, floor, isMismatch } = await actor.call(call);
    if (isMismatch) return toRecorded(begun.ended('fail', node, value), casMismatch, null);
    const output = isRead ? workload.shown(answer) : (answer ?? value);
    // Null if the mode has no roles. Otherwise the role in the response is newer than that of the snapshot.
    const seenRole = live.roleOf(node, key ?? '');
    return toRecorded(
      begun.ended('ok', node, output, at, floor),
      null,
      seenRole === null ? null : (role ?? seenRole),
    );
  } catch (thrown) {
    const error = clusterErrorOf(thrown);
    const node = typeof error.facts.node === 'string' ? error.facts.node : null;
    if (!error.definite) slot.process += plan.clients * plan.pipeline;
    const failed = toRecorded(begun.ended(error.definite ? 'fail' : 'info', node, value), error.code, null);
    return call.kind === 'message' ? { ...failed, error } : failed;
  }
}

/** Throws errors that the cluster did not cause, because they are not results of the load. */
function clusterErrorOf(thrown: unknown): ReplabError {
  const error = toReplabError(thrown);
  if (error.code === 'internal' || error.code === 'disk-full' || error.code === 'state-unwritable')
    throw thrown;
  return error;
}
