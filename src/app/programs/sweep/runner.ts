import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { readDataset } from '../../../cluster/client/read-dataset.ts';
import type { TraceStep } from '../../../model/trace.ts';
import { markListedDeletes } from '../../../verify/traces/listed-deletes.ts';
import type { SnapshotPlan } from '../../../verify/traces/snapshot-plan.ts';
import type { TracedRun } from '../../../verify/traces/traced-run.ts';
import type { CapturedRun } from '../captured-run.ts';
import type { SweptProgram } from './swept-program.ts';

const snapshotTimeoutMs = 10_000;

export interface WatchedRun extends TracedRun {
  readonly program: CapturedRun;
}

/** Runs a program on the present data of a cluster, under a trace. */
export async function runTraced(
  cluster: ClusterConnection,
  swept: SweptProgram,
  limitMs: number | null,
  plan?: SnapshotPlan,
): Promise<WatchedRun> {
  const { setting } = swept;
  await cluster.request('trace', { isOn: true });
  const trapFired = new AbortController();
  const lost = new AbortController();
  const following = followTrace(cluster, setting.signal, () => trapFired.abort(), plan);
  // Without a reader of the trace, the program would wait for ever.
  following.catch((error: unknown) => lost.abort(error));
  const signal = AbortSignal.any([setting.signal, lost.signal]);
  // With --leave-up, the cluster may outlive a signal, and its trace must then hold no connection.
  const stop = (): Promise<unknown> =>
    cluster.request('trace', { isOn: false }, { signal: AbortSignal.timeout(snapshotTimeoutMs) });
  const program = await swept.run(limitMs, signal, trapFired.signal).catch(async (error: unknown) => {
    await stop().catch(() => {});
    throw error;
  });
  await cluster.request('trace', { isOn: false });
  return { program, ...(await following) };
}

async function followTrace(
  cluster: ClusterConnection,
  signal: AbortSignal,
  onTrap: () => void,
  plan: SnapshotPlan | undefined,
): Promise<TracedRun> {
  const pages: (readonly TraceStep[])[] = [];
  for (;;) {
    const { steps, end } = await cluster.request('trace-next', {});
    pages.push(steps);
    if (steps.some(({ type }) => type === 'trap')) onTrap();
    if (end !== undefined)
      return { ...markListedDeletes(pages.flat()), snapshots: plan?.snapshots ?? [], ...end };
    const only = plan?.follow(steps);
    // Another worker may drop its database during the snapshot. The rules then treat the data as unseen.
    const data =
      only && (await readDataset(cluster, { withinMs: snapshotTimeoutMs, signal }, only).catch(() => null));
    if (data) plan!.add(data);
  }
}
