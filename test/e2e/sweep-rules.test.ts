// @module-tag full
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { installed } from '../support/installed.ts';
import { tempDir } from '../support/until.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { shell } from './replab.ts';

const own = shell();

async function sweep(...words: string[]) {
  const { exit, stdout, stderr, document } = await own.say([
    'sweep',
    '--nodes',
    '1',
    '--check',
    'no-timeouts',
    ...words,
  ]);
  const { runs } = document as unknown as {
    runs: { commit: number; trap: string; verdict: string; halfway?: boolean }[];
  };
  expect(runs, stderr).toBeDefined();
  return {
    exit,
    stdout,
    results: runs.map(
      ({ commit, trap, verdict, halfway }) => `${commit}:${trap} ${halfway ? 'halfway' : verdict}`,
    ),
  };
}

describe.skipIf(
  !(await isEngineInstalled('postgres')) || !installed(['psql'], 'apt install postgresql-client'),
)('on PostgreSQL', () => {
  const sweepSql = (text: string, ...flags: string[]) => {
    const init = join(tempDir(), 'schema.sql');
    writeFileSync(
      init,
      'create table a (id serial, v int); create table b (id serial, v int); create table p (v int) partition by list (v); create table rest partition of p default; insert into p values (0)',
    );
    const start = 'set -e; q() { psql -XAtq "${DATABASE_URL:?}" -c "$1"; }; retry() { q "$1" || q "$1"; }';
    return sweep('--engine', 'postgres', '--init', init, ...flags, '--', 'sh', '-c', `${start}; ${text}`);
  };

  test('no kind of fixture erases a double write, and the result names what was not tried', async () => {
    const fixtures = [
      'begin; alter table a disable trigger user; truncate b; delete from a where v > 0; commit',
      "do 'begin truncate a; end'",
      'drop table a',
    ];
    const tests = fixtures.map(
      (sql) => `retry "select 1 /* shop.py:9 */; insert into a (v) values (1)"; q "${sql}"`,
    );
    const { results, stdout } = await sweepSql(
      `q "begin; insert into b values (1); rollback"; ${tests.join(';')}`,
      '--match',
      'insert',
      '--only',
      'lose-reply',
    );
    expect(results).toEqual([1, 2, 3].map((commit) => `${commit}:lose-reply twice`));
    expect(stdout.match(/(?<=just before: )\w+/g)).toEqual(['truncate', 'do', 'drop']);
    expect(stdout).toMatch(/^ +from .*shop\.py:9/m);
    expect(stdout).toMatch(
      /^not tried +1 commit that changed only the schema: drop table a\n +1 transaction that the program rolled back/m,
    );
  });

  test('a fixture hides neither a skipped delete of old rows, nor a double write to a partition', async () => {
    const { results } = await sweepSql(
      `if q "insert into a values (1)"; then q "delete from p"; fi; q "truncate a, p"
       retry "insert into rest values (1)"; q "truncate p"`,
      '--match',
      'insert',
      '--only',
      'lose-reply',
    );
    expect(results).toEqual(['1:lose-reply erased', '2:lose-reply erased']);
  });

  test('the order of the tables in a TRUNCATE does not count', async () => {
    const { results } = await sweepSql(
      'if q "insert into a values (1)"; then q "truncate a, b"; else q "truncate b, a"; fi; q "drop table a"',
      '--only',
      '1:lose-reply',
    );
    expect(results).toEqual(['1:lose-reply passed']);
  });

  test('a migration that cannot go on is a finding', async () => {
    const { exit, results, stdout } = await sweepSql(
      '[ -n "$(q "table a")" ] || { q "create table t ()"; q "insert into a values (1)"; }',
    );
    expect([exit, results]).toEqual([1, ['1:lose-reply failed', '1:lose-request stuck']]);
    expect(stdout).toContain('relation "t" already exists');
  });

  test('a suite that rolls back is told so', async () => {
    expect(await sweepSql('q "begin; insert into a values (1); rollback"')).toMatchObject({
      exit: 2,
      stdout: expect.stringContaining('rolled back all its writes'),
    });
  });
});

describe.skipIf(!(await isEngineInstalled('redis')) || !installed(['redis-cli'], 'apt install redis-tools'))(
  'on Redis',
  () => {
    const start =
      'set -e; r() { redis-cli --no-auth-warning -e -u "${REDIS_URL:?}" "$@"; }; retry() { r "$@" || r "$@"; }';
    const sweepScript = (text: string, ...flags: string[]) =>
      sweep('--engine', 'redis', ...flags, '--', 'sh', '-c', `${start}; ${text}`, join(tempDir(), 'mark'));

    test.for([
      ['FLUSHDB', 'retry rpush a x; r flushdb', '1:lose-reply twice', 1],
      ['an optional cache', 'r set a 1; r set c 1 ex 300 || true; r del c', '2:lose-request erased', 2],
      [
        'a lease that keeps its time',
        '[ "$(r hget job state)" != done ] || exit 0; [ -z "$(r hget job at)" ]; r hset job at $(date +%s); r hset job state done',
        '2:lose-request blocked',
        2,
      ],
      ['DEL', 'retry incr a; r del b a', '1:lose-reply twice', 1],
      ['a correct retry before FLUSHDB', 'retry sadd a x; r flushdb', '1:lose-reply passed', 0],
      ['an assertion', 'r set a 1 || true; [ "$(r get a)" = 1 ]', '1:lose-request swallowed', 2],
      [
        'a retry only after a reset',
        'r incr a 2>&1 | grep -qv reset || r incr a',
        '1:lose-reply passed, 1:lose-reply twice',
        1,
      ],
      [
        'a finding that comes once',
        'r incr a || [ -e "$0" ] || { touch "$0"; r incr a; }',
        '1:lose-reply unsteady, 1:lose-reply passed',
        2,
      ],
      [
        'a new batch number',
        'm() { r set lock 1; r set batch $1; }; m 1 || m 2',
        '2:lose-request differs',
        2,
      ],
      [
        'a step that a rerun applies again',
        '[ -n "$(r get done)" ] || { r incr a; r set done 1; }',
        '2:lose-request differs',
        2,
      ],
    ] as const)('%s', async ([, text, expected, code]) => {
      const { exit, results, stdout } = await sweepScript(text, '--only', expected.split(' ')[0]!);
      expect([results.join(', '), exit], stdout).toEqual([expected, code]);
    });

    test('a pipeline that goes out twice is one finding', async () => {
      const { results, stdout } = await sweep(
        '--engine',
        'redis',
        '--only',
        'lose-reply',
        '--',
        process.execPath,
        join(import.meta.dirname, 'fixtures/pipeline.ts'),
      );
      expect(results.filter((one) => one.endsWith('twice'))).toEqual(['1:lose-reply twice']);
      expect(stdout).toContain('when the whole pipeline runs and no reply comes');
    });

    test('a lease is not decided, and a warning with --no-strict', async () => {
      const lease =
        'retry set beat 1; [ -z "$(r get done)" ] || exit 0; [ -n "$(r set lock 1 nx ex 300)" ]; r set done 1; r del lock';
      const flags = ['--only', '1:lose-request', '--only', '3:lose-request'];
      const results = ['1:lose-request passed', '3:lose-request blocked'];
      expect(await sweepScript(lease, '--no-strict', ...flags)).toMatchObject({ exit: 0, results });
      expect(await sweepScript(lease, ...flags)).toMatchObject({ exit: 2, results });
    });

    test('a sweep waits until a run that stopped halfway is accepted, and then fails only on new results', async () => {
      const dir = tempDir();
      const [file, script] = [join(dir, 'replab.yaml'), join(dir, 'app.sh')];
      writeFileSync(file, 'engine: redis\nonly: lose-request\njunit: junit.xml\n');
      const run = (credit: string, ...flags: string[]) => {
        writeFileSync(script, `${start}; echo "$REDIS_URL"; retry decr a; ${credit}`);
        return sweep('--file', file, ...flags, '--', 'sh', script, 'amqp://me:Hunter2x@queue.invalid/');
      };
      const first = await run('r incr b', '--jobs', '2');
      expect(first).toMatchObject({ exit: 2, results: ['1:lose-request passed', '2:lose-request halfway'] });
      expect(first.stdout).toMatch(
        /not decided: 1 stopped halfway\n.* 2 traps in \S+: 1 not decided, 1 passed; 2 more not tried\n$/s,
      );
      expect((await run('r incr b', '--accept')).exit).toBe(0);
      const written = ['replab.accepted.yaml', 'junit.xml'].map((name) =>
        readFileSync(join(dir, name), 'utf8'),
      );
      for (const text of written) expect(text).toContain('stopped halfway');
      expect(written.join()).not.toMatch(/Hunter2x|:\w+@127/);
      expect((await run('r incr b')).exit).toBe(0);
      expect(await run('retry decr c; r incr b')).toMatchObject({
        exit: 2,
        stdout: expect.stringContaining('known results have new places: c'),
      });
      expect(await run('r incr b || true')).toMatchObject({
        exit: 1,
        stdout: expect.stringContaining('no longer occurs: stopped halfway, lose-request: INCR b'),
      });
      expect(await own.json('ls')).toMatchObject({ clusters: [] });
    });
  },
);
