import { expect, test } from 'vitest';
import { leaderless } from '../../../src/replication/leaderless/mode.ts';
import { diskOf, type NodeId } from '../../../src/replication/node-id.ts';
import { Pump } from './pump.ts';

/** The judgement of an observer about the nodes that answer. */
function look(
  pump: Pump,
  options: Readonly<Record<string, string>> = {},
  silent: readonly NodeId[] = [],
  unaudited: readonly NodeId[] = [],
) {
  const observer = leaderless.observe({ shards: 1, options, replaced: [] });
  const nodes = pump.members.map((id) => ({
    id,
    disk: diskOf(id),
    state: 'running' as const,
    replicas: silent.includes(id) ? null : [pump.status(id)],
    isAudited: !unaudited.includes(id),
  }));
  const { shards } = observer.report(nodes, 0);
  return { ...shards[0]!, texts: shards[0]!.findings.map(({ level, text }) => `${level}: ${text}`) };
}

const suspicionMs = 2500;

test('says which operations the suspicions of nodes leave without enough replicas', () => {
  const cut = (options: Readonly<Record<string, string>>) => {
    const pump = new Pump(3, options);
    pump.pass(10);
    pump.copies = ({ from, to }) => ((from === 'n3') === (to === 'n3') ? 1 : 0);
    pump.pass(suspicionMs);
    return look(pump, options).texts[0];
  };
  expect(cut({})).toBe(
    'caution: n3 refuses reads and writes: 1 of 3 replicas can be reached, and w and r are 2',
  );
  expect(cut({ w: '1', r: 'all' })).toBe(
    'bad: every node refuses reads: at most 2 of 3 replicas can be reached, and r is 3',
  );
  expect(cut({ w: 'all', r: '1' })).toBe(
    'bad: every node refuses writes: at most 2 of 3 replicas can be reached, and w is 3',
  );
});

test('says that contents are equal only if all nodes answer', () => {
  const pump = new Pump(3);
  pump.pass(10);
  expect(look(pump)).toMatchObject({ contents: 'equal', missing: null, difference: '', findings: [] });
  pump.down.add('n3');
  pump.run('n1', { op: { kind: 'put', key: 'x', value: '1' } });
  pump.restart('n3');
  pump.pass(200);
  expect(look(pump)).toMatchObject({
    contents: 'behind',
    difference: expect.stringMatching(/^n\d and n\d have different versions of some keys$/),
    summary: expect.stringContaining('some nodes lack versions'),
  });
  expect(look(pump, {}, ['n3'])).toMatchObject({
    contents: 'unknown',
    summary: expect.stringContaining('not all of them answer'),
  });
});

test('does not trust the digests of a node that has not checked its store', () => {
  const pump = new Pump(3);
  pump.pass(10);
  expect(look(pump, {}, [], ['n2'])).toMatchObject({
    contents: 'unknown',
    difference: 'n2 has yet to check its data',
    summary: expect.stringContaining('n2 has yet to check its data'),
  });
});
