import { expect, test } from 'vitest';
import { singleLeader } from '../../../src/replication/single-leader/mode.ts';
import { followerOf, leaderOf } from './statuses.ts';

const twoNodes = 'With 2 nodes, a majority is both: if either fails, writes stop. Use 3 nodes.';

test.for([
  [{ failover: 'quorum' }, 2, [twoNodes]],
  [{ failover: 'quorum' }, 3, []],
  [{ failover: 'naive' }, 2, []],
  [
    { 'page-size': 'n3=512,n4=512' },
    3,
    ['There is no n4 yet. It gets its page size if `node add` creates it.'],
  ],
] as const)('the warnings about %j on %i nodes', ([options, nodes, warnings]) => {
  expect(singleLeader.listWarnings!(options, nodes)).toEqual(warnings);
});

test.for([
  ['manual', 'none', 2],
  ['naive', '1', 3],
  ['naive', 'all', null],
  ['quorum', 'none', 3],
  ['quorum', '1', 5],
  ['quorum', '2', null],
  ['quorum', 'majority', null],
] as const)(
  'of up to 5 nodes, failover %s with sync %s may lose writes from %s on',
  ([failover, sync, nodes]) => {
    const rows = singleLeader.losses!.rows(5);
    const { loses } = rows.find(
      ({ settings }) => settings['failover'] === failover && settings['sync'] === sync,
    )!;
    expect(loses).toEqual(nodes && expect.objectContaining({ fromNodes: nodes }));
  },
);

test.for([
  ['a leader', leaderOf('n1'), 'master', '1@n1/9'],
  ['a follower', followerOf('n2'), 'slave', '1@n1/9'],
  ['no replica', null, 'slave', null],
] as const)('Redis clients see the role and the position of %s', ([, status, role, received]) => {
  expect(singleLeader.factsOf(status)).toMatchObject({ role, shown: { received } });
});
