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
import { listPositions, type TracedRun } from './traces/traced-run.ts';
import { awaitQuiet, type QuietWait } from './quiet.ts';

/** Waits for the end of each start of one server. Only the first wait needs a quiet time: it learns how many commits to expect. */
export class ServerStartup {
  #first: QuietWait | null = null;

  get isMeasured(): boolean {
    return this.#first !== null;
  }

  /** The commits of the first start did not stop, so no later start is waited for. */
  get isEndless(): boolean {
    return this.#first?.isEndless === true;
  }

  /** False if the server is known to start without a commit. */
  get mayCommit(): boolean {
    return this.#first?.commits.some((commits) => commits > 0) ?? true;
  }

  /** Call this when the server is ready, under a trace that began before its start. */
  async awaitEnd(clusters: readonly ClusterConnection[], signal: AbortSignal): Promise<void> {
    if (this.isEndless) return;
    // After a trap, or on data that are migrated already, a start makes fewer commits, and needs the quiet time again.
    const wait = await awaitQuiet(clusters, signal, this.#first?.commits);
    this.#first ??= wait;
  }
}

export function countStartupCommits(trace: TracedRun): number {
  return listPositions(trace, 'commit').filter(({ at }) => at < (trace.commandAt ?? 0)).length;
}

/**
 * The run has commits both before and after `commandAt`, which is set only if the server commits at its start. If all come
 * before it, they are the work itself, as when a worker finds jobs in the baseline.
 */
export function hasStartupPhase(traces: readonly TracedRun[]): boolean {
  return traces.some(
    (trace) => trace.commandAt !== undefined && countStartupCommits(trace) < trace.commits.length,
  );
}
