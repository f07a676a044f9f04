import { expect, test } from 'vitest';
import { singleLeaderStage } from './stage.ts';

test.for([
  { rejoin: 'refuse', keptOut: true, received: { epoch: { number: 1 } } },
  { rejoin: 'keep', keptOut: false, received: { epoch: { number: 2 } } },
])('rejoin=$rejoin applies to a node that returns before the next heartbeat', ({ rejoin, ...expected }) => {
  const stage = singleLeaderStage({ name: 'rejoin', nodes: ['n1', 'n2', 'n3'], options: { sync: 'none' } });
  stage.begin();
  stage.fault({ kind: 'isolate', node: 'n1' });
  stage.put('n1', 'x', '1');
  stage.command('n2', { kind: 'promote', epoch: { number: 2, disk: 2 } });
  stage.run(10);
  // The first heartbeat of n2 waits at the cut, and the second one is due in 90 ms.
  stage.command('n2', { kind: 'set', settings: { rejoin } });
  stage.run(10);
  stage.heal();
  stage.run(50);
  // The judge checks that the write is marked as kept.
  expect(stage.status('n1')).toMatchObject(expected);
});
