import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { drillCommand } from '../../src/app/testing/commands/drill.ts';
import { Cluster } from '../../src/app/main/library/index.ts';
import { identify } from '../../src/cluster/os/process-identity.ts';
import { longLimit } from '../support/limits.ts';
import { root } from '../support/root.ts';
import { enterTempDir, tempDir, until } from '../support/until.ts';
import { wordsOf } from './advice/ways-out.ts';
import { drillIn, lateDeadline } from './drilled.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { shell } from './replab.ts';
import { hasClients, redisCli, sendRequest, serveLine } from './served.ts';

const own = shell();
const writer = serveLine(`${redisCli} incr n`);
const drill = drillIn(own);

describe.skipIf(!hasClients() || !(await isEngineInstalled('postgres')))(
  'a server on PostgreSQL with switchable bugs',
  () => {
    const drillOrders = (env: Record<string, string>, ...flags: string[]) =>
      own.run(
        ['drill', '--init', 'schema.sql', ...flags, ...wordsOf(drillCommand.examples[0]!.run).slice(2)],
        {
          cwd: join(root, 'test/e2e/fixtures/orders'),
          env,
        },
      );

    test('recovers in each scenario', async () => {
      const page = join(tempDir(), 'drill.html');
      // On a busy machine, eight logins at once can take over a second.
      const env = { READERS: '1', TIMEOUT_MS: '3000' };
      const { exit, stdout } = await drillOrders(env, '--jobs', '2', '--report', page);
      expect(stdout).toMatch(/; 7 recovered\n$/);
      expect(stdout).toMatch(/left out +freeze, lost-writes; --all/);
      expect(stdout).toMatch(/is promoted +recovered.*\n.* reading connections? stays? at the new leader/);
      expect(readFileSync(page, 'utf8').match(/>writes of replab<.*?>your probes</g)).toHaveLength(7);
      expect(exit).toBe(0);
    });

    test('recovers from a frozen leader by its timeouts', async () => {
      const { exit, stdout } = await drillOrders({ TIMEOUT_MS: '3000' }, '--only', 'freeze');
      expect(stdout).toMatch(/; 1 recovered\n$/);
      expect(exit).toBe(0);
    });

    // Several drills at once can stall a query beyond the server's timeout, before any fault.
    test.for([
      ['crashes', 'restart', /crashed: the server ended with exit 1\n +\| .*terminat/],
      ['crashes', 'switchover', /crashed: the server ended with exit 1/],
      ['crashes', 'follower-promoted', /crashed: the server ended with exit 1/],
      ['crashes', 'follower-dies', /crashed: the server ended with exit 1/],
      ['hangs', 'freeze', /\d+ requests? still hangs? after 6s/],
      ['never-reconnects', 'crash', /never recovered: probes still fail after 6s\n +\| .*not queryable/],
      [
        'stays-at-old-leader',
        'stale-dns',
        /never recovered: \d+ connections? stays? at the old leader\n +\| .*read-only transaction/,
      ],
      ['hangs', 'vanish', /\d+ requests? still hangs? after 6s[^]*TCP keepalive/],
      ['hangs-at-login', 'vanish', /\d+ requests? still hangs? after 10s; later ones pass/],
    ] as const)('fails with the bug %s in %s', async ([BUG, only, sentence]) => {
      // Only with this bug does a probe have to pass before the deadline, after the queries have timed out.
      const within = BUG === 'hangs-at-login' ? '10s' : '6s';
      const env = { BUG, TIMEOUT_MS: '3000', READERS: only.startsWith('follower') ? '1' : '' };
      const { exit, stdout } = await drillOrders(env, '--only', only, '--within', within);
      expect(stdout).toMatch(sentence);
      expect(stdout).toContain(`drill --only ${only} `);
      expect(exit).toBe(1);
    });
  },
);

describe.skipIf(!hasClients())('a probe that proves nothing gives exit 2', { tags: 'full' }, () => {
  test.concurrent.for([
    ['does not write', 'crash', serveLine(`${redisCli} get n`), sendRequest],
    ['before the fault', 'crash', serveLine(`[ "$(${redisCli} incr n)" = 1 ] || kill -9 $PPID`), sendRequest],
    ['fails without a fault', 'crash', writer, `${sendRequest} && false`],
    ['made no connection to the cluster: probe 1 ended with exit 1', 'crash', writer, 'false'],
    ['cannot be repeated', 'crash', serveLine(`[ "$(${redisCli} incr n)" = 1 ]`), sendRequest],
    ['passed while the address led to the old leader', 'stale-dns', writer, `${sendRequest} || true`],
    [
      'passed while the database was out of reach',
      'switchover',
      serveLine(`${redisCli} incr n || true`),
      sendRequest,
    ],
    [
      'even with a new server',
      `stale-dns --within ${lateDeadline}`,
      `${redisCli} -r -1 -i 600 ping & ${serveLine(`[ "$(${redisCli} incr n 2>&-)" -lt 15 ] 2>&-`)}`,
      sendRequest,
    ],
    ['also passes without it', 'switchover', writer, `${redisCli} set n "$REPLAB_PROBE"`],
    ['gave up by itself', 'crash', writer, `${sendRequest} || exit 28`],
  ] as const)('%s', async ([reason, only, serve, probe]) => {
    const { exit, runs } = await drill(serve, `--only ${only}`, probe);
    expect(runs[0]!.summary).toContain(reason);
    expect(exit).toBe(2);
  });
});

describe.skipIf(!hasClients())('a drill', () => {
  test.concurrent.for([
    [
      'redis',
      '--failover sentinel --env SENTINEL=n2,sentinel --only crash',
      'port=$(env -u REDISCLI_AUTH redis-cli --no-auth-warning -u "${SENTINEL:?}" sentinel get-master-addr-by-name replab | tail -n 1); redis-cli -e -p "${port:?}" incr n',
    ],
    [
      'mariadb',
      '--only stale-dns',
      'mariadb -P "${MYSQL_TCP_PORT:?}" -e "create table if not exists t (n int); insert into t values (1)"',
    ],
    ['etcd', '--only crash', 'replab put n 1'],
  ] as const)('works on %s', { tags: 'full' }, async ([engine, flags, line], { skip }) => {
    skip(!(await isEngineInstalled(engine)));
    expect(await drill(serveLine(line), `--engine ${engine} ${flags}`)).toMatchObject({
      exit: 0,
      runs: [{ verdict: 'recovered' }],
    });
  });

  test('finds a crash under a wrapper, and accepts it for this server alone', { tags: 'full' }, async () => {
    enterTempDir();
    writeFileSync('replab.yaml', 'within: 1s\nonly: [crash, 1:lose-reply]\naddress: silent\n');
    const serve = `echo "amqp://me:secret@queue"; ${serveLine(`${redisCli} incr n || { [ -e fixed ] || kill $PPID; false; }`)}; sleep 600`;
    expect(await drill(serve, '--accept --junit j.xml')).toMatchObject({
      exit: 0,
      runs: [{ summary: 'crashed: the server no longer listens at its port' }],
    });
    const files = readFileSync('replab.accepted.yaml', 'utf8') + readFileSync('j.xml', 'utf8');
    expect(files).toMatch(
      /drill:\n {2}- scenario: crash\n {4}engine: replab\n {4}result: crashed[^]*<skipped/,
    );
    expect(files).not.toContain('secret');
    const again = await Promise.all([drill(serve, '-q --leave-up'), drill(`true; ${serve}`, '-q')]);
    expect(again.map(({ exit }) => exit)).toEqual([0, 1]);
    expect(again[0]).toMatchObject({ leftUp: false });
    expect(String(again[1].runs[0]!.notes)).toContain('accepted only for another command');
    writeFileSync('fixed', '');
    expect((await drill(serve, `--accept --within ${longLimit}`)).acceptance.gone).toEqual([
      { scenario: 'crash', result: 'crashed' },
    ]);
    expect(readFileSync('replab.accepted.yaml', 'utf8')).not.toContain('crashed');
  });

  test('stops at the first failure with --leave-up, and leaves a cluster that works', async () => {
    const serve = serveLine(`${redisCli} incr n || kill $PPID`);
    expect(await drill(serve, '--leave-up -c left --only crash --only restart --within 1s')).toMatchObject({
      exit: 1,
      leftUp: true,
      notTried: ['restart'],
    });
    expect(Number(await own.ok('get', 'n', '-c', 'left'))).toBeGreaterThan(0);
    await own.ok('down', '-c', 'left');
  });

  test(
    'passes a worker whose probe has a time limit, and shows why a worker does not start',
    { tags: 'full' },
    async () => {
      enterTempDir();
      // With no job, $job is the pattern itself. Unquoted, it would match a job that has arrived since, and `rm` would drop that.
      const worker = `while sleep 0.05; do for job in *.job; do [ -e "$job" ] && ${redisCli} incr n && touch "$job.done"; rm -f "$job"; done; done`;
      const probe =
        'touch $REPLAB_PROBE.job; timeout 5 sh -c "until [ -e $REPLAB_PROBE.job.done ]; do sleep 0.05; done"';
      const { exit, runs } = await drill(worker, '--ready true --only crash', probe);
      expect(runs[0]!.summary).toMatch(/^recovered/);
      expect(runs[0]!.course!.probes.map((one) => one.exit)).toContain(124);
      expect(exit).toBe(0);
      const broken = 'sleep 0.3; echo no such module; exit 3';
      const ran = await own.run(['drill', '--serve', broken, '--ready', 'true', '--', 'sleep', '600']);
      expect(ran.stderr).toMatch(/^\| no such module[^]*ended with exit 3 before/m);
      expect(ran.exit).toBe(8);
    },
  );

  test(
    'finds the hang of a worker at its poll, although the probe uses the database too',
    { tags: 'full' },
    async () => {
      enterTempDir();
      const worker = `while sleep 0.1; do timeout 1 ${redisCli} get a && ${redisCli} get b && touch polled; done`;
      const job = `${redisCli} incr n && touch $REPLAB_PROBE && until [ polled -nt $REPLAB_PROBE ]; do sleep 0.1; done`;
      // 0.3.0 has recorded this result under another name.
      writeFileSync(
        'replab.accepted.yaml',
        'version: 1\ndrill:\n  - { scenario: vanish, engine: replab, result: never recovered }\n',
      );
      const { exit, runs, acceptance } = await drill(
        worker,
        '--ready true --only vanish --within 6s',
        `timeout 5 sh -c '${job}'`,
      );
      expect([exit, acceptance.gone]).toEqual([0, []]);
      expect(runs[0]!.summary).toMatch(/^the server still hangs/);
    },
  );

  test(
    'finds the hang of a worker inside a job, although its poll and the probe use the database too',
    { tags: 'full' },
    async () => {
      enterTempDir();
      const work = `${redisCli} get job && mv "$job" "$job.done"`;
      const worker = `while sleep 0.1; do timeout 1 ${redisCli} get poll && for job in *.job; do [ -e "$job" ] && ${work}; done; done`;
      const job = `${redisCli} incr n && touch $REPLAB_PROBE.job && until [ -e $REPLAB_PROBE.job.done ]; do sleep 0.1; done`;
      const { runs } = await drill(
        worker,
        '--ready true --only vanish --within 5s',
        `timeout 3 sh -c '${job}'`,
      );
      expect(runs[0]!.summary).toMatch(/^the server still hangs/);
    },
  );

  test('is not green if the server opens no connection until the failover', { tags: 'full' }, async () => {
    enterTempDir();
    const watchdog = `replab wait leader n2 --timeout ${longLimit} && replab put moved 1 && kill $(cat pid)`;
    // The write leaves together with the login, so the proxy finds no later query that it could hold before the failover.
    const write = String.raw`const { port, password } = new URL(process.env.REDIS_URL); const socket = net.connect(port, "127.0.0.1");
      socket.on("data", (replies) => /^:/m.test(replies) && process.exit(0)).on("close", () => process.exit(1));
      socket.write("AUTH " + password + "\nINCR n\n")`;
    const line = `trap 'rmdir lock' EXIT; until mkdir lock; do sleep 0.05; done 2>&-; node -e '${write}' & echo $! >pid; wait $!`;
    const { runs } = await drill(
      `(${watchdog}) & ${serveLine(line)}`,
      `--only freeze --within ${lateDeadline}`,
    );
    expect(runs[0]!.summary).toMatch(
      new RegExp(`^not decided: the server opened no connection during ${lateDeadline}`),
    );
  });

  test('finds a query that still hangs although its request has timed out', { tags: 'full' }, async () => {
    const serve = serveLine(`(${redisCli} incr n &) | timeout 3 grep -q .`);
    // The keepalive of redis-cli ends a hang after 30 s, and the drill may wait twice for this time.
    const { exit, runs } = await drill(serve, '--only vanish --within 10s');
    expect(runs[0]!.summary).toMatch(/still keeps \d+ connections? with an unanswered query/);
    expect(exit).toBe(1);
  });

  test(
    'finds a MariaDB query without a timeout behind a login, a check and a cache',
    { tags: 'full' },
    async ({ skip }) => {
      skip(!(await isEngineInstalled('mariadb')));
      enterTempDir();
      const ask = (port: string, sql: string) => `mariadb --connect-timeout=3 -P "\${${port}:?}" -e "${sql}"`;
      const steps = [
        `{ rmdir cached || { ${ask('REPLICA_PORT', 'select 1')} && mkdir -p cached; }; }`,
        `timeout 3 ${ask('MYSQL_TCP_PORT', 'select 1')}`,
        ask('MYSQL_TCP_PORT', 'insert into t values (1)'),
      ];
      writeFileSync('t.sql', 'create table t (n int);');
      const { runs } = await drill(
        serveLine(steps.join(' && ')),
        `--engine mariadb --init t.sql --only vanish --only follower-dies --within ${lateDeadline}`,
      );
      expect(runs.map(({ verdict }) => verdict)).toEqual(['hangs', 'hangs']);
    },
  );

  test.concurrent('breaks the connections of readers during a restart', { tags: 'full' }, async () => {
    const { runs } = await drill(
      `${writer} & redis-cli -u "\${REPLICA_URL:?}" -r -1 -i 0.1 ping`,
      '--only restart',
    );
    expect(runs[0]!.verdict).toBe('crashed');
  });

  test.concurrent(
    'skips stale-dns if only the start of the server uses the cluster address',
    { tags: 'full' },
    async () => {
      const serve = `${redisCli} ping; ${serveLine('redis-cli -e -u "${A:?}" incr n || redis-cli -e -u "${B:?}" incr n')}`;
      const { runs } = await drill(
        serve,
        `--nodes 2 --env A=n1 --env B=n2 --only stale-dns --within ${longLimit}`,
      );
      expect(runs[0]!.verdict).toBe('does-not-apply');
    },
  );

  test.concurrent(
    'repairs a leader that may not rejoin, and counts from the first write of the next',
    { tags: 'full' },
    async () => {
      const { exit, runs } = await drill(
        writer,
        '--rejoin refuse --lag 500ms --only crash --only switchover',
      );
      const { steps, ownWrites } = runs[1]!.course!;
      const first = ownWrites.find(({ node }) => node !== null && node !== ownWrites[0]!.node)!;
      expect(steps.at(-1)).toEqual({ atMs: first.toMs, text: 'the clock starts' });
      expect(exit).toBe(0);
    },
  );

  test(
    'of the library is not green for a follower that only the start of the server uses',
    { tags: 'full' },
    async () => {
      const serve = `redis-cli -u "\${REPLICA_URL:?}" ping; ${writer}`;
      const ran = await Cluster.drill(['sh', '-c', sendRequest], { serve, only: 'follower-dies' });
      expect(ran).toMatchObject({ exit: 2, document: { runs: [{ verdict: 'does-not-apply' }] } });
    },
  );

  test('repeats a scenario after a standstill, and leaves no server after a signal', async () => {
    enterTempDir();
    const listServers = () =>
      existsSync('pids') ? readFileSync('pids', 'utf8').split('\n').filter(Boolean) : [];
    const probe = 'until rm go; do sleep 0.1; done; false';
    const { child, ended } = own.start([
      'drill',
      '--serve',
      `echo $$ >>pids; exec ${writer}`,
      '--',
      'sh',
      '-c',
      probe,
    ]);
    await until('the first server', () => listServers().length === 1);
    child.kill('SIGSTOP');
    const stoppedMs = Date.now();
    await until('a gap that counts', () => Date.now() - stoppedMs > 2000);
    child.kill('SIGCONT');
    writeFileSync('go', '');
    await until('the second server', () => listServers().length === 2);
    child.kill('SIGINT');
    const { exit, stdout } = await ended;
    expect(stdout).toMatch(
      /repeated stale-dns, because the machine stood still[^]*A signal interrupted[^]*7 not tried/,
    );
    expect(exit).toBe(130);
    expect(listServers().map((pid) => identify(Number(pid)))).toEqual([null, null]);
  });
});

test.for([
  ['--sync 1', true],
  ['--preset consensus', true],
  ['--sync 0', false],
  ['--sync 1 --on-sync-lost degrade', true],
] as const)(
  'with %s, lost-writes is a default scenario: %s',
  { tags: 'full' },
  async ([flags, isDefault]) => {
    // A probe that makes no connection ends the drill at once.
    const { notTried } = await drill('sleep 600', `--ready true ${flags}`, 'true');
    expect(notTried.includes('lost-writes')).toBe(isDefault);
  },
);

test.for([
  ['', /--serve/],
  ['--serve', /a shell command/],
  ['--serve x --within 0s', /--within/],
  ['--serve x --all --only crash', /exclude each other/],
  ['--serve x --outage 2h', /at most 1h/],
  ['--serve x --nodes 1', /second node/],
  ['--serve x --mode leaderless', /single leader/],
  ['--serve x --engine couchdb', /single leader.*\s--engine\s+couchdb/s],
  ['--serve x --report a.svg', /\.html/],
  ['--serve x --report /dev/null/a.html', /a\.html|\/dev\/null/],
] as const)('refuses the options "%s"', async ([flags, sentence]) => {
  const { exit, stderr } = await own.say(`drill ${flags} -- true`.split(/ +/));
  expect(stderr).toMatch(sentence);
  expect(exit).toBe(3);
});
