/** Runs the clients of a load: each takes operations from the workload when they are due, and records their outcomes. */
import type { Operation } from '../../verify/history/operation.ts';
import type { Planned } from '../../verify/workloads/workload.ts';
import type { WriteWatch } from '../client/load-rules.ts';
import { type ReplabError, toReplabError } from '../control/errors/errors.ts';
import type { LoadPlan } from '../control/load-plan.ts';
import type { Actor } from './actor.ts';
import type { DrivenWorkload } from './driven.ts';
import type { HistoryFile } from './history-file.ts';
import type { LiveCluster } from './live-cluster.ts';
import type { Pace } from './pace.ts';
import { type Recorded, type SessionCosts, casMismatch, wasServed, costsOf } from './report.ts';

export interface ClientOptions {
  /** Ends the load early, but waits for the operations in progress. */
  readonly signal: AbortSignal;
  /** Also shortens the wait before the final reads. */
  readonly interrupted: AbortSignal;
  /** The clients wait for this, and their time limit counts from its end. After a `false`, they do not begin. */
  beforeClients?(load: RunningLoad): Promise<boolean>;
  /** The final reads wait for this. */
  afterClients?(load: RunningLoad): Promise<void>;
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

export interface LoadDependencies {
  readonly plan: LoadPlan;
  readonly workload: DrivenWorkload;
  readonly history: HistoryFile;
  readonly live: LiveCluster;
  readonly pace: Pace;
  readonly watch: WriteWatch | null;
  readonly nowMs: () => number;
}

interface ClientsRun {
  /** The costs of all sessions together. */
  readonly sessions: SessionCosts;
  readonly tookMs: number;
  /** The operations of `runOnce`. */
  readonly later: readonly Recorded[];
}

export async function runClients(
  dependencies: LoadDependencies,
  options: ClientOptions,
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
