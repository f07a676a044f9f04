// @module-tag full
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { codeBlocksOf } from '../house/markdown.ts';
import { expectSample } from '../house/samples.ts';
import { sourcesIn } from '../house/sources.ts';
import { longLimit } from '../support/limits.ts';
import { has } from '../support/missing.ts';
import { works } from './engines/foreign-program.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { copyExample, hasPytest } from './example-copy.ts';
import { cluster } from './replab.ts';

const hasPython = hasPytest();
const hasPgBouncer = has(
  'pgbouncer',
  await works('sh', '-c', 'PATH=$PATH:/usr/sbin pgbouncer -V'),
  'apt install pgbouncer',
);

const vitest = ['npx', 'vitest', 'run'];
const uuid = /[\da-f-]{36}/g;

/** `bugs`: for each test of the program, the failure that its bug causes. */
const programs = [
  {
    folder: 'shop',
    engine: 'postgres',
    // On a busy machine, a second can pass between the write and the read.
    words: ['--lag', '1m'],
    bugs: [/^E +AssertionError: assert \[\] == \['book'\]/m, /^E +.*: connection already closed/m],
  },
  {
    folder: 'clients',
    engine: 'postgres',
    words: [],
    bugs: [
      /demoted leader\nerror: cannot execute INSERT in a read-only transaction/,
      /has vanished\nAssertionError: expected 'hangs' to be 'fails'/,
    ],
  },
  {
    folder: 'clients',
    engine: 'mariadb',
    words: ['--engine', 'mariadb', '--', ...vitest, 'mariadb'],
    bugs: [/demoted leader\nError: The MariaDB server is running with the --read-only/],
  },
  {
    folder: 'clients',
    engine: 'redis',
    words: ['--file', 'none', '--engine', 'redis', '--', ...vitest, 'redis'],
    bugs: [/follows the leader\nAssertionError: promise rejected "ReplyError: READONLY/],
  },
];

test.for(programs)(
  'the $folder program on $engine fails for each of its bugs, and passes with the fix',
  async ({ folder, engine, words, bugs }, { skip }) => {
    if (!(await isEngineInstalled(engine)) || (folder === 'shop' && !hasPython)) skip();
    const { cwd, run } = await copyExample(folder);

    const broken = await run('run', ...words);
    expect(broken.exit, broken.text).toBe(1);
    for (const bug of bugs) expect(broken.text).toMatch(bug);

    await execa('git', ['apply', 'fix.patch'], { cwd });
    const fixed = await run('run', ...words);
    expect(fixed.exit, fixed.text).toBe(0);
    expect(fixed.text).toContain(` ${bugs.length} passed`);
  },
);

test('PostgreSQL: a sweep, a trap and the check of reads report the checkout as their guides show, and accept its fix', async ({
  skip,
}) => {
  if (!(await isEngineInstalled('postgres')) || !hasPython) skip();
  const { cwd, run } = await copyExample('checkout');
  const outputOf = async (line: string, code: number) => {
    const { exit, text } = await run(...line.split(' '));
    expect(exit, text).toBe(code);
    return text;
  };
  const sweep = `sweep --check no-timeouts --timeout ${longLimit}`;
  const check = 'run --lag 1m';

  // An `again:` line also repeats the options of this test.
  const findings = (await outputOf(sweep, 1)).replaceAll(/ --(?:timeout|check) \S+/g, '');
  // The program reads its total from a replica, which can lag on a busy machine.
  expectSample('docs/sweeps.md', 'write absent', findings, [uuid, /(?<=paid )\d+/g]);
  expectSample('docs/stale-reads.md', '1 stale of 2', await outputOf(check, 1), [uuid]);
  expectSample('docs/traps.md', 'AssertionError', await outputOf('run -- python3 -m pytest -q', 1), [uuid]);

  await execa('git', ['apply', 'fix.patch'], { cwd });
  expectSample('docs/sweeps.md', '4 passed', await outputOf(sweep, 0));
  expectSample('docs/stale-reads.md', 'no stale read', await outputOf(check, 0));
  expect(await run('run', '--', 'python3', '-m', 'pytest')).toMatchObject({ exit: 0 });
});

test('a trap on the built-in nodes drops a reply, as its guide shows', async () => {
  const { say } = await cluster('--nodes', '1');
  let output = '';
  for (const line of ['trap lose-reply', 'incr visits --as-app', 'get visits', 'faults']) {
    const { stdout, stderr } = await say(line.split(' '));
    output += stdout + stderr;
  }
  expectSample('docs/traps.md', 'RL.INCR', output);
});

test('PostgreSQL: PgBouncer stays at the old leader in a drill, and recovers with the fix', async ({
  skip,
}) => {
  if (!(await isEngineInstalled('postgres')) || !hasPgBouncer) skip();
  const { cwd, run } = await copyExample('pgbouncer');
  const drill = (within: string) => run('drill', '--only', 'stale-dns', '--within', within);

  const broken = await drill('3s');
  expect(broken.exit, broken.text).toBe(1);
  expect(broken.text).toContain('cannot execute INSERT in a read-only transaction');

  await execa('git', ['apply', 'fix.patch'], { cwd });
  const fixed = await drill(longLimit);
  expect(fixed.exit, fixed.text).toBe(0);
});

test('PostgreSQL with Redis: a sweep and a drill report the profiles as their README shows, and accept the fix', async ({
  skip,
}) => {
  if (!(await isEngineInstalled('postgres')) || !(await isEngineInstalled('redis'))) skip();
  const { cwd, run } = await copyExample('profiles');
  // To save time, only the faults that the README shows.
  const sweep = () => run('sweep', '--nodes', '1', '--only', '1:lose-reply');
  const drill = () => run('drill', '--only', 'postgres:lost-writes', '--verify', 'node check.js');

  const swept = await sweep();
  expect(swept.exit, swept.text).toBe(1);
  expectSample('docs/examples/profiles/README.md', 'written twice', swept.text);

  const drilled = await drill();
  expect(drilled.exit, drilled.text).toBe(1);
  const numbers = /(?<=user|has id |lacks )\d+/g;
  expectSample('docs/examples/profiles/README.md', '--verify failed', drilled.text, [numbers]);

  await execa('git', ['apply', 'fix.patch'], { cwd });
  for (const { exit, text } of [await sweep(), await drill()]) expect(exit, text).toBe(0);
});

test.for([
  ['testing', '(?:python|js|diff)'],
  ['drills', 'diff'],
  ['sweeps', 'diff'],
  ['traps', 'python'],
  ['stale-reads', 'diff'],
])('the code in docs/%s.md is that of the examples', { tags: 'commit' }, ([page, languages]) => {
  const files = [...sourcesIn('docs/examples', /\.(py|js|patch)$/).values()];
  const blocks = codeBlocksOf(`docs/${page}.md`, languages!);
  expect(blocks).not.toEqual([]);
  expect(blocks.filter((block) => !files.some((text) => text.includes(block)))).toEqual([]);
});
