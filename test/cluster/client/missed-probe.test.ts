import { expect, onTestFinished, test } from 'vitest';
import { Session } from '../../../src/cluster/client/session.ts';
import type { NodeState } from '../../../src/replication/status/observer.ts';
import { okOf, scriptedNode } from '../../node/process/scripted-node.ts';
import { kindOf } from '../../support/kinds.ts';
import { clusterAt } from './cluster-at.ts';
import { silent } from './sample.ts';
import { longLimitMs } from '../../support/limits.ts';

/** A write and a read in a leaderless cluster whose only node has missed the last probe. */
async function writeAndRead(state: NodeState): Promise<readonly unknown[]> {
  const n1 = await scriptedNode(() => okOf({ kind: 'siblings', values: ['1'] }, 7, 2));
  const cluster = clusterAt({ n1: n1.clientPort }, null, { n1: { ...silent, state } });
  const session = new Session({ ...cluster, kind: kindOf({ mode: 'leaderless' }) }, { as: null });
  onTestFinished(() => session.close());
  return await Promise.allSettled([
    session.write({ kind: 'put', key: 'x', value: '1' }, { withinMs: longLimitMs }),
    session.read({ kind: 'get', key: 'x' }, { withinMs: longLimitMs }),
  ]);
}

test('a client asks a running node although no node answered the last probe', async () => {
  const done = { value: { node: 'n1' } };
  expect(await writeAndRead('running')).toMatchObject([done, done]);
});

test.each(['paused', 'killed'] as const)('a client refuses if all nodes are %s', async (state) => {
  const refused = { reason: { code: 'unavailable' } };
  expect(await writeAndRead(state)).toMatchObject([refused, refused]);
});
