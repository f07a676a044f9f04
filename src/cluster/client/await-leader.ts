import { ReplabError } from '../control/errors/errors.ts';
import { pollUntil } from '../os/poll.ts';
import type { ClusterConnection } from './cluster-connection.ts';

const firstPauseMs = 25;
const longestPauseMs = 200;
/** No attempt begins with less time than this, because it would turn a definite refusal into an unknown outcome. */
const shortestAttemptMs = 100;

export interface Attempt {
  /** The deadline of all attempts together, on the clock of `performance.now`. */
  readonly end: number;
  /** Later attempts ask the nodes for the leader, because the snapshot may still show the one that has failed. */
  readonly isFirst: boolean;
}

/**
 * Repeats an operation at the leader while the cluster chooses another leader by itself, until `end` on the clock of
 * `performance.now`. It repeats only after errors that say that the operation did not happen, and gives up at once if
 * too few nodes run to choose a leader.
 */
export async function awaitLeader<T>(
  cluster: ClusterConnection,
  end: number,
  attempt: (state: Attempt) => Promise<T>,
): Promise<T> {
  // The mode's rules for a failover: which errors clients get during one, and whether one can happen now.
  const succession = cluster.kind.rules.leader?.succession;
  let pauseMs = firstPauseMs;
  const tryOnce = async (round: number): Promise<{ readonly result: T } | null> => {
    pauseMs = Math.min(firstPauseMs * 2 ** (round - 1), longestPauseMs);
    try {
      return { result: await attempt({ end, isFirst: round === 1 }) };
    } catch (error) {
      if (!(error instanceof ReplabError) || succession?.errors.includes(error.code) !== true) throw error;
      if (performance.now() + pauseMs + shortestAttemptMs > end) throw error;
      if (!succession.isPossible(await cluster.recentSnapshot())) throw error;
      cluster.progress?.(succession.progress);
      return null;
    }
  };
  return (await pollUntil(tryOnce, { pauseMs: () => pauseMs, signal: cluster.signal }))!.result;
}
