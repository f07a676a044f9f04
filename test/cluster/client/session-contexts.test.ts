import { describe, expect, onTestFinished, test } from 'vitest';
import { Session } from '../../../src/cluster/client/session.ts';
import type { SessionOptions } from '../../../src/cluster/client/session/contract.ts';
import { keptGuarantees, parseGuarantees } from '../../../src/cluster/client/session/guarantees.ts';
import { parseToken } from '../../../src/cluster/client/session/token.ts';
import { formatContext } from '../../../src/replication/causality/context.ts';
import { diskOf } from '../../../src/replication/node-id.ts';
import { zeroPosition } from '../../../src/replication/log/position.ts';
import type { Outcome, Request } from '../../../src/replication/requests/request.ts';
import { scriptedNode, type Asked } from '../../node/process/scripted-node.ts';
import { clusterAt } from './cluster-at.ts';
import { kindOf } from '../../support/kinds.ts';
import { longLimitMs } from '../../support/limits.ts';

const put = { kind: 'put', key: 'x', value: '1' } as const;
const get = { kind: 'get', key: 'x' } as const;
const within = { withinMs: longLimitMs };
/** The context of a client that has read the first `n1` versions of n1, and the first `n2` of n2. */
const context = (n1: number, n2 = 0, key = 'x'): string =>
  formatContext(key, {
    clusterId: '',
    hidden: [],
    seen: [[diskOf('n1'), n1] as const, [diskOf('n2'), n2] as const].filter(([, count]) => count > 0),
  });
const siblings = (seen: string, ...values: readonly string[]): Outcome => ({
  type: 'ok',
  at: zeroPosition,
  copies: 1,
  result: { kind: 'siblings', values },
  context: seen,
});

async function leaderless(
  script: (asked: Asked) => Outcome | 'hold',
  options: Partial<SessionOptions> = {},
  settings: Readonly<Record<string, string>> = {},
) {
  const node = await scriptedNode(script, { self: 'n1' });
  const at = clusterAt({ n1: node.clientPort }, 'n1');
  const cluster = {
    ...at,
    kind: kindOf({ mode: 'leaderless' }),
    spec: { ...at.spec, mode: 'leaderless', options: settings },
  };
  const open = (more: Partial<SessionOptions> = {}) => {
    const session = new Session(cluster, { as: 'ann', ...options, ...more });
    onTestFinished(() => session.close());
    return session;
  };
  return { cluster, open, asked: (): readonly Request[] => node.asked.map(({ request }) => request) };
}

describe('the context of a session', () => {
  test('goes with the next operation on the same key, and with no other', async () => {
    const { open, asked } = await leaderless(({ request }) =>
      request.op.kind === 'put' ? siblings(context(2), '1') : siblings(context(1), 'old'),
    );
    const session = open();
    await session.write(put, within);
    await session.read(get, within);
    await session.write({ ...put, key: 'y' }, within);
    await session.write(put, within);
    // An older answer, as one that comes late, does not take back what the session has read.
    expect(asked().map((request) => request.context)).toEqual([undefined, context(2), undefined, context(2)]);
  });

  test('comes from the error after a write whose outcome is unknown', async () => {
    const { open, asked } = await leaderless(() => ({
      type: 'unknown',
      code: 'not-replicated',
      holders: ['n1'],
      context: context(7),
    }));
    const session = open();
    for (let i = 0; i < 2; i += 1) {
      await expect(session.write(put, within)).rejects.toMatchObject({
        code: 'not-replicated',
        facts: { holders: 'n1', context: context(7) },
      });
    }
    expect(asked().map((request) => request.context)).toEqual([undefined, context(7)]);
  });

  test('is in its token; what two devices have read is joined', async () => {
    const { open, asked } = await leaderless(() => siblings(context(3, 1), '1'));
    const session = open();
    await session.read(get, within);
    const other = open({ as: 'tablet' });
    other.learn({ ...session.token(), contexts: { x: context(1, 5) } });
    other.learn(parseToken(JSON.stringify(session.token()), 'it'));
    await other.write(put, within);
    expect(asked().at(-1)!.context).toBe(context(3, 5));
    const foreign = { ...session.token(), contexts: { y: context(1) } };
    expect(() => parseToken(JSON.stringify(foreign), 'it')).toThrow(/bad-token/);
  });

  test('is not kept without a name: such a write replaces all, as one of a Redis client', async () => {
    const { open, asked } = await leaderless(() => siblings(context(1), '1'));
    const session = open({ as: null });
    await session.read(get, within);
    await session.write(put, within);
    expect(asked().map(({ context: sent, client }) => ({ sent, client }))).toEqual([{}, {}]);
  });
});

describe('a session that was promised its own writes', () => {
  const promised = { guarantees: ['read-your-writes'] } as const;

  test('asks all replicas if the usual ones have less than it has seen', async () => {
    const { open, asked } = await leaderless(({ request }) => {
      if (request.op.kind === 'put') return siblings(context(2), 'new');
      return request.level === 'all' ? siblings(context(2, 1), 'new') : siblings(context(1, 1), 'old');
    }, promised);
    const session = open();
    await session.write(put, within);
    expect((await session.read(get, within)).result).toMatchObject({ values: ['new'] });
    expect(asked().map(({ level }) => level)).toEqual([undefined, undefined, 'all']);
  });

  test('is told if none of the replicas has that', async () => {
    const { open } = await leaderless(
      ({ request }) => siblings(context(request.op.kind === 'put' ? 2 : 1), 'any'),
      promised,
    );
    const session = open();
    await session.write(put, within);
    await expect(session.read(get, within)).rejects.toMatchObject({ code: 'versions-missing' });
  });

  test('gets only promises that the mode can keep', async () => {
    const all = parseGuarantees('causal');
    const { cluster } = await leaderless(() => 'hold');
    expect(() => keptGuarantees(all, cluster)).toThrow(/unsupported/);
    expect(keptGuarantees(all, cluster, true)).toEqual(['read-your-writes', 'monotonic-reads']);
    const lww = { ...cluster, spec: { ...cluster.spec, options: { versions: 'lww' } } };
    expect(() => keptGuarantees(['read-your-writes'], lww)).toThrow(/unsupported/);
    expect(keptGuarantees(all, { ...cluster, kind: kindOf() })).toEqual(all);
  });
});
