import { engines } from '../../src/engines/engines.ts';
import type { Bench } from './cluster.ts';
import { repeat, timed, type Figure } from './measure.ts';

/** `run -- true` beside `up` plus `down`, in turn, so that a noisy machine hits both. */
export async function runCost(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const { name, title, database } of engines) {
    if ((await database?.find(process.env)) === null) {
      console.error(`  no ${title} here: it is skipped`);
      continue;
    }
    const pairs = await repeat(runs, async () => ({
      apart: (await timed(() => bench.withCluster(3, () => Promise.resolve(), '--engine', name))).ms,
      ms: (await timed(() => bench.replab('run', '--engine', name, '--', 'true'))).ms,
    }));
    figures.push(
      { name: `\`run -- true\`, ${title}`, unit: 'ms', values: pairs.map(({ ms }) => ms) },
      {
        name: `\`run\` / (\`up\` + \`down\`), ${title}`,
        unit: 'x',
        values: pairs.map(({ ms, apart }) => ms / apart),
      },
    );
  }
  return figures;
}
