/** The ways in which a real failover differs from a clean one: lost packets, lost writes, and a cold new leader. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { quoteLiterally } from '../../src/lib/shell-words.ts';
import { longLimit } from '../support/limits.ts';
import { has, isLinux } from '../support/missing.ts';
import { enterTempDir } from '../support/until.ts';
import { drillIn, lateDeadline } from './drilled.ts';
import { works } from './engines/foreign-program.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { shell } from './replab.ts';
import { hasClients, redisCli, serveLine } from './served.ts';

const drill = drillIn(shell());
const increment = `${redisCli} incr n`;
const fixture = (name: string) => join(import.meta.dirname, 'fixtures', name);
const hasPsycopg = has(
  'psycopg',
  await works('/usr/bin/python3', '-c', 'import psycopg'),
  'apt install python3-psycopg',
);
const canLosePackets = isLinux() && hasClients() && hasPsycopg;

describe.runIf(canLosePackets && (await isEngineInstalled('postgres')))(
  'TCP settings on PostgreSQL',
  { tags: 'full' },
  () => {
    const keepalive = 'keepalives_idle=1 keepalives_interval=1 keepalives_count=2';
    const both = `${keepalive} tcp_user_timeout=2000`;

    test.for([
      [`vanish --within ${longLimit}`, both, { verdict: 'recovered' }],
      [
        `vanish --within ${lateDeadline}`,
        keepalive,
        { verdict: 'hangs', fix: expect.stringMatching(/or set tcp_user_timeout$/) },
      ],
      [
        `freeze --within ${lateDeadline}`,
        both,
        { verdict: 'hangs', fix: expect.stringMatching(/closes its connection$/) },
      ],
    ] as const)('%s with %s', async ([only, settings, run]) => {
      const serve = `/usr/bin/python3 ${quoteLiterally(fixture('tcp-timeouts.py'))} ${settings}`;
      const flags = [
        '--init',
        fixture('orders/schema.sql'),
        ...`--engine postgres --only ${only}`.split(' '),
      ];
      expect((await drill(serve, flags)).runs).toMatchObject([run]);
    });
  },
);

describe.runIf(hasClients() && (await isEngineInstalled('redis')))('on Redis', () => {
  test('a script of an earlier scenario is not cached at the next leader', { tags: 'full' }, async () => {
    const load = `export SHA=$(${redisCli} script load "return redis.call('incr', 'n')")`;
    const serve = `${load}; ${serveLine(`${redisCli} evalsha $SHA 0`)}`;
    const { runs } = await drill(serve, '--engine redis --only stale-dns --only switchover --within 3s');
    expect(runs[1]).toMatchObject({ verdict: 'never-recovered', fix: expect.stringContaining('NOSCRIPT') });
  });

  test('a server that waits for a follower passes lost-writes', async () => {
    const line = `printf 'incr n\\nwait 1 1000\\n' | ${redisCli} | tail -n 1 | grep -qx '[12]'`;
    const { exit, runs } = await drill(serveLine(line), '--engine redis --nodes 3 --only lost-writes');
    expect(runs).toMatchObject([
      { verdict: 'recovered', notes: [expect.stringMatching(/^no probe passed/)] },
    ]);
    expect(exit).toBe(0);
  });

  test.for([
    ['request-failed', increment],
    ['recovered', `until reply=$(${increment} 2>&1); do [ "\${reply%% *}" = LOADING ] || exit; done`],
  ] as const)('LOADING gives %s, and leaves no filler keys', async ([verdict, line]) => {
    const verify = `[ "$(${redisCli} info keyspace | grep -c keys=)" = 1 ]`;
    const { runs } = await drill(serveLine(line), [
      '--engine',
      'redis',
      '--only',
      'loading',
      '--verify',
      verify,
    ]);
    expect(runs).toMatchObject([{ verdict }]);
  });
});

describe.runIf(hasClients())('a drill', () => {
  test('counts the lost writes, and --verify finds the reused ids', async () => {
    enterTempDir();
    const verify = `${redisCli} get n >kept; cp ids issued; ! sort ids | uniq -d | head -n 1 | sed 's/^/twice: /' | grep .`;
    const serve = serveLine(`id=$(${increment}) && echo $id >>ids`);
    const { exit, runs } = await drill(serve, ['--only', 'lost-writes', '--verify', verify]);
    expect(runs).toMatchObject([{ verdict: 'rejected', errors: [expect.stringMatching(/^twice: \d+$/)] }]);
    const lost = readFileSync('issued', 'utf8').match(/\n/g)!.length - Number(readFileSync('kept', 'utf8'));
    expect(lost).toBeGreaterThanOrEqual(40);
    // The kill may take the reply to one more write.
    expect([lost, lost + 1]).toContain(runs[0]!.lostWrites!.count);
    expect(exit).toBe(1);
  });

  test.for([
    ['--only switchover --verify false', /^not decided: before the fault, --verify ended with exit 1/],
  ] as const)('is not green with %s', { tags: 'full' }, async ([flags, summary]) => {
    expect(await drill(serveLine(increment), flags)).toMatchObject({
      exit: 2,
      runs: [{ summary: expect.stringMatching(summary) }],
    });
  });

  test.for([
    ['', 1, /^the new leader lacks \d+ acknowledged writes$/],
    [' --sync 1 --on-sync-lost degrade --sync-timeout 4s', 1, /^the new leader lacks.*falls back/],
  ] as const)('--check lost-writes%s exits with %i', { tags: 'full' }, async ([flags, exit, summary]) => {
    expect(await drill(serveLine(increment), `--only switchover --check lost-writes${flags}`)).toMatchObject({
      exit,
      runs: [
        { again: expect.not.stringContaining('--check') },
        { summary: expect.stringMatching(summary), again: expect.stringContaining('--check lost-writes') },
      ],
    });
  });

  test('with --sync, finds no lost write', { tags: 'full' }, async () => {
    expect(await drill(serveLine(increment), '--only lost-writes --sync 1')).toMatchObject({
      exit: 0,
      runs: [{ summary: expect.stringMatching(/; no acknowledged write of a probe was lost$/) }],
    });
  });

  test('names a retry loop at the old leader', { tags: 'full' }, async () => {
    const serve = `REDIS_URL=$FIRST; export REDIS_URL; ${serveLine(`until ${increment} >/dev/null 2>&1; do sleep 0.2; done`)}`;
    expect(await drill(serve, '--env FIRST=n1 --only switchover --within 4s')).toMatchObject({
      exit: 1,
      runs: [{ summary: expect.stringContaining('keeps sending to the old leader n1') }],
    });
  });

  test('with --restart, starts the server again once its children have ended, and counts that', async () => {
    enterTempDir();
    // The child needs longer to end than the pause before a restart lasts, and its lock would stop the next server.
    const child = `mkdir lock || exit; (trap 'trap "" TERM; sleep 2; rmdir lock; exit' TERM; sleep 600 & wait) &`;
    const serve = `${child} trap 'kill 0' EXIT; echo >>starts; ${serveLine(`${increment} || { kill $PPID; false; }`)}`;
    const { exit, runs } = await drill(serve, '--only crash --restart');
    const starts = readFileSync('starts', 'utf8').length;
    expect(starts).toBeGreaterThan(1);
    expect(runs).toMatchObject([{ verdict: 'recovered', restarts: starts - 1 }]);
    expect(exit).toBe(0);
  });

  test('does not blame the data for a server that knows only the old leader', { tags: 'full' }, async () => {
    const serve = `REDIS_URL=$FIRST; export REDIS_URL; ${serveLine(increment)}`;
    const { exit, runs } = await drill(serve, '--env FIRST=n1 --only crash --within 3s');
    expect(runs).toMatchObject([{ verdict: 'never-recovered', stuckAt: 'n1' }]);
    expect(exit).toBe(1);
  });

  test('blames lasting damage on the fault', { tags: 'full' }, async () => {
    enterTempDir();
    const poison = `if rm failed; then ${redisCli} set n poison || touch failed; fi 2>&-`;
    const serve = `rm -f failed; ${serveLine(`${poison}; reply=$(${increment} 2>&1) || { echo $reply | grep -q READONLY && touch failed; false; }`)}`;
    const { exit, runs } = await drill(serve, '--only stale-dns --within 3s');
    expect(runs).toMatchObject([{ verdict: 'lasting-damage', fix: '' }]);
    expect(exit).toBe(1);
  });

  test(
    'keeps up an --outage in spite of an election, and ignores the `verify` of a sweep',
    { tags: 'full' },
    async () => {
      enterTempDir();
      writeFileSync('replab.yaml', 'all: true\noutage: 6s\nverify: exit 1\n');
      const { exit, runs } = await drill(serveLine(increment), '--preset consensus --only crash');
      const { steps, probes } = runs[0]!.course!;
      const killedMs = steps[0]!.atMs;
      const first = probes.find((probe) => probe.fromMs > killedMs && probe.exit === 0)!;
      expect(first.toMs! - killedMs).toBeGreaterThanOrEqual(6000);
      expect([exit, runs.length]).toEqual([0, 1]);
    },
  );
});
