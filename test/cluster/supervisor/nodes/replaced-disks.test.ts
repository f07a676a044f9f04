import { expect, test } from 'vitest';
import { replacedDisks } from '../../../../src/cluster/supervisor/nodes/replaced-disks.ts';
import { diskOf, type NodeId } from '../../../../src/replication/node-id.ts';

test('disks that were lost before `up`, and not by a reset', () => {
  const event = (node: NodeId | null, name: string, fields = {}) => ({ seq: 1, tMs: 1, node, name, fields });
  const nodes = ['n1', 'n2', 'n3', 'n4'].map((id) => ({ id, disk: diskOf(id, 3) }));
  const events = [
    event('n1', 'wiped'),
    event(null, 'reset'),
    event('n2', 'wiped', { disk: 'n2.3' }),
    event('n3', 'killed', { unsyncedCommits: 2 }),
    event('n4', 'killed', { unsyncedCommits: 0 }),
  ];
  expect(replacedDisks(events, nodes)).toEqual([diskOf('n2', 2), diskOf('n3', 2)]);
});
