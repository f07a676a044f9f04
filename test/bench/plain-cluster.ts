import { once } from 'node:events';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { reservePorts } from '../../src/cluster/servers/process/reserve-ports.ts';
import { chooseServerUser } from '../../src/cluster/servers/process/server-user.ts';
import { postgresEngine } from '../../src/engines/postgres/postgres.ts';
import { runProcess, timed } from './measure.ts';

/** Three servers that a script has started with the engine's own tools. They have no proxy between them. */
export interface PlainCluster {
  readonly startMs: number;
  /** The port of the first server, which the others follow. */
  readonly port: number;
}

export async function withPlainCluster<T>(
  engine: string,
  server: string,
  work: (cluster: PlainCluster) => T | Promise<T>,
): Promise<T> {
  const dir = mkdtempSync(join(tmpdir(), 'rl-plain-'));
  // The user of the servers may not be able to read the repository.
  const script = join(dir, 'start.sh');
  copyFileSync(new URL('fixtures/plain-cluster.sh', import.meta.url), script);
  const user = await chooseServerUser({ refusesRoot: true });
  await user.adopt(dir);
  const ports = await reservePorts(6);
  const [program, ...args] = [...user.prefix, 'sh', script, engine, server, dir, ...ports.map(String)];
  const child = execa(program!, args, { cwd: dir, env: { PATH: process.env['PATH'] }, extendEnv: false });
  try {
    const { ms } = await timed(() => Promise.race([once(child.stdout, 'data'), child]));
    return await work({ startMs: ms, port: ports[0]! });
  } finally {
    child.stdin.end();
    await child.finally(() => rmSync(dir, { recursive: true, force: true }));
  }
}

/** Runs psql or pgbench at the primary. */
export type PostgresTool = (program: string, args: readonly string[], options?: string) => Promise<string>;

/** Gives no figures if PostgreSQL is missing. */
export async function withPlainPostgres<T>(
  work: (tool: PostgresTool) => Promise<readonly T[]>,
): Promise<readonly T[]> {
  const installation = await postgresEngine.find(process.env);
  if (installation === null) {
    console.error('  no PostgreSQL here: it is skipped');
    return [];
  }
  return await withPlainCluster('postgres', installation.server, ({ port }) => {
    const address = ['-h', '127.0.0.1', '-p', String(port), '-U', 'postgres'];
    return work((program, args, options = '') =>
      runProcess(join(dirname(installation.server), program), [...address, ...args], {
        PGDATABASE: 'postgres',
        PGOPTIONS: options,
      }),
    );
  });
}
