import { expect, test } from 'vitest';
import type { Request } from '../../../src/replication/requests/request.ts';
import { Replicas } from './replica/replicas.ts';

const put = { op: { kind: 'put', key: 'x', value: '1' } } as const;
const incr = { op: { kind: 'incr', key: 'x', by: '1' } } as const;

function hold(sql: string, holdMs: number): Request {
  return { op: { kind: 'sql', sql, holdMs } };
}

/** The follower can apply these entries, so it can take over. */
function start(order = 'execution'): Replicas {
  const pair = new Replicas({ log: 'statement', 'log-order': order }, 2);
  pair.sqlBody = { kind: 'operation', op: { kind: 'put', key: 'sql', value: 'A' } };
  return pair;
}

test('writes wait for an open transaction and keep their order, also behind a second one', () => {
  const pair = start();
  const answers = [hold('A', 500), put, hold('B', 300), incr].map((one) => pair.request('n1', one));
  const read = pair.request('n1', { op: { kind: 'get', key: 'x' } });
  expect(pair.request('n1', { op: { kind: 'get', key: 'y' } })()?.type).toBe('ok');
  pair.run(499);
  expect(pair.ran).toEqual([]);
  pair.run(300);
  expect(pair.ran).toEqual(['sql A', 'put']);
  pair.run(1);
  expect(pair.ran).toEqual(['sql A', 'put', 'sql B', 'incr']);
  expect(answers.map((answer) => answer())).toMatchObject([3, 4, 5, 6].map((index) => ({ at: { index } })));
  expect(read()).toMatchObject({ result: { value: '2' } });
});

test('in the order of commits, transactions run at once and are logged when they end', () => {
  const pair = start('commit');
  for (const request of [hold('A', 500), hold('B', 300), put]) pair.request('n1', request);
  expect(pair.request('n1', hold('wrong', 100))()).toMatchObject({ type: 'refused', code: 'sql-error' });
  pair.run(500);
  expect(pair.ran).toEqual(['draft A', 'draft B', 'put', 'draft wrong', 'commit B', 'commit A']);
});

test.for(['execution', 'commit'])(
  '%s: COMMIT ends the next transaction early, with the same answer',
  (order) => {
    const pair = start(order);
    const [first, second] = [hold('A', 500), hold('B', 600)].map((one) => pair.request('n1', one));
    const commit = pair.request('n1', { op: { kind: 'sql', sql: 'COMMIT;' } });
    expect(commit()).toMatchObject({ type: 'ok', at: { index: 3 } });
    expect(first!()).toEqual(commit());
    expect(second!()?.type).toBeUndefined();
    pair.run(600);
    expect(second!()).toMatchObject({ type: 'ok', at: { index: 4 } });
  },
);

test.for(['execution', 'commit'])('%s: a leader that steps down commits no open transaction', (order) => {
  const pair = start(order);
  const open = pair.request('n1', hold('A', 500));
  const later = pair.request('n1', put);
  pair.promote('n2', 2);
  expect(later()?.type).toBe(order === 'commit' ? 'ok' : 'refused');
  expect(open()?.type).toBe('refused');
  pair.run(500);
  expect(pair.ran).not.toContainEqual(expect.stringMatching(/^(sql|commit)/));
});

test('a transaction does not commit during a switchover, and its client learns the new leader', () => {
  const pair = start();
  const answers = [hold('A', 100), put].map((one) => pair.request('n1', one));
  const at = pair.status('n1').received;
  pair.command('n1', { kind: 'hold-writes', forMs: 2000 });
  pair.run(200);
  expect(pair.command('n1', { kind: 'promise', epoch: { number: 2, disk: 2 }, at })?.type).toBe('ok');
  pair.promote('n2', 2);
  for (const answer of answers) expect(answer()).toMatchObject({ code: 'not-leader', leader: 'n2' });
  expect(pair.ran).toEqual([]);
});

test.for([100, 500])(
  'after a failed switchover, a hold of %i ms commits before the writes behind it',
  (ms) => {
    const pair = start();
    for (const request of [hold('A', ms), put]) pair.request('n1', request);
    pair.command('n1', { kind: 'hold-writes', forMs: 300 });
    pair.request('n1', incr);
    pair.run(500);
    expect(pair.ran).toEqual(['sql A', 'put', 'incr']);
  },
);

test.for(['execution', 'commit'])('%s: a repeated transaction is logged once, and held no more', (order) => {
  const pair = start(order);
  const request = { ...hold('A', 500), client: 'alice', seq: 1 };
  const answers = [pair.request('n1', request), pair.request('n1', request)];
  pair.run(500);
  answers.push(pair.request('n1', request));
  for (const answer of answers) expect(answer()).toMatchObject({ type: 'ok', at: { index: 3 } });
  expect(pair.status('n1').received.index).toBe(3);
});
