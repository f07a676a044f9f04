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
      const start = performance.now();
      const ms = await bench.withCluster(
        3,
        () => Promise.resolve(performance.now() - start),
        '--engine',
        engine.name,
      );
      return { ms, plain };
    });
    const title = `${engine.title} ${installation.version}`;
    figures.push(
      { name: `\`up\` of 3 nodes, ${title}`, unit: 'ms', values: pairs.map(({ ms }) => ms) },
      { name: `a script with the tools of ${title}`, unit: 'ms', values: pairs.map(({ plain }) => plain) },
      { name: `\`up\` / script, ${title}`, unit: 'x', values: pairs.map(({ ms, plain }) => ms / plain) },
    );
  }
  return figures;
}
