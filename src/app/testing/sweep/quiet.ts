/** Waits until a server has stopped committing: after its start, and after a slow trap that has outlasted the command. */
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { pollUntil } from '../../../cluster/os/poll.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import type { TraceProgress } from '../../../model/trace.ts';

/** The time without a commit that ends the wait. It exceeds 1 s, so that a job that runs each second never looks finished. */
const quietMs = 1500;
/** A server that still commits after so long has a periodic job. */
export const longestBusyMs = 5000;

export interface QuietWait {
  /** The commits of each store since its trace began. */
  readonly commits: readonly number[];
  /** The wait has given up, because the commits did not stop. */
  readonly isEndless: boolean;
}

/** Needs a trace of each store. It ends at once when each has made its `expected` commits. */
export async function awaitQuiet(
  clusters: readonly ClusterConnection[],
  signal: AbortSignal,
  expected: readonly number[] | null = null,
): Promise<QuietWait> {
  let beganMs = performance.now();
  let lastCommitMs = beganMs;
  let commits: readonly number[] = [];
  const isEndless = (): boolean => lastCommitMs - beganMs >= longestBusyMs;

  const isOver = async (): Promise<boolean> => {
    const traces = await viewTraces(clusters);
    const nowMs = performance.now();
    // A server that waits for a delayed commit is not done, so both clocks start when the delay ends.
    if (traces.some(({ isDelaying }) => isDelaying)) [beganMs, lastCommitMs] = [nowMs, nowMs];
    if (traces.some((trace, at) => trace.commits !== commits[at])) lastCommitMs = nowMs;
    commits = traces.map((trace) => trace.commits);

    if (expected?.every((count, at) => commits[at]! >= count) === true) return true;
    return nowMs - lastCommitMs >= quietMs || isEndless();
  };
  await pollUntil(isOver, { pauseMs: 20, signal });
  return { commits, isEndless: isEndless() };
}

export function viewTraces(clusters: readonly ClusterConnection[]): Promise<readonly TraceProgress[]> {
  return awaitAll(clusters.map((cluster) => cluster.request('trace-view', {})));
}
