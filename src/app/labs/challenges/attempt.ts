/**
 * One run of `replab challenge`, which tests a node program that the user wrote, as Maelstrom does. It starts a temporary
 * cluster of the program, runs a workload under seeded faults, and judges the history of the operations.
 *
 * For example, in `replab challenge one-node -- python3 node.py`, a crash loses an acknowledged write. The verdict is
 * `failed`, and the logs and an HTML report, `run.html`, stay in a folder. A run that passes leaves no folder.
 */
import { join, resolve } from 'node:path';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { describeError, ReplabError } from '../../../cluster/control/errors/errors.ts';
import { createRng } from '../../../lib/rng.ts';
import { nodesUpTo } from '../../../model/regions.ts';
import type { Challenge } from '../../../verify/challenges/challenge.ts';
import type { PlannedFault } from '../../../verify/challenges/nemesis.ts';
import { keepEvidence, readLogTail } from './evidence.ts';
import type { ChallengeHost } from './host.ts';
import { findMistakeIn, Play } from './play.ts';
import { failForMistake, judgePlayed, type ChallengeResult } from './result.ts';
import { describeSetting, type FinishedChallenge } from './text.ts';

export interface Attempt {
  readonly challenge: Challenge;
  /** The path for the HTML report, from `--report`. If it is null, only a run that has not passed gets a report. */
  readonly report: string | null;
  /** The command line that repeats this run with the same seed. */
  readonly again: string;
}

/** `output`: the last log lines of a broken node. `dir`: the folder with the logs. `page`: the HTML report. */
type Outcome = ChallengeResult & Pick<FinishedChallenge, 'output' | 'dir' | 'page'>;

export async function attemptChallenge(host: ChallengeHost, attempt: Attempt): Promise<FinishedChallenge> {
  const { challenge, again } = attempt;
  const { seed } = host;
  const beganMs = performance.now();
  const nodes = nodesUpTo(challenge.nodes, 0);
  const faults = challenge.planFaults({ nodes, forMs: challenge.forMs, rng: createRng(seed).fork('faults') });
  host.progress(describeSetting(challenge, faults.length));

  const outcome = await host
    .withNodes(nodes.length, (cluster) => runAndReport(host, cluster, attempt, faults))
    .catch(failForStartup);
  return { ...outcome, challenge, seed, faults, again, tookMs: Math.round(performance.now() - beganMs) };
}

async function runAndReport(
  host: ChallengeHost,
  cluster: ClusterConnection,
  { challenge, report, again }: Attempt,
  faults: readonly PlannedFault[],
): Promise<Outcome> {
  const result = await new Play(host, cluster, challenge)
    .run(faults)
    .then((played) => judgePlayed(challenge, played), failForTopology);
  const output = result.culprit === null ? [] : readLogTail(cluster.dir, result.culprit);

  // The snapshot is not needed, but asking for it makes the nodes flush their recorded messages, which the report shows.
  await cluster.freshSnapshot();
  const dir = result.verdict === 'passed' ? null : keepEvidence(host.root, challenge.name, cluster);
  const page = report === null ? dir && join(dir, 'run.html') : resolve(report);
  if (page !== null)
    await host.writePage(dir ?? cluster.dir, page, {
      name: challenge.name,
      decisive: result.decisive,
      again,
      loadBeganMs: result.figures?.beganMs,
    });
  return { ...result, output, dir, page };
}

/** A program that does not start gets the verdict `failed`, without a folder or a report. Other errors are rethrown. */
function failForStartup(error: unknown): Outcome {
  if (!(error instanceof ReplabError) || error.code !== 'program-broke') throw error;
  const output = String(error.facts.output).split('\n').filter(Boolean);
  return { ...failForMistake(findMistakeIn(error)!), output, dir: null, page: null };
}

/**
 * Some workloads first send each node a `topology` message, which lists its neighbours. No other request throws when it
 * fails. So an error that names a node means that this message failed there, and the verdict is `failed`.
 */
function failForTopology(error: unknown): ChallengeResult {
  if (!(error instanceof ReplabError) || typeof error.facts.node !== 'string') throw error;
  const clause = 'it did not take its `topology`';
  const mistake = { node: error.facts.node, clause, cause: describeError(error).what };
  return failForMistake(findMistakeIn(error) ?? mistake);
}
