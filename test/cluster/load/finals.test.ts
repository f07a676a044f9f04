import { expect, test } from 'vitest';
import type { ClusterConnection } from '../../../src/cluster/client/cluster-connection.ts';
import { finalReads } from '../../../src/cluster/load/finals.ts';
import type { HistoryFile } from '../../../src/cluster/load/history-file.ts';
import { readSteadyPages } from '../../../src/cluster/load/steady-pages.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { Generator, Workload } from '../../../src/verify/workloads/workload.ts';
import { sample } from '../client/sample.ts';
import { kindOf } from '../../support/kinds.ts';

/** No node of the sample has an address, so none can be read. */
function doubtOf(
  snapshot: Snapshot,
  settleMs = 0,
  interrupted = new AbortController().signal,
): Promise<string | null> {
  const options = {
    cluster: {
      name: 't1',
      kind: kindOf(snapshot),
      freshSnapshot: () => Promise.resolve(snapshot),
    } as ClusterConnection,
    prefix: 'load/1',
    workload: {} as Workload,
    generator: { keys: () => ['x'] } as unknown as Generator,
    history: {
      begin: () => ({ startMs: 0, ended: () => ({}) }),
      endWith: () => {},
    } as unknown as HistoryFile,
    process: 0,
    plan: { settleMs },
    interrupted,
  };
  return finalReads(options).then(({ doubt }) => doubt);
}

test('a load says that nothing is known of lost writes, if no node could be read in the end', async () => {
  expect(await doubtOf(sample())).toMatch(/^no node showed its data/);
  const { nodes, ...known } = sample();
  const unsure = nodes.map((node) => ({
    ...node,
    replicas: node.replicas.map((replica) => ({ ...replica, behind: null })),
  }));
  expect(await doubtOf({ ...known, nodes: unsure })).toMatch(/^no node was known to have all writes/);
  expect(await doubtOf({ ...known, nodes: unsure }, 600_000, AbortSignal.abort())).toMatch(/interrupted/);
});

test.each([
  ['agree after a late write', '12', '22', true, '22'],
  ['keep a difference that stays', '11', '22', true, '12'],
  ['are unknown while the data change', '1357', '2468', true, undefined],
  ['are unknown while a node is behind again', '2222', '1111', false, undefined],
])('final reads %s', async (_, n1, n2, isSettled, expected) => {
  const readings = Object.entries({ n1, n2 }).map(([node, digits]) => {
    const values = digits.split('');
    return { nodes: [node], read: async () => [new Map([['x', values.shift()!]])] };
  });
  const pages = await readSteadyPages(readings, '', async () => readings.slice(0, isSettled ? 2 : 1));
  expect(pages?.map((page) => page!.get('x') as string).join('')).toBe(expected);
});
