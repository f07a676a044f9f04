import { describe, expect, test } from 'vitest';
import type { Client } from '../../src/app/main/library/index.ts';
import { longLimit } from '../support/limits.ts';
import { wordsOf } from './advice/ways-out.ts';
import { reusedCluster, type Shell } from './replab.ts';

const reused = reusedCluster();
const flags = `-c t2 --mode leaderless --nodes 3 --n 3 --w 2 --r 2 --write-timeout ${longLimit}`.split(' ');

interface Got {
  readonly found: boolean;
  readonly value: string | null;
  readonly values: Awaited<ReturnType<Client['get']>>['values'];
  readonly node: string;
}

/** Runs command lines as people type them. */
async function typing(...more: string[]) {
  const shell = await reused(...flags, ...more);
  const ok = (line: string): Promise<string> => shell.ok(...wordsOf(line));
  const say = (line: string): ReturnType<Shell['say']> => shell.say(wordsOf(line));
  const got = (line: string): Promise<Got> => shell.json<Got>('get', ...wordsOf(line));
  return { ...shell, ok, say, got };
}

describe('a cluster without a leader', () => {
  test('status names a node that lacks a write, and a wipe of the only copy', async () => {
    const { ok } = await typing();
    await ok('kill -c t2 n2 n3');
    await ok('put -c t2 x 1 --w 1');
    await ok('start -c t2 n2 n3');
    await ok(`expect -c t2 "nodes[1].missingAtLeast = 1" --within ${longLimit}`);
    expect(await ok('status -c t2')).toContain('n2 lacks at least 1 write');
    await ok('kill -c t2 n1 --wipe');
    expect(await ok('status -c t2')).toContain('the old disk of n1 may have had acknowledged writes');
  });

  test('a node that was down lacks a write until a read repairs it; a minority takes no writes', async () => {
    const { ok, say } = await typing();
    await ok('kill -c t2 n3');
    expect(await ok('put -c t2 x 1')).toMatch(/^ok 0@n1\S*\/1, confirmed by 2 of 3 replicas \(.*\)\n$/);
    await ok('start -c t2 n3');
    expect(await say('get -c t2 x --r 1 --replicas n3')).toMatchObject({
      exit: 0,
      stdout: '',
      stderr: 'x does not exist according to n3\n',
    });
    expect(await ok('get -c t2 x --r 3')).toBe('1\n');
    expect((await say('get -c t2 x --replicas n1,n2,n3')).stderr).toBe('n1 read from n1, n2 and n3\n');
    expect(await ok('del -c t2 none')).toBe('ok nothing changed; deleted 0\n');
    await ok(`wait -c t2 converged --timeout ${longLimit}`);
    await ok('diff -c t2');
    await ok('partition -c t2 n1/n2,n3');
    await ok(`wait -c t2 suspects --timeout ${longLimit}`);
    await ok('expect-exit -c t2 8 -- put x 2 --at n1');
    await ok('put -c t2 x 2 --at n2');
    expect((await say('heal -c t2')).stderr).toContain('replab diff -c t2');
    expect(await ok('get -c t2 x --all')).toMatch(/^NODE +VERSION +VALUE\nn1 .*\nn2 +0@n2\S*\/1 +"2"\nn3 /);
  });

  test('a write replaces what its user has read, and leaves other values beside it', async () => {
    const { ok, say, got, json } = await typing();
    expect(await json('ring', 'cart')).toMatchObject({ homes: expect.arrayContaining(['n1', 'n2', 'n3']) });
    await ok('put cart milk --as ann');
    expect(await ok('put cart eggs --as bob')).toMatch(/\ncart has 2 values now: "milk", "eggs"\n$/);
    expect(await say('get cart --as ann')).toMatchObject({
      stdout: 'milk\neggs\n',
      stderr: expect.stringMatching(/^2 values, written without knowledge of each other; n1 read from /),
    });
    expect(await got('cart')).toMatchObject({ found: true, value: 'eggs', values: ['milk', 'eggs'] });
    expect(await ok('token show ann')).toMatch(/^seen {4}cart: versions up to n1\S*:2\n/);
    await ok('token import carl as:ann');
    await ok('put cart "milk, eggs" --as ann');
    expect(await got('cart')).toMatchObject({ value: 'milk, eggs', values: ['milk, eggs'] });

    // Carl knows what Ann had read before her last write.
    expect(await ok('put cart ham --as carl')).toContain('"milk, eggs", "ham"');
    expect(await ok('del cart --as ann')).toMatch(/deleted 1; cart still has values that this user has not/);
    expect(await got('cart')).toMatchObject({ values: ['ham'] });
    // Without a name, a write replaces all, as in Redis.
    expect(await ok('put cart tea')).not.toContain('values');
    expect(await ok('del cart')).toMatch(/deleted 1\n$/);
    expect(await got('cart')).toMatchObject({ found: false, value: null, values: [] });
  });

  test('a write that reached too few replicas names them; a session can ask for its own writes', async () => {
    const { ok, say, got } = await typing();
    // n1 must try the write, which it refuses once it suspects the others.
    await ok(`set write-timeout=300ms election-timeout=${longLimit}`);
    await ok('isolate n1');
    const unknown = await say('put x 1 --as ann --at n1');
    expect(unknown).toMatchObject({
      exit: 9,
      stderr: expect.stringContaining('Only these nodes are known to have it: n1.'),
    });
    await ok(`set write-timeout=${longLimit} election-timeout=1500ms`);
    await ok('wait suspects');
    expect(await say('put x 2 --at n1')).toMatchObject({
      exit: 8,
      stderr: expect.stringMatching(
        /n1 suspects n2 and n3\. f\d+ \(isolate n1\) is in force\.\n.*replab heal/,
      ),
    });
    // The session has the context of the write with unknown outcome, so the next one replaces it.
    expect(await ok('put x 2 --as ann --at n1 --w one')).toMatch(
      /^ok \S+, confirmed by 1 of 3 replicas \(.*\)\n$/,
    );
    expect(await got('x --as ann --at n2')).toMatchObject({ found: false });
    const own = 'get x --as ann --r 1 --guarantee read-your-writes';
    expect(await say(`${own} --at n2`)).toMatchObject({
      exit: 8,
      document: { error: { code: 'versions-missing' } },
    });
    await ok('heal');
    await ok('wait suspects');
    expect(await ok(`${own} --at n2`)).toBe('2\n');
  });

  test('a user who asks for their own writes does not read a sibling that they deleted', async () => {
    const { ok, say } = await typing();
    await ok('put y 1 --as ann --w all');
    await ok('put y 2 --as bob --w all');
    await ok('isolate n3');
    await ok('del y --as ann');
    const own = 'get y --as ann --guarantee read-your-writes';
    expect(await say(`${own} --replicas n3`)).toMatchObject({
      document: { error: { code: 'versions-missing' } },
    });
    expect(await ok('del y --as ann')).toContain('deleted 0; y still has values');
    expect(await ok(`${own} --at n1`)).toBe('2\n');
  });

  test('`wait suspects` knows a link that loses only heartbeats', async () => {
    const { ok } = await typing();
    await ok('link n1:n2 --loss 100% --class heartbeat');
    expect(await ok('wait suspects')).toMatch(/^n2 suspects n1 after /);
  });

  test('nodes serve clients as soon as `start` has returned', async () => {
    const { ok, say } = await typing();
    for (const line of ['put x 1', 'get x']) {
      await ok('kill all');
      expect(await say('wait converged --timeout 500ms')).toMatchObject({ exit: 5 });
      await ok('start all');
      expect(await ok(line)).not.toBe('');
    }
  });

  test('the heartbeats on a slow link do not keep a cluster from converging', async () => {
    const { ok, got } = await typing();
    await ok('link n1:n2 --both --delay 400ms');
    await ok('put x 1 --at n1');
    await ok(`wait converged --timeout ${longLimit}`);
    expect(await got('x --replicas n2')).toMatchObject({ value: '1' });
  });

  test('what needs a leader is refused, with the reason', async () => {
    const { ok, say } = await typing();
    await ok('put x 1 --as ann');
    const refusals: readonly (readonly [string, string])[] = [
      ['incr x', 'In the mode leaderless, no node orders the writes of a key'],
      ['cas x 1 2', 'In the mode leaderless, no node orders the writes of a key'],
      ['del x y', 'one key at a time'],
      ['put x 1 --w 4', 'cannot wait for 4 replicas, because the key has 3'],
      ['get x --read follower', '`--read follower` needs a leader'],
      ['get x --as ann --read leader-for:1m', '`--read leader-for` needs a leader'],
      ['get x --as ann --guarantee causal', 'cannot promise monotonic-writes'],
      ['kill @leader', 'has no @leader'],
    ];
    for (const [line, reason] of refusals) {
      expect({ line, ...(await say(line)) }).toMatchObject({
        line,
        exit: 8,
        stderr: expect.stringContaining(reason),
      });
    }
    for (const where of ['any', 'nearest', 'sticky', 'n3']) {
      expect(await ok(`get x --as ann --read ${where}`)).toBe('1\n');
    }
  });

  test('no output mentions leaders or followers', async () => {
    const { ok, say } = await typing();
    await ok('put x 1 --as ann');
    await ok('isolate n3');
    for (const line of [
      ...['status', 'status --json', 'watch --once', 'watch --once --view keys', 'watch --once --view links'],
      ...['events', 'diff', 'ls', 'faults', 'token show ann', 'get x --all', 'heal', 'reset', 'set x=1'],
      ...[
        'load register --ops 50 --rate max',
        'check l1',
        'kill n1',
        'start n1',
        'expect "nodes[0].keys > 0"',
      ],
    ]) {
      const { exit, stdout, stderr } = await say(line);
      expect({ line, isUnderstood: exit !== 3, said: stdout + stderr }).toEqual({
        line,
        isUnderstood: line !== 'set x=1',
        said: expect.not.stringMatching(/\b(?:leaders?|followers?)\b/i),
      });
    }
  });

  test('last write wins: a write of a slow clock is lost, and said to be', async () => {
    const { ok, say } = await typing('--versions', 'lww');
    await ok('put x new --w all');
    await ok('skew n3 --offset=-1m');
    expect(await ok('put x late --at n3')).toMatch(
      /^ok \S+, confirmed by 2 of 3 replicas \(.*\)\nx keeps a newer value: "new"\n$/,
    );
    expect(await ok('del x --at n3')).toMatch(/; deleted 0; x keeps a newer value\n$/);
    expect(await ok('get x --r all')).toBe('new\n');
    // Nothing but a read repairs n3, so more time would not help.
    await ok('link n1:n3 --loss 100% --class store');
    await ok('put y 1 --at n1');
    await ok('heal');
    expect((await say('wait converged --timeout 1s')).stderr).toContain('`replab repair -c t2`');
  });
});
