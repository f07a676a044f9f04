/** Runs a copy of `.ci/run` in a clone in which each program that installs or tests is a stand-in. */
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { areaNames } from '../../.config/test/areas.ts';
import { installed } from '../support/installed.ts';
import { root } from '../support/root.ts';
import { tempDir, until } from '../support/until.ts';

const installers = [
  '.config/setup.sh',
  'docs/site/setup.sh',
  'bin/replab',
  'bin/docker-compose',
  'bin/apt-get',
];

/** Lets a stand-in run until the test writes the file `go`, or deletes the clone. */
const awaitGo = 'while [ -e calls ] && [ ! -e go ]; do sleep 0.02; done';

/** `scripts` replace stand-ins, by their path. Each stand-in notes what happens in the file `calls`. */
function startRun(args: readonly string[], scripts: Readonly<Record<string, string>> = {}) {
  const clone = tempDir();
  const policy = join(clone, 'policy-rc.d');
  const standIns: Record<string, string> = {
    ...Object.fromEntries(installers.map((path) => [path, `echo ${path} >>calls`])),
    '.config/check-node.sh': '',
    // The user is root, and packages are missing.
    'bin/id': 'echo 0',
    'bin/ruby': 'exit 1',
    'bin/python3': 'exit 1',
    'bin/npm': 'echo "2 passed, 0 failed"',
    ...scripts,
  };
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(clone, path)), { recursive: true });
    writeFileSync(join(clone, path), text, { mode: 0o755 });
  };
  for (const [path, script] of Object.entries(standIns)) write(path, `#!/bin/sh\n${script}\n`);
  const original = readFileSync(join(root, '.ci/run'), 'utf8');
  if (!original.includes('policy=/usr/sbin/policy-rc.d\n'))
    throw new Error(
      'Adapt this test to the path of policy-rc.d in .ci/run, or it would write the real file.',
    );
  write('.ci/run', original.replace('/usr/sbin/policy-rc.d', policy).replace('/usr/bin/python3', 'python3'));
  write('calls', '');
  mkdirSync(join(clone, '.config/test'));
  copyFileSync(join(root, '.config/test/areas.ts'), join(clone, '.config/test/areas.ts'));

  const env = { PATH: `${join(clone, 'bin')}:${process.env['PATH']}` };
  // Without pipes, the promise settles when the script exits, and does not wait for its children.
  const output = join(clone, 'output');
  const command = ['-c', 'exec .ci/run "$@" >output 2>&1', 'sh', ...args];
  return {
    run: execa('sh', command, { cwd: clone, env, stdio: 'ignore', reject: false }),
    policy,
    readCalls: (): string[] => readFileSync(join(clone, 'calls'), 'utf8').split('\n').slice(0, -1),
    readOutput: (): string => readFileSync(output, 'utf8'),
    go: (): void => write('go', ''),
  };
}

test.for(['postgress', 'core cor', 'full core', ''])(
  'the arguments %j are refused before anything is installed',
  async (line) => {
    const { run, readCalls, readOutput } = startRun(line.split(' '));
    expect((await run).exitCode).toBe(3);
    expect(readOutput(), 'Make .ci/run list the areas of .config/test/areas.ts').toContain(
      `The areas are: ${areaNames.join(', ')}\n`,
    );
    expect(readCalls()).toEqual([]);
  },
);

test.for([
  { args: [], count: '2 passed, 0 failed', last: '4 passed, 0 failed', exit: 0 },
  { args: ['full'], count: '2 passed, 1 failed', last: '2 passed, 1 failed', exit: 1 },
  { args: areaNames, count: '2 passed, 0 failed', last: '2 passed, 0 failed', exit: 0 },
])('a run of $args ends with "$last"', async ({ args, count, last, exit }) => {
  const { run, readOutput } = startRun(args, { 'bin/npm': `echo "${count}"` });
  expect((await run).exitCode).toBe(exit);
  expect(readOutput().split('\n').at(-2)).toBe(last);
});

test('the tests find the Compose that the script downloads', async () => {
  const { run, readCalls } = startRun(['core'], { 'bin/npm': 'echo "$PATH" >>calls' });
  await run;
  expect(readCalls()).toContainEqual(expect.stringMatching(/replab-test\/compose\/bin$/));
});

test.for([
  ['SIGTERM', 143],
  ['SIGINT', 130],
  ['SIGHUP', 129],
] as const)('%s ends a child of npm, and the state directory outlasts it', async ([signal, exit]) => {
  const { run, readCalls, go } = startRun(['core'], {
    // npm dies at once, and leaves its child behind.
    'bin/npm': 'vitest & wait',
    'bin/vitest': `
      exec >/dev/null 2>&1
      trap 'echo ending >>calls; ${awaitGo}; ls -d "$XDG_STATE_HOME" >>calls; exit' TERM
      echo vitest >>calls
      ${awaitGo}`,
  });
  await until('the tests', () => readCalls().includes('vitest'));
  run.kill(signal);
  await until('the signal to arrive', () => readCalls().includes('ending'));
  go();

  expect((await run).exitCode).toBe(exit);
  const [previous, stateHome] = readCalls().slice(-2);
  expect(previous).toBe('ending');
  expect(existsSync(stateHome!), 'Make .ci/run remove its state directory after a signal').toBe(false);
});

test.runIf(installed(['setsid'], 'apt install util-linux'))(
  'SIGTERM ends `npm ci` at once, lets apt-get finish under its policy, and starts no further one',
  async () => {
    const { run, policy, readCalls, go } = startRun([], {
      '.config/setup.sh': `trap 'echo setup ended >>calls; exit' TERM; echo setup >>calls; ${awaitGo}`,
      // After this failure, the script would try each package alone.
      'bin/apt-get': `[ "$1" = install ] || exit 0; echo apt >>calls; ${awaitGo}; ls policy-rc.d >>calls; exit 100`,
    });
    await until('both installations', () => readCalls().length === 2);
    run.kill('SIGTERM');
    await until('the end of `npm ci`', () => readCalls().includes('setup ended'));
    go();

    expect((await run).exitCode).toBe(143);
    expect(readCalls().slice(2)).toEqual(['setup ended', 'policy-rc.d']);
    expect(existsSync(policy), 'Make .ci/run remove its policy-rc.d after a signal').toBe(false);
  },
);
