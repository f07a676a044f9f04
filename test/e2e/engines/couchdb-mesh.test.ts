// @module-tag full
import { expect, test } from 'vitest';
import { cluster } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';

const isMissing = !(await isEngineInstalled('couchdb'));

test.skipIf(isMissing)('single CouchDB nodes replicate around a ring', async () => {
  const flags = ['--engine', 'couchdb', '--mode', 'multi-leader', '--topology', 'circular'];
  const { ok, say, json } = await cluster(...flags);
  const printed = (await ok('url', 'n1')).trim();
  expect(printed).not.toBe('');
  const { origin, username, password } = new URL(printed);
  const ask = async (method: string, path: string): Promise<unknown> => {
    const headers = { authorization: `Basic ${btoa(`${username}:${password}`)}` };
    const response = await fetch(origin + path, { method, headers });
    expect(response.ok).toBe(true);
    return await response.json();
  };

  // n2 is the only way from n1 to n3.
  await ok('offline', 'n2');
  await ok('put', 'x', 'first', '--at', 'n2');
  await ok('put', 'x', 'second', '--at', 'n2');
  await ok('put', 'x', 'later', '--at', 'n1');
  expect((await say(['wait', 'caught-up', 'n3', '--timeout', '1s'])).exit).toBe(5);
  expect(await json('status')).toMatchObject({
    nodes: [{ behind: 1 }, { behind: 1 }, { behind: 1, keys: 0 }],
  });
  expect(await json('conflicts')).toMatchObject({ total: 0 });
  expect(await json('online', 'n2')).toMatchObject({ backlog: { toSend: 1, toReceive: 1 } });
  await ok('wait', 'converged');
  const plain = (await ask('GET', '/replab/x')) as { _rev: string; value: string };
  expect(plain.value).toBe('second');
  expect(await json('conflicts')).toMatchObject({
    total: 1,
    complete: true,
    conflicts: [
      {
        versions: [
          { value: 'later', wins: false },
          { value: 'second', wins: true, revision: plain._rev },
        ],
        seenBy: ['n1', 'n2', 'n3'],
      },
    ],
  });

  // Without help, a job whose connection broke would hang for 30 s, and then be dropped. So the limit of
  // `wait suspects` must be shorter than that.
  await ok('partition', 'n1', '--reset');
  await ok('put', 'x', 'resolved', '--at', 'n1');
  await ok('wait', 'suspects', '--timeout', '25s');
  await ok('heal');
  await ok('wait', 'caught-up');
  expect(await ok('get', 'x', '--at', 'n3')).toBe('resolved\n');
  expect(await json('status')).toMatchObject({ health: { notes: [] } });

  // A resolved conflict leaves a tombstone too, but only this deletion is lost.
  await ok('put', 'y', 'old', '--at', 'n1');
  await ok('wait', 'converged');
  await ok('offline', 'n2');
  await ok('del', 'y', '--at', 'n2');
  await ok('put', 'y', 'new', '--at', 'n1');
  await ok('online', 'n2');
  await ok('wait', 'converged');
  expect(await json('status')).toMatchObject({
    health: { level: 'caution', shards: [{ conflicts: { lostAtLeast: 1 } }] },
  });

  // A new, empty database gets all documents again, also one with an attachment.
  // Another database stays where it is, and the verdicts say so.
  await ask('PUT', '/replab/photo/file');
  await ok('wait', 'caught-up');
  await ask('PUT', '/mine');
  await ask('DELETE', '/replab');
  expect(await ok('wait', 'converged')).toContain('in replab, the only database that replicates');
  expect(await ask('GET', '/replab/x')).toMatchObject({ value: 'resolved' });
  expect(await ok('diff')).toMatch(/^equal .* in the database replab, 3 keys/);

  expect((await say(['node', 'add'])).exit).toBe(8);
  expect((await ok('logs', 'n2')) + (await ok('events'))).not.toContain(password);
});
