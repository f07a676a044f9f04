import { once } from 'node:events';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { databases } from '../../src/engines/engines.ts';
import { reservePorts } from '../../src/cluster/servers/reserve-ports.ts';
import { chooseServerUser } from '../../src/cluster/servers/server-user.ts';
import type { Bench } from './cluster.ts';
import { repeat, timed, type Figure } from './measure.ts';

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
      const plain = await timePlainCluster(engine.name, installation.server);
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

async function timePlainCluster(engine: string, server: string): Promise<number> {
  const dir = mkdtempSync(join(tmpdir(), 'rl-plain-'));
  // The user of the servers may not be able to read the repository.
  const script = join(dir, 'start.sh');
  copyFileSync(new URL('fixtures/plain-cluster.sh', import.meta.url), script);
  const user = await chooseServerUser({ refusesRoot: true });
  await user.adopt(dir);
  const ports = (await reservePorts(6)).map(String);
  const [program, ...args] = [...user.prefix, 'sh', script, engine, server, dir, ...ports];
  const child = execa(program!, args, { cwd: dir, env: { PATH: process.env['PATH'] }, extendEnv: false });
  try {
    const { ms } = await timed(() => Promise.race([once(child.stdout, 'data'), child]));
    child.stdin.end();
    await child;
    return ms;
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
