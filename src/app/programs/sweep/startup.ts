/**
 * Tells a server's *startup commits* from the work of the command. Many servers migrate or register themselves when they
 * start, and some do so only after they listen:
 *
 *     INSERT INTO migrations …    the server listens    EVAL …    │ the command begins    INSERT INTO links …
 *
 * If a trap then loses the last INSERT, the request has written nothing. It has failed honestly, although the run has made
 * two of three commits. So each run delays its command until the startup is over, and marks that position in its trace.
 */
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { pollUntil } from '../../../cluster/os/poll.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import type { TraceProgress } from '../../../model/trace.ts';
import { listPositions, type TracedRun } from '../../../verify/traces/traced-run.ts';

/** A startup is over after so long without a commit. That exceeds 1 s, so that a job with this common period counts as endless. */
const quietMs = 1500;
/** A server that still commits so long after it is ready has a periodic job, and its startup has no visible end. */
export const longestStartupMs = 5000;

/** Waits for the end of each start of one server. Only the first wait needs a quiet time: it learns how many commits to expect. */
export class ServerStartup {
  /** By store. Null before the first start. */
  #expected: readonly number[] | null = null;
  /** The commits of the first start did not stop, so no later start is waited for. */
  isEndless = false;

  get isMeasured(): boolean {
    return this.#expected !== null;
  }

  /** False if the server is known to start without a commit. */
  get mayCommit(): boolean {
    return this.#expected?.some((commits) => commits > 0) ?? true;
  }

  /** Call this when the server is ready, under a trace that began before its start. */
  async awaitEnd(clusters: readonly ClusterConnection[], signal: AbortSignal): Promise<void> {
    if (this.isEndless) return;
    const expected = this.#expected;
    const readyMs = performance.now();
    let lastCommitMs = readyMs;
    let commits: readonly number[] = [];

    const isOver = async (): Promise<boolean> => {
      const seen = (await viewTraces(clusters)).map((progress) => progress.commits);
      if (seen.some((count, at) => count !== commits[at])) lastCommitMs = performance.now();
      commits = seen;
      if (expected?.every((count, at) => seen[at]! >= count) === true) return true;
      // A start makes fewer commits than expected after a trap, or on data that are migrated already.
      return performance.now() - lastCommitMs >= quietMs || lastCommitMs - readyMs >= longestStartupMs;
    };
    await pollUntil(isOver, { pauseMs: 20, signal });

    if (expected !== null) return;
    this.#expected = commits;
    this.isEndless = lastCommitMs - readyMs >= longestStartupMs;
  }
}

export function viewTraces(clusters: readonly ClusterConnection[]): Promise<readonly TraceProgress[]> {
  return awaitAll(clusters.map((cluster) => cluster.request('trace-view', {})));
}

export function countStartupCommits(trace: TracedRun): number {
  return listPositions(trace, 'commit').filter(({ at }) => at < (trace.commandAt ?? 0)).length;
}

/** False also if all commits come before the command: those are the work itself, as when a worker finds jobs in the baseline. */
export function hasStartupPhase(traces: readonly TracedRun[]): boolean {
  return traces.some(
    (trace) => trace.commandAt !== undefined && countStartupCommits(trace) < trace.commits.length,
  );
}
