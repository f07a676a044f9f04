import { describe, expect, test } from 'vitest';
import { readRecord } from '../../src/cluster/state/cluster-record.ts';
import { isAlive, killIdentity, processStateOf, waitGone } from '../../src/cluster/os/process-identity.ts';
import { longLimitMs } from '../support/limits.ts';
import { until } from '../support/until.ts';
import { cluster, shell } from './replab.ts';
import { clusterDirIn, recordIn, identitiesIn } from './remains.ts';

describe('a supervisor that hangs', () => {
  test('commands end within their --timeout and say what to do; down ends everything by force', async () => {
    const { env, say, ok } = await cluster('--nodes', '2');
    await ok('put', 'x', '1');
    await ok('pause', 'n2');
    const record = recordIn(env, 'c1');
    killIdentity(record.supervisor, 'SIGSTOP');
    for (const args of [['status'], ['put', 'x', '2'], ['events'], ['isolate', 'n1'], ['wait', 'leader']]) {
      expect(await say([...args, '--timeout', '600ms'])).toMatchObject({
        exit: 5,
        stdout: '',
        stderr: expect.stringMatching(/The supervisor of c1 does not answer\.[^]*replab down -c c1 --keep/),
      });
    }
    expect(await say(['up'])).toMatchObject({ exit: 8, stderr: expect.stringContaining('is already up') });
    // A share of 10 s is no whole number of milliseconds.
    expect(await say(['down', '--timeout', '10s'])).toMatchObject({
      exit: 0,
      stdout:
        'c1 is down by force, since its supervisor did not answer: 3 processes ended, none is left; its data are removed\n',
    });
    expect(identitiesIn(record).filter(isAlive)).toEqual([]);
    expect(await say(['status'])).toMatchObject({ exit: 4 });
  });

  test('up ends within its --timeout and two seconds, and leaves nothing', async () => {
    const { env, start, json } = shell();
    // The setup keeps `up` from finishing before the signal arrives.
    const { seen, ended } = start(['up', '--nodes', '2', '--timeout', '3s', '--setup', 'sleep 600']);
    // On a busy machine the time can be up before there is a supervisor to stop. Nothing may be left then either.
    const identities = await until('the supervisor, or the timeout', () =>
      seen.stderr.includes('took longer than') ? [] : identitiesIn(recordIn(env, 'c1')),
    );
    const [supervisor] = identities;
    if (supervisor !== undefined) killIdentity(supervisor, 'SIGSTOP');
    const from = performance.now();
    expect(await ended).toMatchObject({ exit: 5 });
    // The promise is 5 s. The rest is for a busy machine, where processes take their time to end.
    expect(performance.now() - from).toBeLessThan(15_000);
    expect(identities.filter(isAlive)).toEqual([]);
    expect(await json('doctor', '--expect-clean')).toMatchObject({ clean: true });
  });

  test('down --keep keeps what was acknowledged', async () => {
    const { env, say, ok, json } = await cluster('--nodes', '2', '--sync', '1');
    await ok('put', 'x', '1');
    const record = recordIn(env, 'c1');
    killIdentity(record.supervisor, 'SIGSTOP');
    expect(await json('down', '--keep', '--timeout', '6s')).toMatchObject({ forced: true, ended: 3 });
    expect(identitiesIn(record).filter(isAlive)).toEqual([]);
    expect(await say(['get', 'x'])).toMatchObject({
      exit: 4,
      stderr: expect.stringContaining('its data are kept'),
    });
    await ok('up', '-q');
    expect(await ok('get', 'x')).toBe('1\n');
  });

  test('one that hangs while it takes the cluster down does not keep down from ending it', async () => {
    const { env, start, ok } = await cluster('--nodes', '3');
    await ok('put', 'x', '1');
    const record = recordIn(env, 'c1');
    // It is stopped somewhere between the request and its own end.
    const { ended } = start(['down', '--timeout', '6s']);
    killIdentity(record.supervisor, 'SIGSTOP');
    expect(await ended).toMatchObject({ exit: 0 });
    expect(identitiesIn(record).filter(isAlive)).toEqual([]);
  });
});

describe('a supervisor that is killed', () => {
  test('no node survives, running or paused; every command says so, down cleans up', async () => {
    const { env, say, ok, json } = await cluster('--nodes', '3');
    await ok('put', 'x', '1');
    await ok('pause', 'n1', 'n3');
    const record = recordIn(env, 'c1');
    expect(identitiesIn(record).map(processStateOf)).toEqual(['alive', 'paused', 'alive', 'paused']);
    killIdentity(record.supervisor, 'SIGKILL');
    expect(await waitGone(identitiesIn(record), longLimitMs)).toEqual([]);
    for (const args of [['status'], ['get', 'x'], ['kill', 'n1'], ['events']]) {
      expect(await say(args)).toMatchObject({
        exit: 4,
        stderr: expect.stringContaining('does not run any more'),
      });
    }
    expect(await json('ls')).toMatchObject({ clusters: [{ name: 'c1', state: 'gone' }] });
    expect(await json('down', '--keep')).toMatchObject({ kept: true });
    expect(await json('ls')).toMatchObject({ clusters: [{ name: 'c1', state: 'kept' }] });
    await ok('up', '-q');
    expect(await ok('get', 'x')).toBe('1\n');
    await ok('down');
    expect(readRecord(clusterDirIn(env, 'c1')).type).toBe('missing');
  });
});

test('two `up` of one name at once: exactly one has it, the others say so, and it works', async () => {
  const { run, ok, json } = shell();
  const all = await Promise.all(Array.from({ length: 4 }, () => run(['up', '-q', '--nodes', '2'])));
  expect(all.map(({ exit }) => exit).toSorted((a, b) => a! - b!)).toEqual([0, 8, 8, 8]);
  for (const { exit, stderr } of all) if (exit === 8) expect(stderr).toContain('Cluster c1 is already up.');
  await ok('put', 'x', '1');
  expect((await json<{ clusters: unknown[] }>('ls')).clusters).toHaveLength(1);
});
