import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { readDataset } from '../../../cluster/client/read-dataset.ts';
import type { TableCache } from '../../../cluster/servers/drivers/table-cache.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import type { CommitList } from '../../../model/commit.ts';
import type { DataChoice, Dataset } from '../../../model/dataset.ts';
import type { TraceStep } from '../../../model/trace.ts';
import { markListedDeletes } from '../../../verify/traces/listed-deletes.ts';
import { addOtherIds } from '../../../verify/traces/other-store.ts';
import type { SnapshotPlan } from '../../../verify/traces/snapshot-plan.ts';
import type { RunStatements, TracedRun } from '../../../verify/traces/traced-run.ts';
import type { CapturedRun } from '../captured-run.ts';
import type { SweptProgram } from './swept-program.ts';

const snapshotTimeoutMs = 10_000;

type ReadSnapshot = (only: DataChoice | null) => Promise<Dataset | null>;

/** Its own lists are those of all stores, one after the other. */
export interface WatchedRun extends RunStatements, CommitList {
  readonly program: CapturedRun;
  /** One for each store. */
  readonly traces: readonly TracedRun[];
}

/** The traces of one store in the two clean runs. */
export function pickTraces(
  clean: readonly WatchedRun[],
  storeIndex: number,
): readonly [TracedRun, TracedRun] {
  return [clean[0]!.traces[storeIndex]!, clean[1]!.traces[storeIndex]!];
}

/** Runs a program on the present data of its stores, under a trace of each. `plans` is empty, or has a plan for each store. */
export async function runTraced(
  clusters: readonly ClusterConnection[],
  swept: SweptProgram,
  limitMs: number | null,
  plans: readonly SnapshotPlan[],
  caches: readonly TableCache[] = [],
): Promise<WatchedRun> {
  const { setting } = swept;
  const readers = clusters.map((cluster, at) => createSnapshotReader(cluster, setting.signal, caches[at]));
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
  const signal = AbortSignal.any([setting.signal, lost.signal]);
  const program = await swept.run(limitMs, signal, trapFired.signal).catch(async (error: unknown) => {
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
  return {
    program,
    traces,
    steps: traces.flatMap(({ steps }) => steps),
    commits: traces.flatMap(({ commits }) => commits),
    unlisted: traces.reduce((sum, { unlisted }) => sum + unlisted, 0),
    unread: traces.flatMap(({ unread }) => unread),
  };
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
