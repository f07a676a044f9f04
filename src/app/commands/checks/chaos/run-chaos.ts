import { setTimeout as wait } from 'node:timers/promises';
import type { ClusterConnection } from '../../../../cluster/client/cluster-connection.ts';
import { describeError, ReplabError } from '../../../../cluster/control/errors/errors.ts';
import type { ChaosStep } from '../../../../faults/chaos-plan.ts';
import { workloadNames, workloads } from '../../../../verify/workloads/workloads.ts';
import type { CheckReport } from '../../../../verify/checkers/check-report.ts';
import { checkCommand } from '../check.ts';
import { type Context, forCleanup } from '../../../cli/command.ts';
import { healAll } from '../../../../cluster/load/heal.ts';
import { loadCommand } from '../load.ts';
import { callCommand } from '../../shared/call-command.ts';
import { waitCommand } from '../wait.ts';
import { requestEvents } from '../../../../cluster/control/client.ts';
import { listLoadOperations } from '../load-options.ts';

/** The time that a healed cluster gets for each step of its recovery. */
const recoveryMs = 30_000;

export interface RanStep extends ChaosStep {
  /** The first line of the error, if the command failed. Faults can make the cluster refuse a command. */
  readonly error: string | null;
}

export interface CheckedLoad extends CheckReport {
  readonly id: string;
  readonly workload: string;
}

export interface ChaosRun {
  readonly steps: readonly RanStep[];
  readonly loads: readonly CheckedLoad[];
  /** The nodes whose processes ended without a command. */
  readonly crashed: readonly string[];
  /** The reason why the cluster did not work again after the faults; null if it did. */
  readonly notRecovered: string | null;
}

/** Runs the plan under load. Whatever happens, it ends its faults and its loads. */
export async function runChaos(
  context: Context,
  cluster: ClusterConnection,
  plan: readonly ChaosStep[],
  forMs: number,
): Promise<ChaosRun> {
  const { events: after } = await cluster.freshSnapshot();
  const started: { readonly id: string; readonly workload: string }[] = [];
  const { signal } = forCleanup(context);
  let steps: readonly RanStep[];
  let notRecovered: string | null;
  try {
    for (const workload of chooseWorkloads(cluster)) {
      context.progress(`starting the load ${workload}`);
      // The load ends by itself if this process is killed.
      const options = {
        background: '',
        repair: '',
        clients: '5',
        rate: '40/s',
        for: `${forMs + 4 * recoveryMs}ms`,
        settle: `${recoveryMs}ms`,
      };
      const { json } = await callCommand(loadCommand, forCleanup(context), [workload], options);
      started.push({ id: (json as typeof json & { id: string }).id, workload });
    }
    try {
      steps = await runSteps(context, cluster.name, plan, forMs);
    } finally {
      // A node runs its actions in order, so these come after a step that an interruption has left unfinished.
      await healAll(cluster, { signal });
    }
    notRecovered = await awaitRecovery(context, cluster);
  } finally {
    context.progress('ending the loads');
    await Promise.all(started.map(({ id }) => cluster.request('load-stop', { id }, { signal })));
  }
  const loads: CheckedLoad[] = [];
  for (const load of started) {
    context.progress(`checking the load ${load.workload}`);
    const { json } = await callCommand(checkCommand, { ...context, progress: () => {} }, [load.id]);
    loads.push({ ...load, ...(json as typeof json & CheckReport) });
  }
  const events = await requestEvents(cluster, after);
  const crashed = events.filter(({ name }) => name === 'exited').map(({ node }) => node!);
  return { steps, loads, crashed, notRecovered };
}

/** Each workload lets other checkers apply. `shop` is left out, because it adds none to those of `register`. */
function chooseWorkloads({ spec, kind }: ClusterConnection): readonly string[] {
  const { shards } = spec;
  const operations = listLoadOperations(kind);
  return workloadNames.filter(
    (name) =>
      !workloads[name].isOpenLoop &&
      workloads[name].needs.every((op) => operations.includes(op) && (op !== 'scan' || shards === 1)),
  );
}

async function runSteps(
  context: Context,
  cluster: string,
  plan: readonly ChaosStep[],
  forMs: number,
): Promise<readonly RanStep[]> {
  const beganMs = performance.now();
  const waitUntil = (atMs: number): Promise<void> =>
    wait(Math.max(0, beganMs + atMs - performance.now()), undefined, { signal: context.signal });
  const errors = new Map<ChaosStep, string>();
  const runTrack = async (steps: readonly ChaosStep[]): Promise<void> => {
    for (const step of steps) {
      if (step.isOptional && performance.now() > beganMs + step.atMs) {
        errors.set(step, 'left out, because the command before it was still running');
        continue;
      }
      await waitUntil(step.atMs);
      context.progress(`${formatStepTime(step)}  ${step.line}`);
      const { exit, error } = await context.invoke(
        [...step.line.split(' '), '-c', cluster, '--timeout', '10s'],
        { unattended: true },
      );
      if (exit !== 0) errors.set(step, error?.what.split('\n')[0] ?? `exit ${exit}`);
    }
  };
  await Promise.all([
    waitUntil(forMs),
    ...Array.from(Map.groupBy(plan, ({ track }) => track).values(), runTrack),
  ]);
  return plan.map((step) => ({ ...step, error: errors.get(step) ?? null }));
}

export function formatStepTime({ atMs }: ChaosStep): string {
  return `${(atMs / 1000).toFixed(1)}s`.padStart(6);
}

async function awaitRecovery(context: Context, { kind }: ClusterConnection): Promise<string | null> {
  try {
    for (const condition of ['running', kind.rules.back])
      await callCommand(waitCommand, { ...context, timeoutMs: recoveryMs }, [condition]);
    return null;
  } catch (error) {
    if (error instanceof ReplabError && error.code === 'timeout') return describeError(error).why;
    throw error;
  }
}
