// @module-tag full
/** The commits of a server's startup are no part of the command's work. */
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { enterTempDir } from '../support/until.ts';
import { shell } from './replab.ts';
import { hasClients, redisCli, sendRequest, serveLine } from './served.ts';

const own = shell();
const register = `${redisCli} set web up`;
const oneWrite = `${redisCli} incr links`;

/** `startup` is a shell command that ends with `;`, `&&` or `&`. */
async function sweep(startup: string, handler: string, ...flags: string[]) {
  const server = ['--serve', `${startup} ${serveLine(handler)}`];
  const said = await own.say([
    'sweep',
    '--check',
    'no-timeouts',
    '--nodes',
    '1',
    ...server,
    ...flags,
    '--',
    'sh',
    '-c',
    sendRequest,
  ]);
  const runs = said.document!['runs'] as Record<string, string | number | true>[];
  const results = runs.map(({ commit, trap, verdict, halfway, startup: isStartup }) =>
    [`${commit}:${trap}`, halfway ? 'halfway' : verdict, ...(isStartup ? ['at startup'] : [])].join(' '),
  );
  return { ...said, results };
}

/** Runs in the background, when the server listens already. */
const afterListening = (line: string) =>
  `(until curl -s -o /dev/null --max-time 0.1 telnet://127.0.0.1:$PORT </dev/null; [ $? != 7 ]; do sleep 0.02; done; ${line}) &`;

describe.runIf(hasClients())('a server that commits at its startup', () => {
  test(
    'fails honestly if its request writes nothing, and those commits come last',
    { tags: 'commit' },
    async () => {
      const { exit, results } = await sweep(`${register} &&`, oneWrite, '--only', 'lose-request');
      expect(results).toEqual(['2:lose-request failed', '1:lose-request failed at startup']);
      expect(exit).toBe(0);
    },
  );

  test('is waited for, as long as its commits go on', async () => {
    const late = afterListening(`for n in 1 2 3; do sleep 0.3; ${redisCli} set late:$n 1; done`);
    const { exit, results, stdout } = await sweep(late, oneWrite, '--only', 'lose-request', '--skip-startup');
    expect(results).toEqual(['4:lose-request failed']);
    expect(stdout).toMatch(/^not tried +3 traps at the start of the server, because of --skip-startup$/m);
    expect(exit).toBe(0);
  });

  test('has its late commits in the baseline if it is kept', async () => {
    const late = afterListening(`sleep 0.5; ${register}`);
    const handler = `[ "$(${redisCli} get web)" = up ] && ${oneWrite}`;
    expect(await sweep(late, handler, '--keep-server', '--only', 'lose-request')).toMatchObject({
      exit: 0,
      results: ['1:lose-request failed'],
    });
  });

  test('still stops halfway between two commits of a request', async () => {
    const { results } = await sweep(
      `${register} &&`,
      `${oneWrite} && ${redisCli} incr count`,
      '--only',
      '3:lose-request',
    );
    expect(results).toEqual(['3:lose-request halfway']);
  });

  test('fails honestly if its request has only written what was there', async () => {
    const handler = `${register} && ${oneWrite}`;
    expect((await sweep(`${register} &&`, handler, '--only', '3:lose-request')).results).toEqual([
      '3:lose-request failed',
    ]);
  });

  test('does not recover from a broken migration, whose entry --skip-startup keeps', async () => {
    enterTempDir();
    writeFileSync(
      'migrate.sh',
      `[ "$(${redisCli} get version)" = 1 ] || { [ "$(${redisCli} incr table)" = 1 ] && ${redisCli} set version 1; }`,
    );
    const { results, stdout } = await sweep('sh migrate.sh &&', oneWrite, '--accept');
    expect(results).toContain('2:lose-request stuck at startup');
    expect(stdout).toMatch(/^startup +4 of 6 traps are at the start of the server; --skip-startup/m);

    expect(await sweep('sh migrate.sh &&', oneWrite, '--accept', '--skip-startup')).toMatchObject({
      exit: 0,
    });
    expect(readFileSync('replab.accepted.yaml', 'utf8')).toContain('does not recover');
  });

  test('is not green if --verify fails after a migration has run twice', async () => {
    const migrate = `{ [ "$(${redisCli} get version)" = 1 ] || { ${redisCli} incr seeds && ${redisCli} set version 1; }; } &&`;
    const { exit, stdout } = await own.say([
      ...'sweep --nodes 1 --only 2:lose-request --verify'.split(' '),
      `[ "$(${redisCli} get seeds)" = 1 ]`,
      '--serve',
      `${migrate} ${serveLine(oneWrite)}`,
      ...'-- sh -c'.split(' '),
      sendRequest,
    ]);
    expect(stdout).toContain('1 run left data on which --verify fails after a rerun.');
    expect(stdout).not.toMatch(/with --verify first|Settle/);
    expect(exit).toBe(2);
  });

  test('has stopped halfway if it may be a worker, and a rerun does not finish its job', async () => {
    const claim = `${redisCli} incr claims &&`;
    const verdictWith = async (...flags: string[]) =>
      (await sweep(claim, oneWrite, '--only', '2:lose-request', ...flags)).results;
    expect(await verdictWith()).toEqual(['2:lose-request failed']);
    expect(
      await verdictWith('--ready', 'curl -s -m 0.1 telnet://127.0.0.1:$PORT </dev/null; [ $? != 7 ]'),
    ).toEqual(['2:lose-request halfway']);
  });

  test('gets the time of a slow trap on top of --timeout', async () => {
    const { document } = await sweep(
      `${register} &&`,
      oneWrite,
      '--only',
      '1:slow-reply',
      '--timeout',
      '10s',
      '--hold',
      '11s',
    );
    expect(document).toMatchObject({ runs: [], timeouts: { notTried: [{ reason: 'no-timeout' }] } });
  });

  test('is not waited for again if its commits never stop', async () => {
    const { stdout } = await sweep(
      `${redisCli} -r -1 -i 0.5 set beat 1 &`,
      oneWrite,
      '--match',
      'incr',
      '--only',
      'lose-reply',
    );
    expect(stdout).toContain('cannot tell where its startup ends');
  });
});
