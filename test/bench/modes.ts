import type { Bench } from './cluster.ts';
import { repeat, type Figure } from './measure.ts';
import { present } from './peers.ts';
import { pairOf } from './resp.ts';
import { costsOfRounds, prepareWriteRounds } from './write-round.ts';

/** SET at one of three nodes in each of the other modes, in turn with single-leader. All have their default options. */
export async function besideSingleLeader(bench: Bench, runs: number): Promise<readonly Figure[]> {
  if (present(['redis-benchmark']).size === 0) return [];
  return await bench.withCluster(3, async (singleLeader) => {
    const singleLeaderRound = await prepareWriteRounds(bench, singleLeader);
    const figures: Figure[] = [];
    for (const mode of ['leaderless', 'multi-leader']) {
      const compare = async (name: string): Promise<void> => {
        const round = await prepareWriteRounds(bench, name);
        const pairs = await repeat(runs, async () => ({
          ours: await round(),
          theirs: await singleLeaderRound(),
        }));
        figures.push(
          ...pairOf(
            `${mode} writes`,
            'single-leader',
            pairs.map(({ ours, theirs }) => ({ ours: ours.perSecond, theirs: theirs.perSecond })),
          ),
          ...costsOfRounds(pairs.map(({ ours }) => ours)),
        );
      };
      await bench.withCluster(3, compare, '--mode', mode);
    }
    return figures;
  });
}
