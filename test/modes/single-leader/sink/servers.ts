import { execFileSync, spawn, spawnSync, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, mkdtempSync, readdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { reservePorts } from '../../../../src/cluster/servers/process/reserve-ports.ts';
import { installed } from '../../../support/installed.ts';
import { atEnd, tempDir, until } from '../../../support/until.ts';

/** Debian keeps the programs of the server outside the PATH. */
const debian = '/usr/lib/postgresql';
const version = existsSync(debian) ? readdirSync(debian).at(-1) : undefined;
const serverProgram = (name: string): string =>
  version === undefined ? name : join(debian, version, 'bin', name);

export const hasRedis = () => installed(['redis-server'], 'on Debian: apt-get install redis-server');
export const hasPostgres = () =>
  installed(['psql', serverProgram('initdb')], 'on Debian: apt-get install postgresql');

/** Registers a clean-up. The last one runs first. */
type Defer = (clean: () => Promise<void>) => void;

/** Starts a server that ends with the test, and returns its URL. */
export async function startRedis(): Promise<string> {
  const dir = tempDir();
  const [port] = await reservePorts(1);
  const words = ['--bind', '127.0.0.1', '--port', String(port), '--save', '', '--dir', dir];
  await serve('redis-server', [...words, '--requirepass', 's@cret'], {}, atEnd);
  return `redis://:s%40cret@127.0.0.1:${port}/2`;
}

/** As `startRedis`. `atEnd` does not work in a hook, so a hook passes a `defer` of its own. */
export async function startPostgres(settings: readonly string[] = [], defer: Defer = atEnd): Promise<string> {
  const dir = mkdtempSync(join(tmpdir(), 'rl-'));
  defer(() => rm(dir, { recursive: true, force: true }));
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
    defer,
  );
  const url = `postgres:///postgres?host=${dir}&user=lab`;
  await until('PostgreSQL to answer', () => spawnSync('psql', ['-Xc', '', url]).status === 0);
  return url;
}

/** Throws if the server ends before it is ready. */
async function serve(
  program: string,
  words: readonly string[],
  options: SpawnOptions,
  defer: Defer,
): Promise<void> {
  const child = spawn(program, words, options);
  const closed = once(child, 'close');
  defer(async () => {
    child.kill('SIGINT');
    await closed;
  });
  let said = '';
  for (const output of [child.stdout!, child.stderr!])
    output.on('data', (data: Buffer) => (said += data.toString()));
  await until(program, () => child.exitCode !== null || /ready to accept/i.test(said), { show: () => said });
  if (child.exitCode !== null) throw new Error(`${program} does not start: ${said}`);
}
