import { execFileSync, spawn, spawnSync, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, readdirSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { installed } from '../../../support/installed.ts';
import { atEnd, tempDir, until } from '../../../support/until.ts';

/** Debian keeps the programs of the server outside the PATH. */
const debian = '/usr/lib/postgresql';
const version = existsSync(debian) ? readdirSync(debian).at(-1) : undefined;
const serverProgram = (name: string): string =>
  version === undefined ? name : join(debian, version, 'bin', name);

export const hasRedis = installed(['redis-server'], 'on Debian: apt-get install redis-server');
export const hasPostgres = installed(
  ['psql', serverProgram('initdb')],
  'on Debian: apt-get install postgresql',
);

/** Starts a server that ends with the test, and returns its URL. */
export async function startRedis(): Promise<string> {
  const dir = tempDir();
  // Redis cannot let the kernel choose a port, and another process may take a free one first.
  for (let tries = 0; tries < 5; tries += 1) {
    const probe = createServer().listen(0, '127.0.0.1');
    await once(probe, 'listening');
    const { port } = probe.address() as AddressInfo;
    await once(probe.close(), 'close');
    const words = ['--bind', '127.0.0.1', '--port', String(port), '--save', '', '--dir', dir];
    if (await serve('redis-server', [...words, '--requirepass', 's@cret'], {}))
      return `redis://:s%40cret@127.0.0.1:${port}/2`;
  }
  throw new Error('redis-server does not start');
}

export async function startPostgres(settings: readonly string[] = []): Promise<string> {
  const dir = tempDir();
  // PostgreSQL refuses to run as root.
  const nobody = 65_534;
  const isRoot = process.getuid?.() === 0;
  if (isRoot) chownSync(dir, nobody, nobody);
  const options = { cwd: dir, ...(isRoot && { uid: nobody, gid: nobody }) };
  const data = join(dir, 'data');
  execFileSync(
    serverProgram('initdb'),
    ['-D', data, '-U', 'lab', '-A', 'trust', '-E', 'UTF8', '--locale=C', '-N'],
    options,
  );
  await serve(
    serverProgram('postgres'),
    ['-D', data, '-k', dir, '-h', '', '-F', ...settings.map((one) => `--${one}`)],
    options,
  );
  const url = `postgres:///postgres?host=${dir}&user=lab`;
  await until('PostgreSQL to answer', () => spawnSync('psql', ['-Xc', '', url]).status === 0);
  return url;
}

/** False if the server ends before it is ready. */
async function serve(program: string, words: readonly string[], options: SpawnOptions): Promise<boolean> {
  const child = spawn(program, words, options);
  const closed = once(child, 'close');
  atEnd(async () => {
    child.kill('SIGINT');
    await closed;
  });
  let said = '';
  for (const output of [child.stdout!, child.stderr!])
    output.on('data', (data: Buffer) => (said += data.toString()));
  await until(program, () => child.exitCode !== null || /ready to accept/i.test(said), { show: () => said });
  return child.exitCode === null;
}
