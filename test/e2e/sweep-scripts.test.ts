// @module-tag full
/** Each row needs a rule of the sweep that no pair of the corpus needs. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { labelRun, type RunJudgement } from '../../src/app/testing/sweep/result.ts';
import { installed } from '../support/installed.ts';
import { tempDir } from '../support/until.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { shell } from './replab.ts';

const own = shell();
const engines = {
  redis: {
    isInstalled: (await isEngineInstalled('redis')) && installed(['redis-cli'], 'apt install redis-tools'),
    client: 'redis-cli --no-auth-warning -e -u "${REDIS_URL:?}"',
  },
  postgres: {
    isInstalled:
      (await isEngineInstalled('postgres')) && installed(['psql'], 'apt install postgresql-client'),
    client: 'psql -XAtq "${DATABASE_URL:?}" -c',
  },
};
const helpers = 'retry() { q "$@" || q "$@"; }; word() { LC_ALL=C tr -dc a-z </dev/urandom | head -c 8; }';
const schema = `
  create table m (name text, started_at timestamptz, done bool);
  create table acct (id int primary key, n int); insert into acct values (1, 100), (2, 100);
  create table o (k text primary key); create table log (v text);
  create table users (id serial primary key);
  create table tasks (owner int references users, body text); insert into tasks default values;
  create schema w1; create table w1.t (v int); create schema w2; create table w2.t (v int);
  create table p (v int, n int) partition by list (v);
  create table p_rest partition of p default; insert into p values (1, 0);`;

// The sweeps run with --no-strict, because only then does the result tell a warning from other doubts.
test.for<
  [engine: keyof typeof engines, name: string, script: string, trap: string, results: string, exit: number]
>([
  [
    'redis',
    'retries an order under a new key',
    'q set order:1 a || q set order:2 a; q flushdb; q set end 1',
    '1:lose-reply',
    'written twice',
    1,
  ],
  [
    'redis',
    'writes only a short-lived token, so nothing can be compared',
    'retry set token $(word) px 9000; q flushdb',
    '1:lose-reply',
    'passed',
    2,
  ],
  [
    'redis',
    'gives up its last poll',
    'q rpush wake 1; q blpop wake 1 || true; q flushdb; q set end 1',
    '2:lose-request',
    'evidence gone (warning)',
    0,
  ],
  [
    'redis',
    'lists the keys after an error',
    'q set a 1 || [ "$(q keys "a*")" = a ]',
    '1:lose-request',
    'failed honestly',
    0,
  ],
  [
    'redis',
    'retries the first of two idempotent scripts',
    'retry eval "return redis.call([[sadd]], KEYS[1], 1)" 1 s; q eval "return redis.call([[sadd]], KEYS[1], 2) + 0" 1 s',
    '1:lose-reply',
    'passed',
    0,
  ],
  [
    'redis',
    'counts twice at the start of a long test',
    'retry incr n; for i in 1 2 3 4 5; do q set c$i 1; q del c$i; done; q incr n; q flushdb; q set end 1',
    '1:lose-reply',
    'written twice',
    1,
  ],
  [
    'redis',
    'sets a wrong price before a fixture resets it',
    'n=5; q set o 1 || n=9; q set price $n; q set price 0',
    '1:lose-reply',
    'evidence gone (warning)',
    0,
  ],
  [
    'redis',
    'fails before it takes its job from the queue',
    'q rpush jobs a a || { q set job a; exit 1; }; q blpop jobs 1',
    '1:lose-reply',
    'stopped halfway',
    2,
  ],
  [
    'redis',
    'takes back its double count, and reports the error',
    'q incr seats || { [ "$(q incr seats)" = 1 ] || q decr seats; exit 1; }',
    '1:lose-reply',
    'failed honestly',
    0,
  ],
  [
    'redis',
    'takes back its double count, and fails before a fixture',
    'trap "q flushdb; q set seed 1" EXIT; q incr seats || { [ "$(q incr seats)" = 1 ] || q decr seats; exit 1; }',
    '1:lose-reply',
    'failed honestly',
    0,
  ],
  [
    'redis',
    'makes half a transfer before a fixture resets both accounts',
    'trap "q mset a 0 b 0" EXIT; q decr a; q incr b',
    '2:lose-request',
    'stopped halfway',
    2,
  ],
  [
    'redis',
    'makes half a transfer before a fixture deletes the keys that it made',
    'trap \'q del $made\' EXIT; q decr a; made=a; q incr b; made="a b"; q set done 1',
    '2:lose-request',
    'stopped halfway',
    2,
  ],
  [
    'redis',
    'swallows an error, and fails at its next write',
    'q set tmp 1 || true; q rename tmp live',
    '1:lose-request',
    'error ignored',
    2,
  ],
  [
    'redis',
    'swallows an error, and fails at an assertion',
    'id=$(q incr n) || true; v=$(q get n); [ -n "$v" ] || { echo Error: missing; exit 3; }; [ "$id" = "$v" ]',
    '1:lose-request',
    'error ignored',
    2,
  ],
  [
    'redis',
    'reads as usual before it reports the error',
    'ok=1; q set a 1 || ok=0; q get a; [ $ok = 1 ]',
    '1:lose-request',
    'error ignored (warning)',
    2,
  ],
  [
    'redis',
    'refuses to create its user a second time',
    '[ "$(q exists user)" = 0 ]; q set user ann; q set mail a',
    '2:lose-request',
    'stopped halfway',
    2,
  ],
  [
    'redis',
    'sets up once, and counts its runs',
    'q incr runs; [ "$(q exists ready)" = 1 ] || q set ready 1',
    '2:lose-request',
    'stopped halfway',
    2,
  ],
  [
    'redis',
    'fails at the leftovers of a test',
    '[ "$(q rpush l a)" = 1 ] || { q set failure 1; exit 1; }; q del l; q set ok 1',
    '2:lose-request',
    'may not recover (warning)',
    2,
  ],
  [
    'redis',
    'leaves a lock without a TTL',
    '[ "$(q setnx lock 1)" = 1 ]; [ "$(q exists ready)" = 1 ] || q set ready 1; q del lock',
    '2:lose-request',
    'may not recover (warning)',
    2,
  ],
  [
    'redis',
    'looks its write up after an error',
    'q set a 1 || [ "$(q get a)" = 1 ]',
    '1:lose-request',
    'failed honestly',
    0,
  ],
  [
    'redis',
    'records only a connection reset',
    'e=$(q set a 1 2>&1) || case $e in *eset*) q set note x;; esac',
    '1:lose-reply',
    'passed, other data (warning)',
    0,
  ],
  [
    'redis',
    'fails once at its leftovers, and removes them',
    'if [ "$(q exists done)" = 0 ]; then if [ "$(q exists tmp)" = 1 ]; then q del tmp; exit 1; fi; q set tmp 1; q rename tmp done; fi',
    '1:lose-reply',
    'stopped halfway',
    2,
  ],
  [
    'postgres',
    'repeats an update of a partition',
    'retry "update p_rest set n = n + 1"',
    '1:lose-reply',
    'written twice',
    1,
  ],
  [
    'postgres',
    'merges duplicates from a staging table in a procedure',
    'q "create procedure merge_all() language sql as \\$\\$ insert into o select distinct v from log; update log set v = 0 \\$\\$"; retry "insert into log values (1)"; q "call merge_all()"; q "truncate log"',
    '1:lose-reply',
    'evidence gone',
    2,
  ],
  [
    'postgres',
    'assigns a task to a user whose id has shifted',
    'i=$(retry "insert into users default values returning id" | tail -1); q "update tasks set owner = $i"; q "update tasks set owner = null"',
    '1:lose-request',
    'passed',
    0,
  ],
  [
    'postgres',
    'updates the wrong old account after it adds one',
    'id=1; q "insert into acct values (3, 0)" || id=2; q "update acct set n = 5 where id = $id"; q "update acct set n = 100"',
    '1:lose-reply',
    'evidence gone (warning)',
    0,
  ],
  [
    'postgres',
    'puts a shifted id into JSON',
    'i=$(retry "insert into users default values returning id" | tail -1); q "update tasks set body = \'{\\"user_id\\": $i}\'"; q "update tasks set body = null"',
    '1:lose-request',
    'passed',
    0,
  ],
  [
    'postgres',
    'works in a table with a random name',
    't=t$(word); q "create table $t (v int)"; q "insert into log values (1)"; retry "insert into o values (1) on conflict do nothing"; q "insert into $t values (1)"; q "update $t set v = 2"; q "update $t set v = 3"; q "drop table $t"',
    '2:lose-reply',
    'passed',
    0,
  ],
  [
    'postgres',
    'inserts twice into a table with a random name',
    't=t$(word); q "create table $t (v int)"; retry "insert into $t values (1)"; q "drop table $t"; q "insert into log values (1)"',
    '1:lose-reply',
    'written twice',
    1,
  ],
  [
    'postgres',
    'retries a test in the schema of another worker',
    'q "insert into w1.t values (1)" || q "insert into w2.t values (1)"',
    '1:lose-request',
    'other data',
    2,
  ],
  [
    'postgres',
    'records the start of a migration that it cannot repeat',
    '[ "$(q "select count(*) from m where done")" = 0 ] || exit 0; q "insert into m values (1, now(), false)"; q "create table x (v int)"; q "update m set done = true"',
    '2:lose-request',
    'does not recover',
    1,
  ],
  [
    'postgres',
    'stores a duration beside a salt, and measures it again',
    `q "create table s (k text primary key, v text)"; for n in 0 1; do q "insert into s values ('salt', md5(random()::text)), ('took', '$n') on conflict (k) do update set v = excluded.v" && break; done`,
    '1:lose-reply',
    'other data (warning)',
    0,
  ],
  [
    'postgres',
    'stores a shifted id beside a salt',
    `q "create table s (k text, v text)"; retry "with u as (insert into users default values returning id) insert into s select 'user', id::text from u"; q "insert into s values ('salt', md5(random()::text))"`,
    '1:lose-request',
    'passed',
    0,
  ],
])('on %s, a program %s', async ([engine, , script, trap, ...expected], { skip }) => {
  const { isInstalled, client } = engines[engine];
  skip(!isInstalled);
  const init = join(tempDir(), 'schema.sql');
  writeFileSync(init, schema);
  const flags = ['--no-strict', '--nodes', '1', '--engine', engine, '--only', trap];
  if (engine === 'postgres') flags.push('--init', init);
  const program = `set -e; q() { ${client} "$@"; }; ${helpers}; ${script}`;
  const { exit, stdout, stderr, document } = await own.say(['sweep', ...flags, '--', 'sh', '-c', program]);
  const { runs = [] } = document as unknown as { runs?: (RunJudgement & { weight: string })[] };
  const results = runs.map((run) => labelRun(run) + (run.weight === 'warning' ? ' (warning)' : ''));
  expect([results.join(', '), exit], stdout + stderr).toEqual(expected);
});
