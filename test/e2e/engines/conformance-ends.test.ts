import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, readFileSync, readlinkSync, realpathSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { readRecord, type ClusterRecord } from '../../../src/cluster/state/cluster-record.ts';
import { processesOf } from '../../../src/cluster/state/leftovers.ts';
import { waitGone } from '../../../src/cluster/os/process-identity.ts';
import { isInDownload, listDownloads } from '../../../src/cluster/installations/downloads.ts';
import { databases, engines } from '../../../src/engines/engines.ts';
import { copyPackage } from '../../support/copy-package.ts';
import { longLimitMs } from '../../support/limits.ts';
import { has, isLinux } from '../../support/missing.ts';
import { atEnd, tempDir, until } from '../../support/until.ts';
import { shell } from '../replab.ts';
import { noteFootprint } from './footprint.ts';
import { isEngineInstalled } from './installed.ts';
import type { Engine } from '../../../src/cluster/servers/kind.ts';

const asUser =
  process.getuid?.() === 0 ? ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'] : ['env'];
const hasUser = has(
  'other-user',
  spawnSync(asUser[0]!, [...asUser.slice(1), 'true']).status === 0,
  'root needs setpriv, to become the user nobody',
);

function findRecord(stateHome: string): ClusterRecord {
  const read = readRecord(join(stateHome, 'replab', 'c1'));
  if (read.type !== 'record') throw new Error(`the record is ${read.type}`);
  return read.record;
}

/** Runs replab as a user who is not root. That user may be unable to read the repository, so it gets a copy. */
function openUserShell(server: string | undefined) {
  const home = tempDir();
  chmodSync(home, 0o777);
  copyPackage(home);
  cpSync(process.execPath, join(home, 'node'));
  // Neither can that user enter the cache of this one.
  const download = listDownloads(null, process.env).find((one) => isInDownload(server ?? '', one));
  if (download !== undefined)
    cpSync(download.dir, join(home, 'server'), { recursive: true, verbatimSymlinks: true });
  const env = {
    PATH: `${join(home, 'server/bin')}:${process.env['PATH']}`,
    XDG_STATE_HOME: join(home, 'my state'),
    HOME: home,
    XDG_CACHE_HOME: undefined,
    XDG_RUNTIME_DIR: undefined,
    NODE_COMPILE_CACHE: undefined,
  };
  const run = (...args: string[]) =>
    execa(asUser[0]!, [...asUser.slice(1), join(home, 'node'), join(home, 'bin/replab.js'), ...args], {
      env,
      cwd: home,
    });
  atEnd(async () => void (await run('down', '-c', 'c1').catch(() => {})));
  return { run, stateHome: env.XDG_STATE_HOME };
}

async function expectCleanDeath({ name, database }: Engine): Promise<void> {
  const { run, stateHome } = openUserShell((await database?.find(process.env))?.server);
  await run('up', '--engine', name, '--nodes', '2');
  await run('pause', 'n2');
  const { supervisor, nodes } = findRecord(stateHome);
  expect(statSync(`/proc/${nodes[0]!.process!.pid}`).uid).not.toBe(0);
  const listLeft = noteFootprint(supervisor.pid);
  process.kill(supervisor.pid, 'SIGKILL');
  await until('the end of the cluster', () => listLeft().length === 0, { show: listLeft });
}

async function expectCleanInterrupt(engine: Engine): Promise<void> {
  const stateHome = tempDir();
  const server = (await engine.database?.find(process.env))?.server ?? process.execPath;
  // With `--foreground`, the signal also ends a cluster that gets ready before it.
  const up = shell(stateHome).start(['up', '--engine', engine.name, '--nodes', '2', '--foreground']);
  const runsServer = (): boolean => {
    const proc = `/proc/${findRecord(stateHome).nodes[0]!.process!.pid}`;
    // A server that is a script shows as the first argument of its interpreter.
    const [, script] = readFileSync(`${proc}/cmdline`, 'utf8').split('\0');
    const program = readlinkSync(`${proc}/exe`);
    // The script of a server in Erlang replaces itself with the virtual machine.
    return program === realpathSync(server) || script === server || basename(program) === 'beam.smp';
  };
  await until('the first server', runsServer, { show: () => up.seen });
  const record = findRecord(stateHome);
  const listLeft = noteFootprint(record.supervisor.pid);
  up.child.kill('SIGINT');
  expect((await up.ended).exit).not.toBe(0);
  await until('the end of the cluster', () => listLeft().length + processesOf(record).length === 0, {
    show: listLeft,
  });
}

test.skipIf(!(isLinux() && (await isEngineInstalled('postgres'))))(
  'down frees the shared memory of PostgreSQL if the reaper has died with the supervisor',
  async () => {
    const stateHome = tempDir();
    const { ok } = shell(stateHome);
    await ok('up', '--engine', 'postgres', '--nodes', '1');
    const { supervisor, reaper } = findRecord(stateHome);
    const listLeft = noteFootprint(supervisor.pid);
    for (const { pid } of [reaper!, supervisor]) process.kill(pid, 'SIGKILL');
    await waitGone([supervisor], longLimitMs);
    await ok('down');
    expect(listLeft()).toEqual([]);
  },
);

// An engine that replab brings along cannot be missing.
for (const engine of databases) {
  test(`without ${engine.name}, up exits with 7, and up and engines print the command that installs it`, async () => {
    const { run } = shell();
    const env = { REPLAB_ENGINE_PATH: tempDir() };
    const [up, listed] = await Promise.all([
      run(['up', '--engine', engine.name], { env }),
      run(['engines', engine.name], { env }),
    ]);
    for (const text of [up.stderr, listed.stdout]) expect(text).toContain('REPLAB_ENGINE_PATH');
    const { debian } = engine.packages;
    const command = expect.stringContaining(
      debian === undefined ? `engines install ${engine.name}` : `apt-get install ${debian}`,
    );
    expect(up).toMatchObject({ exit: 7, stderr: command });
    expect(listed).toMatchObject({ exit: 0, stdout: command });
  });
}

for (const engine of engines) {
  describe.skipIf(!(isLinux() && (await isEngineInstalled(engine.name))))(`on ${engine.name}`, () => {
    test.skipIf(!hasUser)(
      'it runs without root, and SIGKILL of the supervisor leaves nothing, even of a paused node',
      () => expectCleanDeath(engine),
    );
    test('Ctrl-C during up leaves nothing', () => expectCleanInterrupt(engine));
  });
}
