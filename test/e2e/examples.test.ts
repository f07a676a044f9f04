// @module-tag full
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import type { ClusterConnection } from '../../src/cluster/client/cluster-connection.ts';
import { openCluster } from '../../src/modes/open-cluster.ts';
import { commandNames, commands } from '../../src/app/main/commands.ts';
import { root } from '../support/root.ts';
import { enterTempDir, tempDir, until } from '../support/until.ts';
import { wordsOf } from './advice/ways-out.ts';
import { bin, cluster, shell, takeDown, type Shell } from './replab.ts';

/** Those that start or end clusters run where there is none, or one of their own. */
const alone = [
  'up',
  'init',
  'run',
  'sweep',
  'down',
  'lab',
  'smoke',
  'compare',
  'challenge',
  'sim',
  'modes',
  'engines',
  'errors',
  'doctor',
  'version',
] as const satisfies readonly string[];

/** The command that comes before an example, if a healthy cluster with x=1 is not enough. */
const before: Readonly<Record<string, readonly string[]>> = {
  'replab heal': ['isolate', 'n3'],
  'replab heal f1': ['isolate', 'n3'],
  'replab start n3': ['kill', 'n3'],
  'replab start': ['stop', 'n2'],
  'replab resume all': ['pause', 'n2'],
  'replab cas lock mine --delete': ['put', 'lock', 'mine'],
  'replab check l1': ['load', 'register', '--ops', '100', '--rate', 'max'],
  'replab down --keep': ['up', '--nodes', '1'],
  'replab down': ['up', '--nodes', '1'],
};

/** The flags of `up` for those that need a cluster of another kind. */
function flagsFor(run: string): string {
  if (run.startsWith('replab node ')) return '--nodes 3';
  if (/^replab (conflicts|edit|offline|online|topology|home)\b/.test(run)) return '--mode multi-leader';
  if (run.includes('--shard ')) return '--shards 2';
  return / (--w|--r|--all|hints|repair)\b/.test(run) ? '--mode leaderless' : '';
}

/** Those that go on until they are interrupted. */
const endless: readonly string[] = ['replab watch', 'replab watch --json'];

interface Example {
  readonly name: string;
  readonly run: string;
}

async function examplesOf(names: readonly string[]): Promise<readonly Example[]> {
  const lists = names.map(async (name) =>
    (await commands[name].load()).examples.map(({ run }) => ({ name, run })),
  );
  return (await Promise.all(lists)).flat();
}

const bins = tempDir();

beforeAll(() => {
  const script = (name: string, line: string): void => {
    mkdirSync(join(bins, name));
    writeFileSync(join(bins, name, 'replab'), `#!/bin/sh\n${line}\n`);
    chmodSync(join(bins, name, 'replab'), 0o755);
  };
  script('real', `exec '${process.execPath}' '${bin}' "$@"`);
  script('words', `for word; do printf '<%s>' "$word"; done`);
});

type Argv = readonly string[];

const sh = ['sh', '-c'];

function inShell(argv: Argv, script: string, replab: 'real' | 'words', env: Shell['env'] = process.env) {
  const path = `${join(bins, replab)}:${env['PATH']}`;
  const ran = spawnSync(argv[0]!, [...argv.slice(1), script], {
    cwd: tempDir(),
    env: { ...env, PATH: path },
    encoding: 'utf8',
  });
  return { exit: ran.status, stdout: ran.stdout, stderr: ran.stderr };
}

describe('examples mean the same in every shell', () => {
  const bash = ['bash', '-O', 'failglob', '-c'];

  /** The words that each line gives to `replab`. */
  function wordsIn(argv: Argv, lines: readonly string[]): readonly string[] {
    const { stdout, stderr } = inShell(argv, lines.map((line) => `${line}\necho`).join('\n'), 'words');
    expect(stderr).toBe('');
    return stdout.trimEnd().split('\n');
  }

  test('neither globs nor redirections: the words arrive as they stand', async () => {
    const examples = await examplesOf(commandNames);
    expect([...new Set(examples.map(({ name }) => name))]).toEqual(commandNames);
    const lines = examples.map(({ run }) => run);
    const words = wordsIn(sh, lines);
    expect(words).toHaveLength(lines.length);
    expect(words.filter((word) => !word.startsWith('<'))).toEqual([]);
    expect(wordsIn(bash, lines)).toEqual(words);
  });

  test('which an unquoted arrow or an index would not do', () => {
    expect(inShell(sh, 'replab cut n1 -> n2', 'words').stdout).toBe('');
    expect(inShell(bash, 'replab kill @follower[0]', 'words').exit).not.toBe(0);
  });
});

/** The same cluster before each example: healed, running, led by n1, x=1. */
async function restore(healthy: ClusterConnection): Promise<void> {
  const { nodes } = healthy.spec;
  await healthy.request('heal', { ids: null });
  const paused = (await healthy.freshSnapshot()).nodes.filter(({ state }) => state === 'paused');
  await healthy.request('node', { action: 'resume', nodes: paused.map(({ id }) => id) });
  await healthy.request('node', { action: 'start', nodes });
  const { health, options } = await healthy.freshSnapshot();
  if (health.shards[0]?.writers[0] !== 'n1') await healthy.request('promote', { node: 'n1', force: true });
  if (options['sync'] !== 'none')
    await healthy.request('set', { settings: { sync: 'none', 'write-timeout': '5s' } });
}

/** Examples read and write files of the folder that they run in, so the test gets a new one. */
function enterNewFolder(): void {
  // `check` is shown with them.
  cpSync(join(root, 'test/verify/checkers/histories'), enterTempDir(), { recursive: true });
  writeFileSync('crash.replab', 'up --nodes 1\nkill n1\n');
}

/** They name the first fault and the first load of a cluster, so they come first. */
const early: readonly string[] = ['replab heal f1', 'replab check l1'];

/**
 * An example that needs a shell runs as a process. The others run in this one: the tests above prove that a shell
 * passes the same words, and from-up-to-down.test.ts that a process gives the same answer.
 */
async function expectDone({ name, run }: Example, { env, say }: Shell): Promise<void> {
  const [first] = await examplesOf([name]);
  const isTyped = /[|<]/.test(run);
  const { exit, stdout, stderr } = isTyped ? inShell(sh, run, 'real', env) : await say(wordsOf(run).slice(1));
  expect({ run, exit, stdout, stderr }).toMatchObject({ exit: 0 });
  if (run === first!.run) expect({ run, said: stdout + stderr }).not.toEqual({ run, said: '' });
}

// The examples of `attach` and `drill` need servers. They run in engines/attach.test.ts and drill.test.ts.
const apart: readonly string[] = [...alone, 'attach', 'drill'];
const byFlags = Map.groupBy(
  await examplesOf(commandNames.filter((name) => !apart.includes(name))),
  ({ run }) => flagsFor(run),
);

describe('examples work as they stand', () => {
  test('on a cluster', async () => {
    enterNewFolder();
    // Some examples are about regions; distance would only make all of them slower.
    const own = await cluster('--regions', 'us,eu,ap', '--latency', '0ms');
    const healthy = await openCluster({ name: 'c1', root: join(own.env['XDG_STATE_HOME']!, 'replab') });
    const ordered = byFlags
      .get('')!
      .toSorted((a, b) => Number(early.includes(b.run)) - Number(early.includes(a.run)));
    let isChanged = true;
    for (const example of ordered) {
      const { name, run } = example;
      if (isChanged) {
        await restore(healthy);
        await own.ok('put', 'x', '1');
        await own.ok('wait', 'caught-up', '-q');
      }
      const { effectCheck: look } = await commands[name].load();
      // The lines of a `shell` may write.
      isChanged = look !== undefined || name === 'shell' || before[run] !== undefined;
      if (before[run] !== undefined) await own.ok(...before[run]);
      if (endless.includes(run)) await expectEndless(run, own);
      else await expectDone(example, own);
    }
    healthy.close();
  });

  test.for([...byFlags].filter(([flags]) => flags !== ''))(
    'on a cluster with %s',
    async ([flags, examples]) => {
      const own = await cluster(...flags.split(' '));
      for (const example of examples) await expectDone(example, own);
    },
  );

  test.for(alone)('%s, alone', async (name) => {
    enterNewFolder();
    for (const example of await examplesOf([name])) {
      // engines/versions.test.ts runs these commands without a download.
      if (/^replab engines (install|remove) /.test(example.run)) continue;
      const own = shell();
      if (before[example.run] !== undefined) await own.ok(...before[example.run]!);
      await expectDone(example, own);
      await takeDown(own);
    }
  });
});

async function expectEndless(run: string, { start }: Shell): Promise<void> {
  const { child, seen, ended } = start(wordsOf(run).slice(1));
  await until(run, () => seen.stdout !== '', { show: () => seen });
  child.kill('SIGINT');
  expect({ run, ...(await ended) }).toMatchObject({ exit: 130 });
}

test('the shells are there', () => {
  expect(execFileSync('bash', ['-c', 'echo $BASH_VERSION'], { encoding: 'utf8' })).toMatch(/^\d/);
});
