import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { identify } from '../../src/cluster/os/process-identity.ts';
import { installed } from '../support/installed.ts';
import { tempDir, until } from '../support/until.ts';
import { wordsOf } from './advice/ways-out.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { shell } from './replab.ts';

interface Swept {
  readonly exit: number;
  readonly doubts: readonly string[];
  readonly runs: readonly {
    commit: number;
    trap: string;
    verdict: string;
    details: string[];
    again: string;
  }[];
}

const own = shell();
const small = ['sweep', '--nodes', '1', '--check', 'no-timeouts'];
const fixture = (name: string) => join(import.meta.dirname, 'fixtures', name);
const sweep = async (...words: string[]) =>
  (await own.say([...small, ...words])).document as unknown as Swept;
const verdictsOf = ({ runs }: Swept) =>
  runs.map(({ commit, trap, verdict }) => `${commit}:${trap} ${verdict}`);

for (const [engine, client, flags, sentence] of [
  ['postgres', 'pg', ['--init', fixture('payments.sql')], /balance is 80; the clean run left 90/],
  ['redis', 'ioredis', [], /20.*the clean run left .?10/],
  ['replab', 'ioredis', [], /20.*the clean run left .?10/],
] as const)
  test.skipIf(engine !== 'replab' && !(await isEngineInstalled(engine)))(
    `${engine}: finds a blind retry and a swallowed error, and nothing in an idempotent retry`,
    async () => {
      const program = [process.execPath, fixture('payments.ts'), client, 'blind', 'swallowing', 'idempotent'];
      const swept = await sweep('--engine', engine, ...flags, '--', ...program);
      expect(swept).toMatchObject({ exit: 1, doubts: [] });
      expect(verdictsOf(swept)).toEqual([
        '1:lose-reply twice',
        '1:lose-request passed',
        '2:lose-reply passed',
        '2:lose-request absent',
        '3:lose-reply passed',
        '3:lose-request passed',
      ]);
      expect(swept.runs[0]!.details.join('\n')).toMatch(sentence);
    },
  );

describe.skipIf(!installed(['redis-cli'], 'apt install redis-tools'))('with a shell script', () => {
  const cli = 'redis-cli -e -u "${REDIS_URL:?}"';
  const script = (text: string) => ['--', 'sh', '-c', `r() { ${cli} "$@"; }; ${text}`];

  test('a failed run is a finding only if it repeated its write, and `again` repeats a run', async () => {
    const dir = tempDir();
    const [file, junit] = [join(dir, 'replab.yaml'), join(dir, 'sweep.xml')];
    writeFileSync(file, 'junit: sweep.xml\nreport: sweep.html\n');
    const program = script(
      'r set job 1 && r del job || { echo "gave <up>"; exit 7; }; r incr x || r incr x; [ $(r get x) = 1 ]',
    );
    const { stdout, document } = await own.say([
      ...small,
      '--file',
      file,
      '--only',
      'lose-reply',
      ...program,
    ]);
    const swept = document as unknown as Swept;
    expect(verdictsOf(swept)).toEqual(['1:lose-reply failed', '2:lose-reply failed', '3:lose-reply twice']);
    expect(stdout).toMatch(/^written twice {4}commit 3 of 3, lose-reply: incr x$/im);
    expect(stdout).toMatch(/^stopped halfway .*exit 7.*^failed honestly .*exit 7.*\| gave <up>$/ms);
    expect(stdout).toMatch(/^differences in {3}x$/m);
    expect(stdout).toContain(`The page of the sweep is ${join(dir, 'sweep.html')}.`);
    const [overview] = /<table class="overview">.*?<\/table>/s.exec(
      readFileSync(join(dir, 'sweep.html'), 'utf8'),
    )!;
    expect(overview.match(/(?<=<code>)\d|(?<=badge )\w+/g)!.join(' ')).toBe('3 bad 1 warn 2 good');
    expect(overview).toContain('written twice');
    expect(readFileSync(junit, 'utf8')).toMatch(/tests="4" failures="1" errors="2".*gave &lt;up&gt;/s);

    const again = await own.say(wordsOf(swept.runs[2]!.again).toSpliced(0, 2, 'sweep', '--leave-up'));
    expect(verdictsOf(again.document as unknown as Swept)).toEqual(['3:lose-reply twice']);
    expect(await own.ok('get', 'x')).toBe('2\n');
    const name = String(again.document!['cluster']);
    await own.ok('down', '--keep');
    expect((await own.say([...small, '-c', name, 'true'])).stderr).toContain('would erase its data');
    await own.ok('down', '-c', name);
  });

  test('--verify judges, and a trap finds its statement in any order', async () => {
    const mark = join(tempDir(), 'mark');
    const [a, b] = ['r incr a || r incr a', 'r set b 1 || r set b 1'];
    const program = script(`if rm ${mark}; then ${a}; ${b}; else touch ${mark}; ${b}; ${a}; fi`);
    const swept = await sweep('--only', 'lose-reply', '--verify', `[ $(${cli} get a) = 1 ]`, ...program);
    expect(verdictsOf(swept)).toEqual(['1:lose-reply rejected', '2:lose-reply passed']);
    expect(swept.runs[1]!.again).toMatch(/--only 1:lose-reply --match 'set /i);
  });

  test.each([
    ['no commit', 'r get x'],
    ['exit 4 in the clean run', 'r incr x; exit 4'],
    ['none reported success', 'r incr x && r incr y'],
    ['may have missed commits', String.raw`r set x 1 || r set x 1; printf '*x\r\n' | r --pipe; true`],
    ['never reached the commit', 'echo >>"$0"; [ $(wc -l <"$0") -gt 2 ] || r incr x'],
  ])('is not decided, even with --no-strict: %s', async (doubt, text) => {
    const swept = await sweep('--no-strict', ...script(text), join(tempDir(), 'runs'));
    expect(swept).toMatchObject({ exit: 2, doubts: [expect.stringContaining(doubt)] });
  });

  test('a program that reports each error passes, and its result begins on a line of its own', async () => {
    const { exit, stdout } = await own.run([
      ...small,
      '--setup',
      'replab url >/dev/null; printf seeded',
      'sh',
      '-c',
      `${cli} incr x`,
    ]);
    expect(stdout).toMatch(
      /^\nfailed honestly .*\nnothing found: redis-cli -e on .* 2 traps in \S+: 2 passed\n?$/s,
    );
    expect(exit).toBe(0);
  });

  test('a run that leaves no leader is not judged, and the sweep goes on', async () => {
    const swept = await sweep(...script('r incr x || { [ "$(r get x)" != 1 ] || replab kill n1; }'));
    expect(verdictsOf(swept)).toEqual(['1:lose-reply unknown', '1:lose-request absent']);
  });

  test('Ctrl-C keeps the findings, and no process or cluster stays', async () => {
    const [pids, waits] = [join(tempDir(), 'pids'), join(tempDir(), 'waits')];
    const program = script(
      `timeout 600 sleep 600 & echo $! >>${pids}; r incr x || r incr x; r set y 1 || { touch ${waits}; wait; }`,
    );
    const started = own.start([...small, '--only', 'lose-reply', '--timeout', '30d', ...program]);
    await until('the program waits', () => existsSync(waits), {
      show: () => started.seen,
    });
    started.child.kill('SIGINT');
    const { exit, stdout } = await started.ended;
    expect(stdout).toMatch(/^written twice.*1 of 2 traps/s);
    expect(exit).toBe(130);
    const children = readFileSync(pids, 'utf8').trim().split('\n');
    expect(children.map((pid) => identify(Number(pid)))).toEqual([null, null, null, null, null]);
    expect(await own.json('ls')).toMatchObject({ clusters: [] });
  });
});

test.each([
  [['--hold', '0s'], 'more than 0'],
  [['--verify', ' '], 'expected a shell command'],
  [['--engine', 'etcd'], 'does not work with --engine etcd'],
  [['--engine', 'couchdb'], 'replab drill --only lose-reply'],
  [['--engine', 'clickhouse'], '--only lose-reply'],
  [['--upstream', 'DB_URL'], '--only lose-reply'],
  [['--only', '3:lose-replay'], 'Did you mean 3:lose-reply?'],
])('refuses %j before it starts a cluster', async (flags, message) => {
  expect(await own.say(['sweep', ...flags, 'true'])).toMatchObject({
    exit: 3,
    stderr: expect.stringContaining(message),
  });
});
