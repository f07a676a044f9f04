import { expect, test } from 'vitest';
import {
  briefSettings,
  describeConfig,
  recountFailovers,
} from '../../../../src/replication/single-leader/observer/wording.ts';
import type { FailoverView } from '../../../../src/replication/single-leader/observer/view.ts';

test('screens name `sync` and the settings that differ from their defaults', () => {
  expect(briefSettings({ sync: '1', failover: 'quorum', fencing: 'on' })).toEqual([
    'sync 1',
    'failover quorum',
  ]);
});

test.for([
  [{ sync: 'none', 'write-timeout': '5000ms', 'sync-timeout': '3s' }, 'sync=none sync-timeout=3s'],
  [{ members: 'n1,n2', voters: 'n1' }, 'members=n1,n2'],
  [{ failover: 'quorum', members: 'n1,n2', voters: 'n1,n2' }, 'failover=quorum members=n1,n2'],
  [{ failover: 'quorum', members: 'n1,n2', voters: 'n1' }, 'failover=quorum members=n1,n2 voters=n1'],
] as const)('a config entry omits defaults, and voters that say nothing new: %j', ([texts, text]) => {
  expect(describeConfig(texts)).toBe(text);
});

const health = { shards: [] };

test('nobody is asked for a failover while the leader is only silent', () => {
  const failovers = { count: 0, unnecessary: 0, list: [] };
  const silent = { shards: [{ silentWriters: ['n1'] }] };
  expect(
    recountFailovers({ failovers, leaders: [], options: { failover: 'manual' }, health: silent }),
  ).toEqual([]);
});

test('with several shards, the advice to fail over names --shard', () => {
  const failovers = { count: 0, unnecessary: 0, list: [] };
  const seen = { failovers, leaders: [], options: { failover: 'manual' }, health: { shards: [{}, {}] } };
  expect(recountFailovers(seen).join()).toContain('`--shard N`');
});

test.for([
  [[], { failover: 'manual' }, true],
  [['n1'], { failover: 'manual' }, false],
  [[], { failover: 'naive' }, false],
  [[], { failover: 'manual', publish: 'users' }, false],
] as const)(
  'with the leaders %j and %j, the user is asked for a failover: %s',
  ([leaders, options, isAsked]) => {
    expect(
      recountFailovers({ failovers: { count: 0, unnecessary: 0, list: [] }, leaders, options, health }),
    ).toEqual(
      isAsked ? ['failover is manual: no follower takes over until you run `failover` or `promote`'] : [],
    );
  },
);

test.for([
  [0, '2 automatic failovers'],
  [1, '2 automatic failovers, 1 unnecessary (the old leader was still alive)'],
] as const)(
  'failovers are counted, %i unnecessary, and the last one has its phases',
  ([unnecessary, line]) => {
    const last = {
      from: 'n1',
      to: 'n2',
      detectionMs: 1500,
      choiceMs: 20,
      reconfigurationMs: null,
    } as FailoverView;
    expect(
      recountFailovers({
        failovers: { count: 2, unnecessary, list: [last] },
        leaders: [],
        options: {},
        health,
      }),
    ).toEqual([line, 'the last one, from n1 to n2: detection 1.5s, choice 20ms, reconfiguration ?']);
  },
);
