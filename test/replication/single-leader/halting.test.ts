import { expect, test } from 'vitest';
import { Replicas } from './replica/replicas.ts';

const sql = { op: { kind: 'sql', sql: 'A' } } as const;
const put = { op: { kind: 'put', key: 'x', value: '1' } } as const;
const get = { op: { kind: 'get', key: 'x' } } as const;
const skip = { kind: 'skip' } as const;

function refusal(detail: string): object {
  return { type: 'refused', code: 'unsupported', detail: expect.stringContaining(detail) };
}

test.for(['received', 'committed'])('apply=%s: each skip leaves out one entry that does not fit', (apply) => {
  const pair = new Replicas({ log: 'statement', apply }, 2);
  for (const request of [sql, sql, put]) pair.request('n1', request);
  pair.run(200);
  expect(pair.status('n2')).toMatchObject({
    stopped: expect.stringMatching(/^halted at .*3: a simulated disk has no tables$/),
    applied: { index: 2 },
    halt: { at: { index: 3 }, cause: 'misfit', reason: 'a simulated disk has no tables' },
  });
  expect(pair.request('n2', get)()).toMatchObject({ type: 'refused', code: 'stopped' });
  expect(pair.promote('n2', 2)).toEqual(refusal('it has halted'));

  expect(pair.command('n2', skip)).toMatchObject({ type: 'ok', at: { index: 3 } });
  pair.run(200);
  expect(pair.status('n2')).toMatchObject({ applied: { index: 3 }, halt: { at: { index: 4 } } });
  pair.command('n2', skip);
  pair.run(200);
  expect(pair.status('n2')).toMatchObject({ stopped: null, halt: null, applied: { index: 5 } });
  expect(pair.request('n2', get)()).toMatchObject({ result: { value: '1' } });
  expect(
    pair
      .events('halted', 'skipped')
      .map((event) => /n2 \w+/.exec(event)?.[0])
      .join(),
  ).toBe('n2 halted,n2 skipped,n2 halted,n2 skipped');
});

test('a restart keeps both a halt and a skip', () => {
  const pair = new Replicas({ log: 'statement' }, 2);
  pair.request('n1', sql);
  pair.start('n2');
  expect(pair.command('n2', skip)).toMatchObject({ type: 'ok' });
  pair.start('n2');
  expect(pair.status('n2')).toMatchObject({ stopped: null, applied: { index: 3 } });
});

test('a node that has not halted skips nothing, and no node skips pages', () => {
  const pair = new Replicas({ log: 'wal' }, 2);
  for (const node of ['n1', 'n2']) expect(pair.command(node, skip)).toEqual(refusal('it has not halted'));
  pair.sqlBody = { kind: 'pages', pageSize: 4096, pageCount: 1, keys: 0, pages: [] };
  pair.request('n1', sql);
  expect(pair.command('n2', skip)).toEqual(refusal('no single entry is the cause'));
  expect(pair.status('n2')).toMatchObject({ halt: { cause: 'pages-misfit' }, applied: { index: 2 } });
});

test('another page size halts a follower of a wal log before its first entry, and of no other log', () => {
  const pair = new Replicas({ log: 'wal', 'page-size': 'n2=8192' }, 2);
  expect(pair.status('n2')).toMatchObject({
    stopped: expect.stringMatching(/pages of 4096 bytes, and this node stores pages of 8192 bytes$/),
    received: { index: 0 },
  });
  expect(pair.command('n2', skip)).toEqual(refusal('no single entry is the cause'));
  const logical = new Replicas({ 'page-size': 'n2=8192' }, 2);
  expect(logical.status('n2')).toMatchObject({ stopped: null, applied: { index: 2 } });
});

test('under publish, only the node that led first can be promoted', () => {
  const pair = new Replicas({ log: 'trigger', publish: 'users' }, 2);
  expect([pair.status('n1').hasSubset, pair.status('n2').hasSubset]).toEqual([false, true]);
  expect(pair.promote('n2', 2)).toEqual(refusal('only the published tables'));
  expect(pair.promote('n1', 2)).toMatchObject({ type: 'ok' });
  expect(new Replicas({ log: 'trigger' }, 2).promote('n2', 2)).toMatchObject({ type: 'ok' });
});
