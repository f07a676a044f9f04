import { describe, expect, test } from 'vitest';
import { diskOf, type NodeId } from '../../../src/replication/node-id.ts';
import type { SingleLeaderStatus } from '../../../src/replication/single-leader/status.ts';
import { createObserver, lookAtNodes, note, seen } from './rounds.ts';
import { epochOf, statusOf } from './statuses.ts';

const follower = statusOf([[epochOf(1, 'n1'), 9]]);

describe('automatic failover', () => {
  const voters = ['n1', 'n2', 'n3'].map((id) => diskOf(id));
  const quorum = { settings: { failover: 'quorum' }, membership: { ...follower.membership, voters } };
  const voter = (id: NodeId, over: Partial<SingleLeaderStatus> = {}) =>
    seen(id, { ...follower, ...quorum, disk: diskOf(id), ...over });
  const dead = (id: NodeId) => ({ ...seen(id, null), state: 'killed' as const });
  const wiped = (id: NodeId) => ({ ...seen(id, statusOf([], { disk: diskOf(id, 2) })), disk: diskOf(id, 2) });

  test.for([
    ['wait for the election timeout', 'wait leader', [dead('n1'), voter('n2'), voter('n3')]],
    ['n3 tries to take over', 'wait leader', [dead('n1'), voter('n2'), voter('n3', { candidate: true })]],
    ['needs 2 votes, but n1 is down', 'start n1', [dead('n1'), wiped('n2'), voter('n3')]],
    ['n1 and n2 have new disks', 'promote n3 --force', [wiped('n1'), wiped('n2'), voter('n3')]],
    [
      'n1 has no lease',
      'start n2,n3',
      [voter('n1', { role: 'leader', established: true, lease: false }), dead('n2'), dead('n3')],
    ],
  ] as const)('the finding "%s" advises %s', ([text, next, nodes]) => {
    const [finding] = lookAtNodes(nodes).shards[0]!.findings;
    expect(finding).toMatchObject({ level: 'bad', next });
    expect(finding!.text).toContain(text);
  });

  test.for([
    [['paused'], true],
    [['killed'], false],
    [['killed', 'started'], false],
  ] as const)('after the events %j of the old leader, unnecessary is %s', ([names, unnecessary]) => {
    const observer = createObserver();
    observer.noteEvent({ tMs: 0, node: 'n1', name: 'started', fields: { disk: 'n1' } });
    for (const name of names) observer.noteEvent({ tMs: 1500, node: 'n1', name, fields: { disk: 'n1' } });
    for (const [phase, ms] of Object.entries({ detected: 600, chosen: 20, reconfigured: 3 })) {
      const fields = { from: '1@n1', epoch: '2@n2', by: 'quorum', ms };
      observer.noteEvent({ tMs: 2000, node: 'n2', name: `failover-${phase}`, fields });
    }
    expect(observer.report([], 0).cluster['failovers']).toMatchObject({
      count: 1,
      list: [{ from: 'n1', to: 'n2', detectionMs: 600, choiceMs: 20, reconfigurationMs: 3, unnecessary }],
    });
  });

  test.for([
    ['n1', 0],
    ['n2', 1],
  ] as const)('the majority returns and elects %s: %i failovers, none unnecessary', ([winner, count]) => {
    const observer = createObserver();
    const story = [
      ['n1', 'started'],
      ['n1', 'stepped-down'],
      ['n2', 'started'],
      [winner, 'failover-chosen'],
    ] as const;
    for (const [i, [node, name]] of story.entries())
      observer.noteEvent({ tMs: i * 1000, node, name, fields: { disk: node, from: '1@n1', ms: 20 } });
    expect(observer.report([], 0).cluster['failovers']).toMatchObject({ count, unnecessary: 0 });
  });
});

test.for([
  [9, 0],
  [5, null],
] as const)(
  'a wiped follower reaches entry %i of 9; when the leader dies, the loss is %s',
  ([reached, acknowledged]) => {
    const observer = createObserver();
    const led = [seen('n1', { ...follower, role: 'leader' }), seen('n2', follower)];
    const renewed = { ...seen('n3', statusOf([[epochOf(1, 'n1'), reached]])), disk: diskOf('n3', 2) };
    for (const nodes of [
      [...led, seen('n3', follower)],
      [...led, renewed],
    ]) {
      note(observer, nodes);
      observer.report(nodes, 0);
    }
    const { cluster } = observer.report([seen('n1', null), seen('n2', follower), renewed], 0);
    expect(cluster['lost']).toMatchObject({ acknowledged });
  },
);
