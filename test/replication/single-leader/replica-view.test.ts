import { expect, test } from 'vitest';
import { replicaView, unknownLag } from '../../../src/replication/single-leader/observer/replica-view.ts';
import { epochOf, statusOf } from './statuses.ts';

// A load takes its final reads from the replicas that are not behind.
test('a follower that has received all entries is behind until it has applied them', () => {
  const epoch = epochOf(1, 'n1');
  const status = statusOf([[epoch, 9]], { applied: { epoch, index: 7 } });
  const view = replicaView(
    status,
    unknownLag,
    { behind: 0, isAudited: true },
    { member: 'full', copy: null },
  );
  expect(view.behind).toBe(2);
});
