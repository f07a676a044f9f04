// @module-tag full
/** The slow traps of a sweep, with real drivers whose timeouts differ in what they do to the connection. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { expectSample } from '../house/samples.ts';
import { enterTempDir, tempDir } from '../support/until.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { shell } from './replab.ts';
import { hasClients, redisCli, sendRequest, serveLine } from './served.ts';

const own = shell();
const fixture = join(import.meta.dirname, 'fixtures/timed-charge.ts');
const slowTraps = ['--only', 'slow-reply', '--only', 'slow-request'];
const hasPostgres = await isEngineInstalled('postgres');
const hasMariadb = await isEngineInstalled('mariadb');

function sweep(engine: string, client: string, kind: string, ...flags: string[]) {
  const init = join(tempDir(), 'schema.sql');
  writeFileSync(init, 'create table charges (id varchar(40) unique, amount int);');
  const cluster = ['--nodes', '1', ...(engine === 'replab' ? [] : ['--engine', engine, '--init', init])];
  return own.say(['sweep', ...cluster, ...flags, '--', process.execPath, fixture, client, kind]);
}

const verdicts = (...all: string[]) => ({ runs: all.map((verdict) => ({ verdict })), doubts: [] });

describe.runIf(hasPostgres)('on postgres', () => {
  test(
    'a read before the retry survives a slow reply, but not a slow request',
    { tags: 'commit' },
    async () => {
      const { exit, document, stdout } = await sweep('postgres', 'pg-pool', 'looking');
      expect(document).toMatchObject(verdicts('failed', 'failed', 'twice', 'passed'));
      expectSample('docs/sweeps.md', 'slow-request', stdout);
      expect(exit).toBe(1);
    },
  );

  test('a timeout that only sends a cancel request is named', async () => {
    const { document, stdout } = await sweep(
      'postgres',
      'pg-client',
      'cancelling',
      '--only',
      'slow-request',
      '--hold',
      '2s',
    );
    expect(document).toMatchObject({ runs: [], timeouts: { notTried: [{ reason: 'cancel-request' }] } });
    expect(stdout).toMatch(/sent a cancel request .* give it a socket timeout/s);
  });

  test.for([
    ['pg-pool', 'keyed', 'passed'],
    ['pg-client', 'blind', 'twice'],
    ['pg-client', 'keyed', 'passed'],
  ] as const)('%s, %s: %s', async ([client, kind, verdict]) => {
    const { document } = await sweep('postgres', client, kind, ...slowTraps);
    expect(document).toMatchObject(verdicts(verdict, verdict));
  });
});

test.runIf(hasMariadb).for([
  ['blind', 'twice'],
  ['keyed', 'passed'],
] as const)('on mariadb, %s: %s', async ([kind, verdict]) => {
  expect((await sweep('mariadb', 'mysql2', kind, ...slowTraps)).document).toMatchObject(
    verdicts(verdict, verdict),
  );
});

test('a program without a timeout is not tried, and costs one run', { tags: 'commit' }, async () => {
  const { exit, document, stdout } = await sweep('replab', 'ioredis', 'patient', '--hold', '200ms');
  expect(document).toMatchObject({
    ...verdicts('failed', 'failed'),
    programRuns: { count: 2 + 4 + 1 },
    counts: { notTried: 2 },
    timeouts: { checked: true, holdMs: 200, notTried: [{ reason: 'no-timeout' }, { reason: 'skipped' }] },
  });
  expect(stdout).toMatch(
    /^not tried +2 slow traps: the program did not time out and retry within 200ms at commit 1,/m,
  );
  expect(stdout).toMatch(/; no timeout was tested\n$/);
  expect(exit).toBe(0);
});

test('a sweep of only slow traps is not decided if the program never times out', async () => {
  const { exit, stdout } = await sweep(
    'replab',
    'ioredis',
    'patient',
    '--only',
    '1:slow-request',
    '--hold',
    '200ms',
  );
  expect(stdout).toContain('never saw the program time out');
  expect(exit).toBe(2);
});

test('jobs, --verify and the page have slow traps, and their accepted results outlast a sweep without them', async () => {
  enterTempDir();
  const verify = ['--verify', '[ "$(replab get charges)" = 1 ]'];
  const flags = ['--jobs', '2', '--report', 'sweep.html', '--accept', ...verify];
  expect(await sweep('replab', 'ioredis', 'blind', ...flags)).toMatchObject({
    exit: 0,
    document: verdicts('failed', 'failed', 'rejected', 'rejected'),
  });
  expect(readFileSync('sweep.html', 'utf8')).toMatch(/>slow-request<.*>slow-reply</s);

  const { stdout } = await sweep(
    'replab',
    'ioredis',
    'blind',
    '--check',
    'no-timeouts',
    '--accept',
    ...verify,
  );
  expect(stdout).toMatch(/^not tried +retries after a timeout, because --check or --only leaves/m);
  expect(readFileSync('replab.accepted.yaml', 'utf8')).toMatch(
    /slow-request.*slow-reply|slow-reply.*slow-request/s,
  );
});

test.runIf(hasClients()).for([[], ['--keep-server']])(
  'a client that repeats its HTTP request after a timeout writes twice (%#)',
  async (flags) => {
    const server = ['--serve', serveLine(`${redisCli} incr n`), ...flags];
    const client = `${sendRequest} --max-time 2 || ${sendRequest}`;
    const { document } = await own.say([
      'sweep',
      '--nodes',
      '1',
      ...server,
      ...slowTraps,
      '--',
      'sh',
      '-c',
      client,
    ]);
    expect(document).toMatchObject(verdicts('twice', 'twice'));
  },
);

describe.runIf(hasClients())('a write that the command does not wait for', () => {
  const incr = `${redisCli} incr n`;
  const sweepServer = (background: string) =>
    own.say([
      'sweep',
      '--nodes',
      '1',
      '--serve',
      serveLine(`(${background}) >/dev/null 2>&1 & sleep 0.7`),
      ...slowTraps,
      '--hold',
      '3s',
      '--',
      'sh',
      '-c',
      sendRequest,
    ]);

  test('is written twice by a retry after the command', async () => {
    expect((await sweepServer(`timeout 1.5 ${incr} || ${incr}`)).document).toMatchObject(
      verdicts('twice', 'twice'),
    );
  });

  test('is neither absent nor passed without a timeout', async () => {
    expect((await sweepServer(incr)).document).toMatchObject({ runs: [], counts: { notTried: 4 } });
  });
});

test.runIf(hasMariadb)('on mariadb, a slow request skips a write that finds no row', async () => {
  const { document } = await sweep('mariadb', 'mysql2', 'polling', '--only', 'slow-request');
  expect(document).toMatchObject(verdicts('twice'));
});
