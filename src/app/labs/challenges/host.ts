import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import type { ChallengeVerdict } from '../../report/challenge-run.ts';

/** What one run of a challenge needs from the command. The members before `seed` are those of its `Context`. */
export interface ChallengeHost {
  readonly root: string;
  readonly signal: AbortSignal;
  progress(line: string): void;
  invoke(
    words: readonly string[],
    how: { readonly unattended: true },
  ): Promise<{ readonly exit: number; readonly document: object | null; readonly error?: { what: string } }>;
  readonly seed: number;
  /** Starts nodes that run the user's program, and ends them after `use`. */
  withNodes<T>(count: number, use: (cluster: ClusterConnection) => Promise<T>): Promise<T>;
  /** Writes the page of the run that is recorded in `dir`. */
  writePage(dir: string, file: string, verdict: ChallengeVerdict): Promise<void>;
}
