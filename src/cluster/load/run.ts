import type { Snapshot } from '../../model/snapshot.ts';
import { openAxisClock } from '../client/axis-clock.ts';
import type { ClusterConnection } from '../client/cluster-connection.ts';
import { keyRulesOf } from '../client/mode-rules.ts';
import { type ReplabError, toReplabError } from '../control/errors/errors.ts';
import { loadLimits, type LoadPlan } from '../control/load-plan.ts';
import { paths } from '../control/state-dir.ts';
import type { SubjectKind } from '../../verify/checkers/subject.ts';
import type { Header, Operation } from '../../verify/history/operation.ts';
import { assert } from '../../lib/assert.ts';
import { createRng } from '../../lib/rng.ts';
import type { Generator, Workload } from '../../verify/workloads/workload.ts';
import { type WorkloadName, workloads } from '../../verify/workloads/workloads.ts';
import { type Actor, createActor } from './actor.ts';
import { findAnomalies } from './anomalies.ts';
import { claimsOf } from './claims.ts';
import { finalReads } from './finals.ts';
import { HistoryFile } from './history-file.ts';
import { type LiveCluster, openLiveCluster } from './live-cluster.ts';
import { type Pace, createPace } from './pace.ts';
import { type LoadReport, type Recorded, type SessionCosts, costsOf, reportOf } from './report.ts';
import { happenedSince, setupOf } from './setup.ts';
import type { WriteWatch } from '../client/load-rules.ts';
import { finalRepair, recordVisibility } from '../../verify/history/replica-facts.ts';
import { ownKeyPrefix } from '../servers/attached/attachment.ts';

export interface LoadRunOptions {
  readonly id: string;
  /** The time when the load was announced, on the clock of the cluster's events. */
  readonly startTMs: number;
  /** Ends the load early, but waits for the operations in progress. */
  readonly signal: AbortSignal;
  /** Also shortens the wait before the final reads. */
  readonly interrupted: AbortSignal;
  /** Called with every operation that is over. */
  onDone(recorded: Recorded, atMs: number): void;
}

/** Runs a load to its end. Errors of operations are part of the result; only a full disk makes it throw. */
export async function runLoad(
  cluster: ClusterConnection,
  plan: LoadPlan,
  options: LoadRunOptions,
): Promise<LoadReport> {
  const workload: Workload = workloads[plan.workload as WorkloadName];
  assert(workload !== undefined, 'a plan names a workload there is', { workload: plan.workload });
  const { id, startTMs, interrupted } = options;
  const prefix = choosePrefix(cluster, id);
  const generator = workload.create({ ...plan, prefix, rng: createRng(plan.seed) });
  const loadRules = await cluster.kind.rules.importLoadRules?.();
  const opening = await cluster.freshSnapshot();
  const model = modelIn(cluster, workload);
  const header = createHeader(cluster, opening, plan, workload);
  const axisMs = openAxisClock(cluster.dir);
  const beganMs = axisMs();
  const nowMs = (): number => axisMs() - beganMs;
  const path = paths.history(cluster.dir, id);
  const history = new HistoryFile(path, { ...header, beganMs, load: { id, ...plan } }, nowMs);
  const live = await openLiveCluster(cluster);
  const watch = loadRules?.watchWrites?.(live.connectionOf(0).recentSnapshot) ?? null;
  try {
    const recorded: Recorded[] = [];
    const full = new AbortController();
    const ended = AbortSignal.any([options.signal, live.gone, full.signal]);
    const pace = createPace(plan, nowMs, ended, loadLimits.operations);
    const dependencies: LoadDependencies = { plan, workload, generator, history, live, pace, nowMs, watch };
    const sessions = await runClients(dependencies, options.signal, (one) => {
      recorded.push(one);
      if (history.bytes >= findHistoryLimit(plan)) full.abort();
      options.onDone(one, nowMs());
    });
    const tookMs = nowMs();
    const process = (recorded.length + 1) * plan.clients * plan.pipeline;
    const finals = await finalReads({ ...dependencies, cluster, prefix, process, interrupted });
    const happened = await listHappened(cluster, opening, dependencies, finals.isRepaired);
    history.endWithHappened(happened);
    const operations = renumber([...recorded.map(({ operation }) => operation), ...finals.operations]);
    const found = findAnomalies(
      { header, operations, keyed: false, logs: finals.logs, happened },
      workload,
      model,
    );
    return reportOf({
      id,
      plan,
      engine: opening.engine,
      mode: opening.mode,
      startTMs,
      tookMs,
      notBegun: pace.notBegun(),
      limit: nameLimit(plan, recorded.length, full.signal.aborted),
      nodes: [...new Set([...opening.nodes.map((node) => node.id), ...finals.logs.map(({ node }) => node)])],
      recorded,
      found,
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

async function listHappened(
  cluster: ClusterConnection,
  opening: Snapshot,
  { watch, plan }: LoadDependencies,
  isRepaired: boolean,
) {
  const visibility = (await watch?.end()) ?? [];
  return [
    ...(await happenedSince(cluster, opening.events, plan)),
    ...visibility.map(recordVisibility),
    ...(isRepaired ? [finalRepair] : []),
  ];
}

function createHeader(
  cluster: ClusterConnection,
  opening: Snapshot,
  plan: LoadPlan,
  workload: Workload,
): Header {
  const model = modelIn(cluster, workload);
  return {
    life: cluster.life(),
    nodes: opening.nodes.map(({ id }) => id),
    initial: null,
    model,
    claims: claimsOf(workload, model),
    setup: setupOf(opening, cluster.spec.shards, plan),
    ...(keyRulesOf(cluster).dropsWrites ? { dropsWrites: true } : {}),
    appended: true,
  };
}

/** The type of the workload's keys in this cluster. */
function modelIn(cluster: ClusterConnection, { model }: Workload): SubjectKind {
  return model === 'register' && keyRulesOf(cluster).hasSiblings ? 'multi-value-register' : model;
}

interface LoadDependencies {
  readonly plan: LoadPlan;
  readonly workload: Workload;
  readonly generator: Generator;
  readonly history: HistoryFile;
  readonly live: LiveCluster;
  readonly pace: Pace;
  readonly watch: WriteWatch | null;
  readonly nowMs: () => number;
}

/**
 * Numbers the operations again in order of invocation, because checkers allow no gaps. The final reads of nodes that
 * did not answer are missing.
 */
function renumber(operations: readonly Operation[]): readonly Operation[] {
  return operations.toSorted((a, b) => a.start - b.start).map((operation, id) => ({ ...operation, id }));
}

/** Runs all clients. Returns the costs of their sessions together. */
async function runClients(
  dependencies: LoadDependencies,
  stopped: AbortSignal,
  onDone: (recorded: Recorded) => void,
): Promise<SessionCosts> {
  const { plan, live, watch } = dependencies;
  const { clients, pipeline, seed, asPrefix } = plan;
  const slots = clients * pipeline;
  const actors = Array.from({ length: clients }, (_, client) =>
    createActor(live.connectionOf(client), {
      as: `${asPrefix}${client + 1}`,
      plan,
      client,
      seed: seed + client,
      stopped,
      watch,
    }),
  );
  try {
    await Promise.all(
      Array.from({ length: slots }, (_, slot) => {
        const client = slot % clients;
        const slotClient = {
          slot,
          slots,
          client,
          session: `${asPrefix}${client + 1}`,
          actor: actors[client]!,
        };
        return runSlot(dependencies, slotClient, onDone);
      }),
    );
    return costsOf(actors.map(({ counts }) => counts));
  } finally {
    for (const actor of actors) actor.close();
  }
}

interface SlotClient {
  readonly slot: number;
  readonly slots: number;
  readonly client: number;
  readonly session: string;
  readonly actor: Actor;
}

/**
 * Runs the operations of a slot one after another. After an unknown outcome the slot goes on as a new process, as in
 * Jepsen.
 */
async function runSlot(
  dependencies: LoadDependencies,
  slotClient: SlotClient,
  onDone: (recorded: Recorded) => void,
): Promise<void> {
  const { slot, slots } = slotClient;
  for (let process = slot; ;) {
    const dueMs = await dependencies.pace.next(slot);
    if (dueMs === null) return;
    const recorded = await runOperation(dependencies, slotClient, process, dueMs);
    if (recorded.operation.outcome === 'info') process += slots;
    onDone(recorded);
    if (recorded.code !== null) await dependencies.pace.rest();
  }
}

async function runOperation(
  { generator, history, workload, live, nowMs }: LoadDependencies,
  { client, session, actor }: SlotClient,
  process: number,
  dueMs: number,
): Promise<Recorded> {
  const { f, key, value, call } = generator.next(client);
  const isRead = f === 'read';
  const begun = history.begin({ process, session, f, key, value });
  const over = (operation: Operation, code: string | null, role: Recorded['role']): Recorded => {
    return { operation, dueMs, tookMs: nowMs() - dueMs, isRead, code, role };
  };
  try {
    const { node, role, answer, at } = await actor.call(call);
    const output = isRead ? workload.shown(answer) : (answer ?? value);
    const seenRole = live.roleOf(node, key);
    return over(begun.ended('ok', node, output, at), null, seenRole === null ? null : (role ?? seenRole));
  } catch (thrown) {
    const { code, facts, definite } = clusterErrorOf(thrown);
    const node = typeof facts.node === 'string' ? facts.node : null;
    return over(begun.ended(definite ? 'fail' : 'info', node, value), code, null);
  }
}

/** Throws errors that the cluster did not cause, because they are not results of the load. */
function clusterErrorOf(thrown: unknown): ReplabError {
  const error = toReplabError(thrown);
  if (error.code === 'internal' || error.code === 'disk-full' || error.code === 'state-unwritable')
    throw thrown;
  return error;
}

/** An attached cluster still has the keys of earlier attachments, whose loads had the same ids. */
function choosePrefix(cluster: ClusterConnection, id: string): string {
  return cluster.attached === undefined ? id : `${ownKeyPrefix}${cluster.life()}/${id}`;
}
