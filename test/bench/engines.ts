import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { databases } from '../../src/engines/engines.ts';
import type { Bench } from './cluster.ts';
import { repeat, type Figure } from './measure.ts';
import { withPlainCluster } from './plain-cluster.ts';

/** `up --engine` of 3 nodes beside a script with the engine's own tools, in turn, so that a noisy machine hits both. */
export async function engineStarts(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const engine of databases) {
    const installation = await engine.find(process.env);
    if (installation === null) {
      console.error(`  no ${engine.title} here: it is skipped`);
      continue;
    }
    const pairs = await repeat(runs, async () => {
      const plain = await withPlainCluster(engine.name, installation.server, ({ startMs }) => startMs);
      rmSync(join(bench.env['XDG_CACHE_HOME']!, 'replab/data'), { recursive: true, force: true });
      const first = await timeUp(bench, engine.name);
      return { plain, first, ms: await timeUp(bench, engine.name) };
    });
    const title = `${engine.title} ${installation.version}`;
    figures.push(
      { name: `\`up\` of 3 nodes, ${title}`, unit: 'ms', values: pairs.map(({ ms }) => ms) },
      { name: `a script with the tools of ${title}`, unit: 'ms', values: pairs.map(({ plain }) => plain) },
      { name: `\`up\` / script, ${title}`, unit: 'x', values: pairs.map(({ ms, plain }) => ms / plain) },
      {
        name: `\`up\` with an empty cache / script, ${title}`,
        unit: 'x',
        values: pairs.map(({ first, plain }) => first / plain),
      },
    );
  }
  return figures;
}

function timeUp(bench: Bench, engine: string): Promise<number> {
  const start = performance.now();
  return bench.withCluster(3, () => Promise.resolve(performance.now() - start), '--engine', engine);
}
