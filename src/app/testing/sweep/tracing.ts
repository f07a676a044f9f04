/** Reads the trace of each store while a program runs, and takes the snapshots that the rules need. */
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { readDataset } from '../../../cluster/client/read-dataset.ts';
import type { TableCache } from '../../../cluster/servers/drivers/table-cache.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import type { DataChoice, Dataset } from '../../../model/dataset.ts';
import type { TraceStep } from '../../../model/trace.ts';
import { markListedDeletes } from './traces/listed-deletes.ts';
import { addOtherIds } from './traces/other-store.ts';
import type { SnapshotPlan } from './traces/snapshot-plan.ts';
import type { TracedRun } from './traces/traced-run.ts';

const snapshotTimeoutMs = 10_000;

type ReadSnapshot = (only: DataChoice | null) => Promise<Dataset | null>;

/** Each list is empty, or has an item for each store. */
export interface SnapshotSetting {
  readonly plans: readonly SnapshotPlan[];
  readonly caches: readonly TableCache[];
}

export const noSnapshots: SnapshotSetting = { plans: [], caches: [] };

/** What the traced work gets. */
export interface Tracing {
  /** Also aborts if a trace is lost. */
  readonly signal: AbortSignal;
  readonly trapFired: AbortSignal;
  /** All present data of each store; null for one that could not be read. */
  readonly readData: () => Promise<readonly (Dataset | null)[]>;
}

/** Returns the result of `work`, and the trace of each store. */
export async function traceStores<T>(
  clusters: readonly ClusterConnection[],
  { plans, caches }: SnapshotSetting,
  stop: AbortSignal,
  work: (tracing: Tracing) => Promise<T>,
): Promise<{ readonly value: T; readonly traces: readonly TracedRun[] }> {
  const readers = clusters.map((cluster, at) => createSnapshotReader(cluster, stop, caches[at]));
  const setTraces = (isOn: boolean, options = {}): Promise<unknown> =>
    awaitAll(clusters.map((cluster) => cluster.request('trace', { isOn }, options)));
  await setTraces(true);
  const trapFired = new AbortController();
  // The trapped connection waits for the reader, so this comes before the program can react.
  if (plans.length > 1)
    for (const plan of plans) trapFired.signal.addEventListener('abort', () => plan.followAll());
  const lost = new AbortController();
  const following = Promise.all(
    clusters.map((cluster, at) => followTrace(cluster, readers[at]!, trapFired, plans[at])),
  );
  // Without a reader of the trace, the program would wait for ever.
  following.catch((error: unknown) => lost.abort(error));

  const value = await work({
    signal: AbortSignal.any([stop, lost.signal]),
    trapFired: trapFired.signal,
    readData: () => awaitAll(readers.map((read) => read(() => true))),
  }).catch(async (error: unknown) => {
    // With --leave-up, the cluster may outlive a signal, and its trace must then hold no connection.
    await setTraces(false, { signal: AbortSignal.timeout(snapshotTimeoutMs) }).catch(() => {});
    throw error;
  });
  await setTraces(false);

  const traces = await awaitAll(
    (await following).map(async (trace, at) => {
      const otherAt = at === 0 ? 1 : 0;
      const plan = plans[otherAt];
      if (plan === undefined || trace.snapshots.length === 0) return trace;
      const end = await readers[otherAt]!(plan.chooseWritten());
      return addOtherIds(trace, plan.start, [...plan.snapshots.map(({ data }) => data), end ?? plan.start]);
    }),
  );
  return { value, traces };
}

async function followTrace(
  cluster: ClusterConnection,
  readSnapshot: ReadSnapshot,
  trapFired: AbortController,
  plan: SnapshotPlan | undefined,
): Promise<TracedRun> {
  const pages: (readonly TraceStep[])[] = [];
  let stepsBeforeTrap: number | undefined;
  trapFired.signal.addEventListener('abort', () => (stepsBeforeTrap = pages.flat().length));
  for (;;) {
    const { steps, end } = await cluster.request('trace-next', {});
    if (steps.some(({ type }) => type === 'trap')) trapFired.abort();
    pages.push(steps);
    const only = plan?.follow(steps) ?? null;
    if (end !== undefined)
      return {
        ...markListedDeletes(pages.flat()),
        snapshots: plan?.snapshots ?? [],
        stepsBeforeTrap,
        ...end,
      };
    const data = await readSnapshot(only);
    if (data) plan!.add(data);
  }
}

/** Another worker may drop its database during the snapshot. The rules then treat the data as unseen. */
function createSnapshotReader(
  cluster: ClusterConnection,
  signal: AbortSignal,
  cache?: TableCache,
): ReadSnapshot {
  const patience = { withinMs: snapshotTimeoutMs, signal };
  return async (only) => only && (await readDataset(cluster, patience, only, cache?.read).catch(() => null));
}
