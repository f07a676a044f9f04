import { spawnSync } from 'node:child_process';
import { copyFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { loadStyle } from '../../src/app/cli/output.ts';
import { parseWords } from '../../src/app/cli/parse.ts';
import type { Context } from '../../src/app/cli/command.ts';
import { commandNames, commands } from '../../src/app/main/commands.ts';
import { replab as app } from '../../src/app/main/replab.ts';
import { plain, type Style } from '../../src/lib/style.ts';
import { killIdentity } from '../../src/cluster/os/process-identity.ts';
import { longLimitMs } from '../support/limits.ts';
import { isLinux } from '../support/missing.ts';
import { enterTempDir, tempDir } from '../support/until.ts';
import { createChoiceRng } from '../../src/lib/choice-rng.ts';
import { changing } from '../app/commands/changing.ts';
import { recordIn } from './remains.ts';
import { bin, cluster, shell } from './replab.ts';
import { splitWords } from '../../src/lib/shell-words.ts';

/** A line of each command that asks the supervisor, without the command's name. */
const asking = {
  reset: '',
  status: '',
  watch: '--plain',
  events: '',
  log: '',
  diff: '',
  put: 'x 1',
  get: 'x',
  ring: 'x',
  hints: '',
  repair: '',
  conflicts: '',
  topology: '',
  home: '',
  offline: 'n1',
  online: 'n1',
  edit: 'x add a',
  chaos: '',
  del: 'x',
  incr: 'x',
  cas: 'x 1 2',
  kill: 'n1',
  stop: 'n1',
  start: 'n1',
  restart: 'n1',
  pause: 'n1',
  resume: 'n1',
  partition: 'n1/n2',
  cut: 'n1:n2',
  isolate: 'n1',
  link: 'n1:n2 --delay 5ms',
  heal: '',
  faults: '',
  trap: 'hang',
  skew: 'n1 --offset 1s',
  limit: 'n1 10/s',
  disk: 'n1 full',
  promote: 'n2',
  failover: '',
  switchover: '',
  lost: '',
  node: 'add',
  set: 'sync=1',
  expect: 'true',
  wait: 'leader',
  load: 'counter --ops 1',
  token: 'show alice',
  sql: 'VALUES(1)',
  skip: 'n2',
  checkpoint: '',
  sink: 'json:copy',
  url: '',
} as const satisfies Partial<Record<string, string>>;

/** Those that look at files, or at nothing, or have a test of their own (`up`, `run`, `attach`, `down`). */
const others: readonly string[] = [
  'init',
  'lab',
  'smoke',
  'compare',
  'playground',
  'pbs',
  'up',
  'run',
  'drill',
  'sweep',
  'down',
  'ls',
  'logs',
  'report',
  'expect-exit',
  'check',
  'sim',
  'modes',
  'engines',
  'attach',
  'errors',
  'doctor',
  'completion',
  'shell',
  'version',
];

/** A command without a line in this file runs with its first example that needs no shell. */
async function listExamplesBesides(named: readonly string[]) {
  const lines = commandNames
    .filter((name) => !named.includes(name))
    .map(async (name) => {
      for (const { run } of (await commands[name].load()).examples) {
        const split = splitWords(run);
        if (split.type === 'words') return split.words.slice(1).map(({ text }) => text);
      }
      throw new Error(`${name} needs an example without a pipe`);
    });
  return await Promise.all(lines);
}

describe('whatever the command', () => {
  test('--timeout ends it when nobody answers, with what to do, and no stack', async () => {
    const { env, say } = await cluster('--nodes', '2');
    const { supervisor } = recordIn(env, 'c1');
    killIdentity(supervisor, 'SIGSTOP');
    const lines = Object.entries(asking).map((line) => line.join(' ').trim().split(' '));
    const examples = await listExamplesBesides([...Object.keys(asking), ...others]);
    for (const words of [...lines, ...examples]) {
      const [name] = words;
      const ran = await say([...words, '--timeout', '100ms']);
      // An example may need no supervisor.
      if (examples.includes(words) && ran.exit === 0) continue;
      expect({ name, ...ran }).toMatchObject({ name, exit: 5, stdout: '' });
      expect(ran.stderr).toMatch(/^replab: .+\n {2}why: .+\n {2}fix: .+\n$/);
    }
    killIdentity(supervisor, 'SIGCONT');
  });
});

test.runIf(isLinux())('what cannot be written is no success: exit 70, and why', async () => {
  const { env, ok } = await cluster('--nodes', '1');
  await ok('put', 'x', '1');
  const replab = `'${process.execPath}' '${bin}'`;
  const file = join(tempDir(), 'out');
  for (const line of [
    `${replab} --help > /dev/full`,
    `${replab} status > /dev/full`,
    `${replab} get x --json > /dev/full`,
    `${replab} events --follow > /dev/full`,
    `${replab} watch --plain > /dev/full`,
    `echo ls | ${replab} shell > /dev/full`,
    `${replab} check manual --export /dev/full`,
    // The note that says which node answered.
    `${replab} get x 2> /dev/full`,
    // The first bytes fit.
    `ulimit -f 1; ${replab} --help > '${file}'`,
  ]) {
    const { status, stderr } = spawnSync('bash', ['-c', line], { env, encoding: 'utf8' });
    expect({ line, status }).toEqual({ line, status: 70 });
    if (!line.includes('2>')) expect(stderr).toMatch(/could not be written\.\n {2}why: (ENOSPC|EFBIG)/);
  }
});

/** Commands that print a screen, or the output of other command lines. */
const withoutText: readonly string[] = ['watch', 'lab', 'shell', 'expect-exit'];

test('in colour, every command says what it says without', async () => {
  const { env } = await cluster('--nodes', '3', '--regions', 'eu,us,ap', '--latency', '0ms');
  const root = join(env['XDG_STATE_HOME']!, 'replab');
  const colour = await loadStyle(true);
  const history = join(import.meta.dirname, '../verify/checkers/histories/register.ndjson');
  // Commands such as `init` write into the current directory.
  copyFileSync(history, join(enterTempDir(), 'register.ndjson'));
  const lines = [
    ...['put x 1', 'put x 2', 'incr n', 'get x --as alice', 'token show alice', 'cas x 1 3', 'del x'],
    ...['sql VALUES(1,NULL)', 'skip n2', 'checkpoint', 'sink json:copy', 'url'],
    // Without the first: the cluster is up already.
    ...changing.slice(1).map(([line]) => line),
    ...[
      'ring x',
      'isolate n3',
      'ls',
      'status',
      'events',
      'logs n1',
      'log',
      'diff',
      'lost',
      'faults',
      'expect true',
      'wait leader',
    ],
    ...[
      'modes',
      'engines',
      'engines etcd',
      'errors',
      'errors behind',
      'doctor',
      'completion bash',
      'version',
    ],
    'check register.ndjson --as linearizable',
    'run --nodes 1 -- false',
    'drill --serve sleep\t600 --ready true -- false',
    'sweep --nodes 1 --only 1:lose-reply -- replab put x 1 --as-app',
    'init',
    'sim --seeds 1 --steps 100',
    `report -o ${join(root, '../page.html')}`,
    ...['pbs --w 1 --r 1', 'chaos --plan', 'down', 'up --mode leaderless', 'hints', 'repair'],
    ...['down', 'up --mode multi-leader', 'offline n2', 'put x 1 --at n2', 'edit x add a', 'online n2'],
    ...['wait converged', 'conflicts', 'topology', 'home x n2'],
  ].map((line) => line.split(' '));
  const examples = await listExamplesBesides([...lines.map(([name]) => name!), ...withoutText, 'attach']);
  if (examples.length > 0) lines.push(['down'], ['up'], ['put', 'x', '1'], ...examples);
  const seen = new Set<string>();
  for (const line of lines) {
    const [name, ...words] = line as [string, ...string[]];
    const command = await commands[name].load();
    const result = await command.run(contextIn(root), parseWords(command, words).input);
    const texts = [];
    if (result.kind === 'document')
      texts.push((style: Style) => result.text(style) + (result.closing?.(style, false) ?? ''));
    if (result.kind === 'stream') for await (const { text } of result.items) texts.push(text);
    for (const text of texts)
      expect({ line, text: stripVTControlCharacters(text(colour) ?? '') }).toEqual({
        line,
        text: text(plain) ?? '',
      });
    seen.add(name);
  }
  // `attach` needs a database that runs elsewhere. It prints the table of `status`.
  expect(new Set([...seen, ...withoutText, 'attach'])).toEqual(new Set(commandNames));
});

function contextIn(root: string): Context {
  return {
    ...{ cluster: 'c1', root, timeoutMs: longLimitMs, rng: createChoiceRng(1), last: null, bound: false },
    signal: new AbortController().signal,
    ...{ typedCluster: null, startsPrograms: true, takeSignals: () => () => {}, logLine: () => {} },
    progress: () => {},
    announce: () => {},
    warn: () => {},
    show: () => {},
    stdin: () => Promise.resolve(Buffer.alloc(0)),
    // So `smoke` reports scripts that fail at their first line.
    invoke: () => Promise.resolve({ exit: 1, out: '', err: 'It runs no other command.', document: null }),
    terminal: {
      app,
      output: { out() {}, err() {}, json: false, quiet: true, style: plain, rng: null },
      allowsScreen: false,
      onScreenOpen: () => {},
      print: () => Promise.reject(new Error('it prints nothing itself')),
    },
  };
}

test('a mistake is what, why and fix, with a guess at what was meant', async () => {
  const { say } = await cluster('--nodes', '2');
  for (const [line, says] of [
    ['kill 2', '"2" is neither a node nor a selector. Did you mean n2?'],
    ['lag', 'DURATION is missing'],
    ['lag 0', 'A lag must be longer than 0.'],
    ['kill @folowers', 'Did you mean @followers?'],
    ['isolate 2', 'Did you mean n2?'],
    ['limit n2 10', 'Did you mean 10/s?'],
    ['link n1:n2 --latency 100ms', 'use --delay 100ms'],
    ['lag @followers 2h', 'such as 2s.\n'],
    ['wait caugt-up', 'Did you mean caught-up?'],
    ['kill', 'NODE is missing: nodes or selectors'],
    ['get x y', 'get takes only KEY; you gave: x, y.'],
    ['set sync=foo', '"foo" is not a valid value for sync.'],
    ['set snyc=1', 'These settings can change on a running cluster: sync, '],
    ['heal f9', 'There is no fault f9.'],
  ] as const) {
    const { exit, stderr } = await say(line.split(' '));
    expect({ line, exit }).toEqual({ line, exit: line.startsWith('heal') ? 4 : 3 });
    expect(stderr).toContain(says);
  }
});

test('commands have defaults for their arguments, and selectors need no @', async () => {
  const { ok, json, run } = await cluster('--nodes', '3');
  expect(await json('load', '--ops', '20', '--rate', 'max')).toMatchObject({ workload: 'register' });
  expect(await ok('lag', '2s')).toContain('lag @followers 2s');
  expect((await run(['lag', '500'])).stderr).toContain('"500" is not a duration. It needs a unit');
  expect(await ok('lag', 'followers', '1s')).toContain('lag @followers 1s');
  expect(await ok('partition', 'leader/followers')).toContain('partition n1/n2,n3');
  await ok('heal');

  expect(await ok('start')).toContain('No node is down.');
  expect(await ok('kill', 'leader', 'follower.1')).toMatch(/^n1 killed.*\nn3 killed/);
  await ok('pause', 'n2');
  expect(await ok('heal')).toMatch(/still down, until `replab start`: n1.*n3\nstill paused, .*resume`: n2/);
  await ok('resume', 'n2');
  expect(await ok('start')).toMatch(/^n1 started\nn3 started\n/);
});

test('colour is for terminals, or where it is forced', async () => {
  const { run } = shell();
  expect((await run(['--help'], { env: { NO_COLOR: '' } })).stdout).not.toContain('\u001B[');
  const forced = await run(['ls', '--nonsense'], { env: { NO_COLOR: '', FORCE_COLOR: '1' } });
  expect(forced.stderr).toContain('There is no option --nonsense.');
  expect((await run(['--help'], { env: { NO_COLOR: '', FORCE_COLOR: '1' } })).stdout).toContain('\u001B[');
  expect((await run(['--help'], { env: { NO_COLOR: '1', FORCE_COLOR: '1' } })).stdout).not.toContain(
    '\u001B[',
  );
});
