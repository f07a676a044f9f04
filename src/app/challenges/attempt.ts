import { join, resolve } from 'node:path';
import type { ClusterConnection } from '../../cluster/client/cluster-connection.ts';
import { describeError, ReplabError } from '../../cluster/control/errors/errors.ts';
import { createRng } from '../../lib/rng.ts';
import { nodesUpTo } from '../../model/regions.ts';
import type { Challenge } from '../../verify/challenges/challenge.ts';
import type { PlannedFault } from '../../verify/challenges/nemesis.ts';
import { keepEvidence, readLogTail } from './evidence.ts';
import type { ChallengeHost } from './host.ts';
import { findMistakeIn, Play } from './play.ts';
import { failForMistake, judgePlayed, type ChallengeResult } from './result.ts';
import { describeSetting, type FinishedChallenge } from './text.ts';

export interface Attempt {
  readonly challenge: Challenge;
  /** The file of `--report`. Without it, only a run that has not passed gets a page. */
  readonly report: string | null;
  readonly again: string;
}

type Outcome = ChallengeResult & Pick<FinishedChallenge, 'output' | 'dir' | 'page'>;

/** Runs the program on a cluster of its own, which ends with this command. */
export async function attemptChallenge(host: ChallengeHost, attempt: Attempt): Promise<FinishedChallenge> {
  const { challenge, again } = attempt;
  const { seed } = host;
  const beganMs = performance.now();
  const nodes = nodesUpTo(challenge.nodes, 0);
  const faults = challenge.planFaults({ nodes, forMs: challenge.forMs, rng: createRng(seed).fork('faults') });
  host.progress(describeSetting(challenge, faults.length));
  const outcome = await host
    .withNodes(nodes.length, (cluster) => playOn(host, cluster, attempt, faults))
    .catch((error: unknown): Outcome => {
      if (!(error instanceof ReplabError) || error.code !== 'program-broke') throw error;
      const output = String(error.facts.output).split('\n').filter(Boolean);
      return { ...failForMistake(findMistakeIn(error)!), output, dir: null, page: null };
    });
  return { ...outcome, challenge, seed, faults, again, tookMs: Math.round(performance.now() - beganMs) };
}

async function playOn(
  host: ChallengeHost,
  cluster: ClusterConnection,
  { challenge, report, again }: Attempt,
  faults: readonly PlannedFault[],
): Promise<Outcome> {
  const result = await new Play(host, cluster, challenge)
    .run(faults)
    .then((played) => judgePlayed(challenge, played), failForTopology);
  const output = result.culprit === null ? [] : readLogTail(cluster.dir, result.culprit);
  // With each probe, the nodes write the newest records of their messages.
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

/** The `topology` is the only request whose error ends a load. */
function failForTopology(error: unknown): ChallengeResult {
  if (!(error instanceof ReplabError) || typeof error.facts.node !== 'string') throw error;
  const clause = `it did not take its \`topology\` (${describeError(error).what.replace(/\.$/, '')})`;
  return failForMistake(findMistakeIn(error) ?? { node: error.facts.node, clause });
}
