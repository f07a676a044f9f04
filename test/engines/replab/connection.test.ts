import { expect, onTestFinished, test } from 'vitest';
import { password } from '../../node/process/resp-client.ts';
import { openReplabConnection, type ReplabConnection } from '../../../src/engines/replab/connection.ts';
import type { ClientOp, RequestParts } from '../../../src/cluster/client/node-connection.ts';
import { formatPosition, parsePosition } from '../../../src/replication/log/position.ts';
import type { Outcome, Result } from '../../../src/replication/requests/request.ts';
import { lonelyLeader, okOf, scriptedNode } from '../../node/process/scripted-node.ts';
import { longLimitMs } from '../../support/limits.ts';

function speakTo(port: number): ReplabConnection {
  const connection = openReplabConnection(`127.0.0.1:${port}`, password);
  onTestFinished(() => connection.close());
  return connection;
}

const at = parsePosition('1@n1/7')!;
/** No word of it may be taken for an option. */
const odd = 'W';
const write: RequestParts = { level: 'quorum', context: '{"n1": 3}\r\n' };
const read: RequestParts = { level: '2', replicas: ['n2', 'n3'] };

test.for<readonly [ClientOp, RequestParts, Result]>([
  [{ kind: 'get', key: odd }, {}, { kind: 'value', value: '1' }],
  [{ kind: 'get', key: odd }, read, { kind: 'value', value: null }],
  [{ kind: 'get', key: 'x' }, { level: 'all' }, { kind: 'siblings', values: ['1', ''] }],
  [{ kind: 'get', key: 'x' }, { replicas: ['n1'] }, { kind: 'siblings', values: [] }],
  [{ kind: 'put', key: 'x', value: odd }, {}, { kind: 'written' }],
  [{ kind: 'put', key: 'x', value: 'CONTEXT' }, write, { kind: 'siblings', values: ['1', '2'] }],
  [{ kind: 'del', keys: ['x', odd, '1'] }, {}, { kind: 'count', count: 2 }],
  [{ kind: 'del', keys: [odd] }, write, { kind: 'count', count: 1 }],
  [{ kind: 'incr', key: 'x', by: '-5' }, write, { kind: 'integer', value: '-9223372036854775808' }],
  [
    { kind: 'cas', key: 'x', expected: null, value: 'DELETE' },
    write,
    { kind: 'cas', swapped: true, value: 'DELETE' },
  ],
  [{ kind: 'cas', key: 'x', expected: '1', value: null }, {}, { kind: 'cas', swapped: false, value: null }],
  [{ kind: 'scan', after: null, limit: 5 }, {}, { kind: 'page', pairs: [['a', '1']], more: true }],
  [
    { kind: 'scan-versions', after: 'a', limit: 5 },
    {},
    { kind: 'version-page', rows: [['b', '{}']], more: false },
  ],
  [
    { kind: 'versions', key: 'x' },
    read,
    {
      kind: 'replicas',
      replicas: [
        {
          node: 'n1',
          versions: [
            { at, value: '1' },
            { at, value: null },
          ],
        },
        { node: 'n2', versions: [] },
        { node: 'n3', versions: null },
      ],
    },
  ],
])('the node gets the request as it was made, and the client the result: %j', async ([op, parts, result]) => {
  const outcome: Outcome = {
    ...okOf(result, 7, 2),
    context: 'seen',
    holders: ['n1'],
    standIns: [{ node: 'n4', home: 'n2' }],
  } as Outcome;
  const node = await scriptedNode(() => outcome);
  const exchange = await speakTo(node.clientPort).ask(op, parts, longLimitMs);
  expect(exchange).toEqual({ type: 'answer', outcome, leaderAddress: null });
  expect(node.asked.map(({ request }) => request)).toEqual([{ op, ...parts }]);
});

test('a session is of one request, and not of the next on the same connection', async () => {
  const node = await scriptedNode(() => okOf({ kind: 'written' }));
  const connection = speakTo(node.clientPort);
  const put = { kind: 'put', key: 'x', value: '1' } as const;
  await connection.ask(put, { client: 'alice', seq: 3, after: [at], waitMs: 20 }, longLimitMs);
  await connection.ask(put, {}, longLimitMs);
  const [first, second] = node.asked.map(({ request }) => request);
  expect(first).toMatchObject({ client: 'alice', seq: 3, waitMs: 20 });
  expect(first!.after!.map(formatPosition)).toEqual(['1@n1/7']);
  expect(second).toEqual({ op: put });
});

test('several keys with options: refused, since every word after RL.DEL is a key', async () => {
  const node = await scriptedNode(() => okOf({ kind: 'count', count: 2 }));
  const exchange = await speakTo(node.clientPort).ask({ kind: 'del', keys: ['x', 'y'] }, write, longLimitMs);
  expect(exchange).toMatchObject({ outcome: { type: 'refused', code: 'unsupported' } });
  expect(node.asked).toEqual([]);
});

test('a write that too few replicas have: which ones, and what it left there', async () => {
  const outcome: Outcome = {
    type: 'unknown',
    code: 'not-replicated',
    at,
    copies: 2,
    holders: ['n1', 'n3'],
    context: 'a b',
  };
  const node = await scriptedNode(() => outcome);
  const exchange = await speakTo(node.clientPort).ask({ kind: 'put', key: 'x', value: '1' }, {}, longLimitMs);
  expect(exchange).toMatchObject({ type: 'answer', outcome });
});

test('a mode refuses parts that it does not follow', async () => {
  const leader = await lonelyLeader();
  const connection = speakTo(leader.clientPort);
  for (const op of [
    { kind: 'get', key: 'x' },
    { kind: 'put', key: 'x', value: '1' },
  ] as const) {
    const exchange = await connection.ask(op, { level: 'all' }, longLimitMs);
    expect(exchange).toMatchObject({ outcome: { type: 'refused', code: 'unsupported' } });
  }
});
