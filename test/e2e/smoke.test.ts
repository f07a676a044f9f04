import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { codeBlocksOf } from '../house/markdown.ts';
import { expectSample } from '../house/samples.ts';
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { kept, type RunDocument } from './labs.ts';
import { shell, type RunOptions, type Shell } from './replab.ts';

const modes = ['single-leader', 'multi-leader', 'leaderless'];

async function runJson(own: Shell, words: readonly string[], options?: RunOptions) {
  const { exit, stdout, stderr } = await own.run([...words, '--json'], options);
  const { labs } = JSON.parse(stdout) as RunDocument;
  const failures = labs.flatMap(({ steps }) => steps.filter(({ verdict }) => verdict !== 'passed'));
  return { exit, labs, failures, stderr };
}

async function expectNothingLeft(own: Shell) {
  expect(kept(own)).toEqual([]);
  expect((await own.run(['doctor', '--expect-clean'])).exit).toBe(0);
}

describe('smoke', () => {
  test('passes in all modes, prints a line for each step, writes JUnit, and leaves nothing', async () => {
    const own = shell();
    const junit = join(tempDir(), 'smoke.xml');
    const { exit, stdout } = await own.run(['smoke', '--junit', junit, '--seed', '7']);
    expect(exit, stdout).toBe(0);
    // A step of less than 10 ms has no duration.
    expectSample('docs/ci.md', 'replab smoke', stdout, [/ +\d+ms$/gm]);
    expect(stdout.match(/(?<=^passed {2})[\w-]+/gm)).toEqual(modes);
    for (const run of stdout.split(/^passed .*/m).slice(0, modes.length)) {
      const commands = run.match(/(?<=^ {2}ok +\d+ +)[a-z]+/gm);
      expect(commands, run).toEqual(expect.arrayContaining(['kill', 'partition', 'heal', 'diff']));
    }
    const steps = stdout.match(/^ {2}ok /gm).length;
    expect(readFileSync(junit, 'utf8')).toContain(`tests="${steps}" failures="0" errors="0"`);
    await expectNothingLeft(own);
  });

  // The nodes still agree, so only the checks of the acknowledged writes can find this fault.
  test.for(modes)('%s fails if all nodes damage the same write, and leaves nothing', async (mode) => {
    const own = shell();
    const preload = join(import.meta.dirname, 'fixtures/damaging-node.cjs');
    const env = { NODE_OPTIONS: `--require "${preload}"` };
    const { exit, labs, failures } = await runJson(own, ['smoke', '--mode', mode], { env });
    expect([exit, labs.length]).toEqual([1, 1]);
    expect(failures).toMatchObject([
      { text: `expect 'last.value = "before-crash"'`, said: expect.stringContaining('BEFORE-CRASH') },
    ]);
    await expectNothingLeft(own);
  });

  test.for([
    ['single-leader', '--sync 1', '--sync none'],
    ['leaderless', '--w 2 --r 2', '--w 1 --r 2'],
  ])('%s fails if a node acknowledges a write alone', { tags: 'full' }, async ([mode, strong, weak]) => {
    const file = join(tempDir(), 'weak.replab');
    const script = readFileSync(join(root, `labs/smoke/${mode}.replab`), 'utf8');
    // A slow machine must not make the write fail by its timeout.
    writeFileSync(file, script.replace(strong, weak).replace(' --timeout 1s', ''));
    const { exit, failures } = await runJson(shell(), ['lab', 'run', file]);
    expect(exit).toBe(1);
    expect(failures[0].said).toMatch(/^The command succeeded, but `!` expects it to fail/);
  });

  test.for([
    { engine: 'postgres', count: 1 },
    { engine: 'redis', count: 1 },
    { engine: 'mariadb', count: 2 },
    { engine: 'mysql', count: 1 },
    { engine: 'etcd', count: 1 },
    { engine: 'couchdb', count: 2 },
  ])('passes on $engine', { tags: 'full' }, async ({ engine, count }, { skip }) => {
    if (!(await isEngineInstalled(engine))) skip();
    // PostgreSQL has several leaders only from version 16 on.
    const mode = engine === 'postgres' ? ['--mode', 'single-leader'] : [];
    const { exit, labs, failures } = await runJson(shell(), ['smoke', '--engine', engine, ...mode]);
    expect([exit, failures]).toEqual([0, []]);
    expect(labs).toHaveLength(count);
  });

  test(
    'passes in both modes of PostgreSQL, or names --mode if it is too old',
    { tags: 'full' },
    async ({ skip }) => {
      if (!(await isEngineInstalled('postgres'))) skip();
      const { exit, stdout, stderr } = await shell().run(['smoke', '--engine', 'postgres']);
      const isTooOld = stderr.includes('The mode multi-leader cannot be tested');
      expect(exit).toBe(isTooOld ? 8 : 0);
      expect(stdout + stderr).toContain(isTooOld ? '--mode single-leader' : '2 runs: 2 passed');
    },
  );

  test('refuses a mode that the engine lacks', async () => {
    const { exit, stderr } = await shell().run(['smoke', '--engine', 'redis', '--mode', 'leaderless']);
    expect(exit).toBe(3);
    expect(stderr).toContain('The engine redis has no mode leaderless. It has single-leader.');
  });

  test('a run that cannot begin does not leave the JUnit file of an earlier one', async () => {
    const junit = join(tempDir(), 'smoke.xml');
    writeFileSync(
      junit,
      '<?xml version="1.0"?>\n<testsuites name="replab lab run" tests="1" failures="0" errors="0"/>',
    );
    const env = { REPLAB_ENGINE_PATH: tempDir() };
    expect((await shell().run(['smoke', '--engine', 'redis', '--junit', junit], { env })).exit).toBe(7);
    expect(readFileSync(junit, 'utf8')).toContain('errors="1"');
  });
});

test('the script of the README and the manual passes as shown', async () => {
  const cwd = tempDir();
  const [script] = codeBlocksOf('README.md', 'plain');
  expect(codeBlocksOf('docs/writing-labs.md', 'plain')[0]).toBe(script);
  writeFileSync(join(cwd, 'crash.replab'), script);
  const { exit, stdout } = await shell().run(['lab', 'run', 'crash.replab', '--ci', '--seed', '7'], { cwd });
  expect(exit, stdout).toBe(0);
  // A step of less than 10 ms has no duration, in the sample or in this run.
  const durations = / +[\d.]+m?s$/gm;
  expectSample('docs/writing-labs.md', 'crash.replab', stdout.replaceAll(durations, ''), [durations]);
});

test('no script passes by a slip, and those with a split brain or a reset link pass', async () => {
  const cwd = tempDir();
  const verdicts = {
    'put x 1\n! put x 2 --at n22': 'mistake',
    '! put x 2 -c typo': 'mistake',
    '! sql "INSRT INTO t VALUES (1)"': 'mistake',
    'expect \'$count(nodes[id="n11" and role="leader"]) = 0\'': 'mistake',
    "expect '$exists(options.synk) = false'": 'mistake',
    '! wait leader --after 9999 --timeout 100ms': 'mistake',
    'isolate n2 --reset': 'inconclusive',
    'isolate n2 --reset\nput x 1': 'passed',
    'partition n1/n2\npromote n2 --force': 'passed',
    'node rm n2\nexpect \'$count(nodes[id="n2"]) = 0\'': 'passed',
  };
  for (const [i, lines] of Object.keys(verdicts).entries())
    writeFileSync(join(cwd, `${i}.replab`), `up --nodes 2\n${lines}`);
  const { labs } = await runJson(shell(), ['lab', 'run', '.'], { cwd });
  expect(labs.map(({ verdict }) => verdict)).toEqual(Object.values(verdicts));
});

test('a folder of scripts is a test suite, with the line of each failure and mistake', async () => {
  const cwd = tempDir();
  mkdirSync(join(cwd, 'tests'));
  const scripts = {
    'Fail over.replab': 'up --sync 1\nput x 1\nkill n1\nfailover\nget x\nexpect \'last.value = "1"\'\n',
    'negated.md': '# A read\n\n```sh\nreplab up --nodes 1\n! replab get a\n```\n',
    'typos.replab': 'up\nkil n1\nheal --al\n',
  };
  for (const [name, text] of Object.entries(scripts)) writeFileSync(join(cwd, 'tests', name), text);
  const own = shell();
  const words = ['lab', 'run', 'tests', '--junit', 'out.xml', '--report', 'out.html'];
  const { exit, labs, failures } = await runJson(own, words, { cwd });
  expect(exit).toBe(3);
  expect(Object.fromEntries(labs.map(({ file, verdict }) => [file, verdict]))).toEqual({
    'tests/Fail over.replab': 'passed',
    'tests/negated.md': 'failed',
    'tests/typos.replab': 'mistake',
  });
  expect(failures.map(({ line, said }) => `${line} ${said.split('\n')[0]}`)).toEqual([
    '2 There is no command "kil". Did you mean kill?',
    expect.stringMatching(/^3 There is no option --al/),
    '5 The command succeeded, but `!` expects it to fail.',
  ]);
  expect(readFileSync(join(cwd, 'out.xml'), 'utf8')).toContain('tests="10" failures="1" errors="2"');
  expect(readFileSync(join(cwd, 'out.html'), 'utf8')).toContain('kill n1');
  expect(await own.json('ls')).toMatchObject({ clusters: [] });
});
