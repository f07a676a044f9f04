/** Runs the clients of a load: each takes operations from the workload when they are due, and records their outcomes. */
import type { Operation } from '../../verify/history/operation.ts';
import type { Planned } from '../../verify/workloads/workload.ts';
import type { WriteWatch } from '../client/load-rules.ts';
import { type ReplabError, toReplabError } from '../control/errors/errors.ts';
import { loadLimits, type LoadPlan } from '../control/load-plan.ts';
import type { Actor } from './actor.ts';
import type { DrivenWorkload } from './driven.ts';
import type { HistoryFile } from './history-file.ts';
import type { LiveCluster } from './live-cluster.ts';
import { createPace, type Pace } from './pace.ts';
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
  /** Aborts when no further operation may begin. */
  readonly ended: AbortSignal;
  readonly watch: WriteWatch | null;
  readonly nowMs: () => number;
}

interface ClientsRun {
  /** The costs of all sessions together. */
  readonly sessions: SessionCosts;
  readonly startMs: number;
  readonly tookMs: number;
  /** The operations of `runOnce`. */
  readonly later: readonly Recorded[];
  /** Operations that were due, but never began, because all clients were busy. */
  readonly notBegun: number;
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

type OnDone = (recorded: Recorded) => void;

export async function runClients(
  dependencies: LoadDependencies,
  options: ClientOptions,
  timed: readonly Recorded[],
  onDone: OnDone,
): Promise<ClientsRun> {
  const { plan, live, watch, workload, nowMs } = dependencies;
  const { clients, pipeline, seed, asPrefix } = plan;
  const actors = new Map<number, Actor>();
  const slots = new Map<number, Slot>();
  const openSlot = (slot: number): Slot =>
    slots.getOrInsertComputed(slot, () => {
      const client = slot % clients;
      const session = `${asPrefix}${client + 1}`;
      const how = { as: session, plan, client, seed: seed + client, stopped: options.signal, watch };
      const actor = actors.getOrInsertComputed(client, () =>
        workload.createActor(live.connectionOf(client), how),
      );
      return { slot, client, session, actor, process: slot };
    });

  const later: Recorded[] = [];
  const runOnce = async (client: number, planned = workload.generator.next(client)): Promise<Recorded> => {
    const recorded = await runOperation(dependencies, openSlot(client), nowMs(), planned);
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
    // With `--rate max`, nothing is due at a certain time, so each client has to wait for its reply.
    const isOpenLoop = workload.groups !== null && plan.ratePerS !== null;
    const fixedSlots = isOpenLoop ? [] : Array.from({ length: clients * pipeline }, (_, i) => openSlot(i));
    const schedule = isOpenLoop ? { ...plan, clients: 1, pipeline: 1 } : plan;
    const pace = createPace(schedule, nowMs, dependencies.ended, loadLimits.operations);
    const begins = (await options.beforeClients?.(load)) ?? true;
    const startMs = options.beforeClients === undefined ? 0 : pace.startNow();

    let skipped = 0;
    if (begins && isOpenLoop) skipped = await runOpenLoop(dependencies, pace, openSlot, onDone);
    else if (begins) await Promise.all(fixedSlots.map((slot) => runSlot(dependencies, pace, slot, onDone)));
    const tookMs = nowMs() - startMs;

    await options.afterClients?.(load);
    const sessions = costsOf(Array.from(actors.values(), ({ counts }) => counts));
    return { sessions, startMs, tookMs, later, notBegun: isOpenLoop ? skipped : pace.notBegun() };
  } finally {
    for (const actor of actors.values()) actor.close();
  }
}

async function runSlot(
  dependencies: LoadDependencies,
  pace: Pace,
  slot: Slot,
  onDone: OnDone,
): Promise<void> {
  for (;;) {
    const dueMs = await pace.next(slot.slot);
    if (dueMs === null) return;
    const recorded = await runNext(dependencies, slot, dueMs, onDone);
    if (!wasServed(recorded)) await pace.rest();
  }
}

/**
 * The groups take turns, and each operation begins when it is due: on the client of its group that was busy last, whose
 * connections are open, or else on a new client. So clients that hang on a dead leader do not lengthen the measured downtime.
 * Returns the number of operations for which there was no client.
 */
async function runOpenLoop(
  dependencies: LoadDependencies,
  pace: Pace,
  openSlot: (client: number) => Slot,
  onDone: OnDone,
): Promise<number> {
  const { plan, workload } = dependencies;
  const groups = Array.from({ length: workload.groups! }, (_, first) => ({
    idle: [] as number[],
    nextClient: first,
  }));
  const running = new Set<Promise<unknown>>();
  const failures: unknown[] = [];
  let skipped = 0;

  for (let turn = 0; failures.length === 0; turn += 1) {
    const dueMs = await pace.next(0);
    if (dueMs === null) break;

    const group = groups[turn % groups.length]!;
    if (group.idle.length === 0 && group.nextClient < plan.clients) {
      group.idle.push(group.nextClient);
      group.nextClient += groups.length;
    }
    const client = group.idle.pop();
    if (client === undefined) {
      skipped += 1;
      continue;
    }

    const operation = runNext(dependencies, openSlot(client), dueMs, onDone)
      .then(() => group.idle.push(client))
      .catch((error: unknown) => failures.push(error))
      .finally(() => running.delete(operation));
    running.add(operation);
  }

  await Promise.all(running);
  if (failures.length > 0) throw failures[0];
  return skipped;
}

/** Runs the workload's next operation, and if that is the read of an edit, also its write. */
async function runNext(
  dependencies: LoadDependencies,
  slot: Slot,
  dueMs: number,
  onDone: OnDone,
): Promise<Recorded> {
  const planned = dependencies.workload.generator.next(slot.client);
  const recorded = await runOperation(dependencies, slot, dueMs, planned);
  onDone(recorded);

  const { outcome, output } = recorded.operation;
  const following = outcome === 'ok' ? (planned.onAcknowledged?.(output) ?? null) : null;
  if (following === null) return recorded;

  const edit = await runOperation(dependencies, slot, dependencies.nowMs(), following);
  onDone({ ...edit, isEdit: true });
  if (edit.operation.outcome === 'ok') following.onAcknowledged?.(edit.operation.output);
  return edit;
}

async function runOperation(
  { plan, history, workload, live, nowMs }: LoadDependencies,
  slot: Slot,
  dueMs: number,
  { f, key, value, call }: Planned,
): Promise<Recorded> {
  const { client, session, actor, process } = slot;
  const isRead = f === 'read';
  const begun = history.begin({ process, session, f, key, value });
  const toRecorded = (operation: Operation, code: string | null, role: Recorded['role']): Recorded => {
    return { operation, client, dueMs, tookMs: nowMs() - dueMs, isRead, code, role };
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
