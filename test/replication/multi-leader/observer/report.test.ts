import { expect, test } from 'vitest';
import { firstLayout } from '../../../../src/replication/layout.ts';
import { parseTotals, type RegionTotals } from '../../../../src/replication/multi-leader/data/rows.ts';
import { MultiLeaderObserver } from '../../../../src/replication/multi-leader/observer/observer.ts';
import { noTraffic, type MultiLeaderStatus } from '../../../../src/replication/multi-leader/status.ts';
import { diskOf } from '../../../../src/replication/node-id.ts';
import type { ModeOptions } from '../../../../src/replication/protocol.ts';
import { epochOf, statusOf } from '../../single-leader/statuses.ts';
import { clockOf } from '../changes.ts';

/** How a node differs from a healthy one. Null: it is down. */
type Difference =
  | (Partial<Omit<MultiLeaderStatus, 'totals'>> & { totals?: Partial<RegionTotals>; isAudited?: false })
  | null;
type Differences = Readonly<Record<string, Difference>>;

/** n1 leads eu, and n2 follows it. n3 is alone in us, and n4 in ap. */
const layout = firstLayout(['n1', 'n2', 'n3', 'n4'], { n1: 'eu', n2: 'eu', n3: 'us', n4: 'ap' });

function describeNode(id: string, difference: Difference = {}) {
  const leader = id === 'n2' ? 'n1' : id;
  const status = {
    ...statusOf([[epochOf(1, leader), 5]], { role: id === leader ? 'leader' : 'follower', leader }),
    configuration: 1,
    trimmed: [],
    linked: id === leader ? ['n1', 'n3', 'n4'].filter((other) => other !== id) : [],
    held: 0,
    salvaging: 0,
    stranded: 0,
    cut: [],
    losers: { lost: [], revived: [] },
    traffic: { ...noTraffic, sent: 1 },
    ...difference,
    totals: { ...parseTotals(null), have: clockOf('n1/2 n3/1'), ...difference?.totals },
  };
  const state = difference === null ? ('killed' as const) : ('running' as const);
  const isAudited = difference !== null && difference.isAudited !== false;
  return { id, disk: diskOf(id), state, replicas: difference && [status], atMs: [0], isAudited };
}

function observe(options: ModeOptions = {}) {
  const observer = new MultiLeaderObserver({
    shards: 1,
    options,
    replaced: [],
    readConfiguration: () => ({ options, layout }),
  });
  const look = (differences: Differences = {}) => {
    const nodes = layout.nodes.map((id) => describeNode(id, differences[id]));
    observer.note(nodes.flatMap(({ replicas, ...node }) => (replicas === null ? [] : { ...node, replicas })));
    return observer.report(nodes, 1000);
  };
  return { observer, look };
}

const judge = (differences: Differences, options: ModeOptions = {}) =>
  observe(options).look(differences).shards[0]!;

const lacking = { totals: { have: clockOf('n1/1 n3/1') } };
const promoted = {
  ...statusOf([[epochOf(2, 'n2'), 6]], { role: 'leader', leader: 'n2' }),
  linked: ['n3', 'n4'],
};
const following = { role: 'follower', leader: null } as const;
const empty = { applied: { epoch: epochOf(1, 'n1'), index: 0 } };

test('a healthy cluster has equal contents, a leader in each region, and nothing to report', () => {
  const report = observe({ topology: 'circular' }).look();
  expect(report).toMatchObject({
    summary: '3 leaders; all nodes have the same data',
    notes: [],
    cluster: {
      traffic: { sent: 4 },
      lostChanges: { atLeast: 0 },
      regions: [
        { name: 'eu', leader: 'n1', offline: false, sendsTo: ['us'], reaches: ['us', 'ap'] },
        { name: 'us', leader: 'n3', sendsTo: ['ap'], reaches: ['eu', 'ap'] },
        { name: 'ap', leader: 'n4', sendsTo: ['eu'], reaches: ['eu', 'us'] },
      ],
    },
  });
  expect(report.shards[0]).toMatchObject({
    findings: [],
    missing: null,
    contents: 'equal',
    writes: 3,
    roles: { leaders: ['n1', 'n3', 'n4'], followers: ['n2'], minority: ['n1'] },
    replicas: {
      n1: { sendsTo: ['us'], troubles: [], have: { '1@n1': 2, '1@n3': 1 } },
      n2: { sendsTo: [], troubles: [] },
    },
  });
});

test.for<readonly [contents: string, difference: string, Differences, ModeOptions?]>([
  ['behind', 'n2 lacks 1 change', { n2: lacking }],
  ['behind', 'n3 lacks 1 change (offline: us)', { n3: lacking }, { offline: 'us' }],
  ['behind', 'n1 still leads an old epoch', { n2: promoted }],
  ['behind', 'n2 has yet to compare logs with its leader', { n2: { rewinding: true } }],
  ['behind', 'n2 has yet to return 2 changes from before a failover', { n2: { salvaging: 2 } }],
  ['behind', 'n3 has yet to run the handler for 1 key', { n3: { totals: { postponed: 1, answers: 7 } } }],
  [
    'diverged',
    'n1 and n3 have the same changes, but different values',
    { n3: { totals: { digest: 7 } }, n4: null },
  ],
  [
    'diverged',
    'n1 and n3 have the same changes, but the handler gave them different answers',
    { n3: { totals: { answers: 7 } } },
  ],
  ['unknown', 'n3 has yet to check its data', { n3: { isAudited: false } }],
  ['unknown', '', { n2: null }],
])('the contents are %s: %s', ([contents, difference, differences, options]) => {
  expect(judge(differences, options)).toMatchObject({
    contents,
    difference,
    summary: expect.stringContaining(difference),
  });
});

test.for<readonly [findings: readonly string[], Differences, ModeOptions?]>([
  [['no region has a leader: writes are refused'], { n1: null, n2: null, n3: null, n4: null }],
  [['the region eu has no leader > promote n2'], { n1: null, n3: following }],
  [['us is offline > online us'], {}, { offline: 'n3' }],
  [['the home of b is moving, so its writes wait > home'], {}, { homes: 'a:eu,b:-7' }],
  [
    ['the handler has not resolved 2 keys > conflicts'],
    { n3: { totals: { open: 2 } } },
    { conflict: 'custom=a.js' },
  ],
  [[], {}, { conflict: 'custom=a.js' }],
  [[], { n3: { totals: { open: 2 } } }, { conflict: 'record' }],
  [['the topology has no path from eu to ap > topology'], { n3: null }, { topology: 'circular' }],
  [
    ['the topology has no path from us to ap (2 paths are missing) > topology'],
    { n1: null, n2: null },
    { topology: 'star' },
  ],
  [
    ['n1 has exceeded its log: n3 must merge its whole state'],
    { n1: { trimmed: clockOf('n1/2') }, n3: lacking },
  ],
  [[], { n2: { trimmed: clockOf('n1/2') }, n4: { trimmed: clockOf('n1/2') }, n3: lacking }],
  [['n1 still leads an old epoch'], { n2: promoted }],
  [['n1 does not hear n3'], { n1: { suspects: ['n3', 'n4'] }, n4: null }],
  [
    [
      'n2 has 1 change from before a failover whose causes its region lacks: unless another node has these, at least 1 change is lost',
    ],
    { n2: { stranded: 1, salvaging: 1, cut: clockOf('n1/4') } },
  ],
  [
    [
      'n2 has 1 change from before a failover whose causes its region lacks: unless another node has these, at least 2 changes are lost',
    ],
    { n2: { stranded: 1, cut: clockOf('n1/4') } },
  ],
])('the findings and their remedies are %j (%#)', ([findings, differences, options]) => {
  const found = judge(differences, options).findings.map(({ node, text, next }) => [
    node,
    text,
    next && `> ${next}`,
  ]);
  expect(found.map((words) => words.filter(Boolean).join(' '))).toEqual(findings);
});

test('a node is compared with the past of another, and its divergence stays until it has equal data again', () => {
  const { look } = observe();
  const at = (have: string, digest: number) => ({ totals: { have: clockOf(have), digest } });
  look();
  look({ n1: at('n1/3 n3/1', 1), n2: at('n1/3 n3/1', 1) });
  const [ahead, late] = [at('n1/5 n3/1', 2), at('n1/3 n3/1', 7)];
  for (const n3 of [late, at('n1/4 n3/2', 8), null]) {
    const shard = look({ n1: ahead, n2: ahead, n3 }).shards[0]!;
    expect(shard).toMatchObject({
      contents: 'diverged',
      compared: { n1: { result: 'same', at: 3 }, n3: { result: 'diverged', at: 4 } },
    });
    expect(shard.findings[0]!.text).toBe('diverged: n3 had different data with the same changes');
  }
  expect(look({ n1: ahead, n2: ahead, n3: ahead, n4: ahead }).shards[0]!.contents).toBe('equal');
});

test('a leader that matches only its own follower is not called the same as the others', () => {
  const own = (have: string) => ({ totals: { have: clockOf(have) } });
  expect(judge({ n3: own('n3/2'), n4: own('n4/1') }).compared).toEqual({});
  expect(Object.keys(judge({ n4: own('n4/1') }).compared!)).toEqual(['n1', 'n2', 'n3']);
});

test('the node that differs from the most others is the one that has diverged', () => {
  const { compared } = judge({ n1: { totals: { digest: 7 } } });
  expect(Object.values(compared!).map(({ result }) => result)).toEqual(['diverged', 'same', 'same', 'same']);
});

test('a node in the middle of a merge is not compared', () => {
  const { contents, compared } = judge({ n2: { totals: { digest: 7, isMerging: true } }, n3: lacking });
  expect([contents, Object.keys(compared!)]).toEqual(['behind', ['n1', 'n4']]);
});

test('a divergence comes before a follower that only has an old epoch', () => {
  const { look } = observe();
  look({ n2: promoted });
  const { findings } = look({ n1: following, n2: null, n4: { totals: { digest: 7 } } }).shards[0]!;
  expect(findings.map(({ level, kind, topic }) => [level, kind ?? topic])).toEqual([
    ['bad', 'diverged'],
    ['caution', 'outdated'],
    ['caution', 'refusal'],
  ]);
});

test('the epochs of different regions are not compared', () => {
  const { look } = observe();
  const later = { ...statusOf([[epochOf(5, 'n3'), 9]]), role: 'leader', leader: 'n3' } as const;
  look({ n3: later, n4: later });
  expect(look({ n2: null, n3: null, n4: later }).shards[0]!.findings).toEqual([]);
});

test.for<readonly [missing: string | null, Differences, ModeOptions?]>([
  ['waiting for an answer of n2, n4', { n2: null, n4: null }],
  ['waiting for a leader of us', { n3: following }],
  ['waiting for n2 to follow n1', { n2: following }],
  ['waiting for n2 to follow n1', { n2: { rewinding: true } }],
  ['waiting for n2 to follow n1', { n2: empty }],
  ['waiting for n3 to hear n4', { n3: { linked: ['n1'] } }],
  [null, { n3: { linked: ['n1'] }, n4: { linked: [] } }, { offline: 'ap' }],
])('a cluster is ready once its nodes work together: %s (%#)', ([missing, differences, options]) => {
  expect(judge(differences, options).missing).toBe(missing);
});

test.for<readonly [trouble: string, Differences, ModeOptions?]>([
  ['offline', {}, { offline: 'eu' }],
  ['log-exceeded', { n1: { trimmed: clockOf('n1/2') }, n3: lacking }],
  ['copying', { n1: empty }],
  ['salvaging', { n1: { salvaging: 1 } }],
  ['old-settings', { n1: { configuration: 0 } }],
  ['stranded', { n1: { stranded: 1 } }],
])('a replica has the trouble %s', ([trouble, differences, options]) => {
  expect(judge(differences, options).replicas['n1']!.troubles).toEqual([trouble]);
});

test('an offline region sends to none and reaches none, and a stopped leader takes no writes', () => {
  const { cluster, shards } = observe({ offline: 'eu' }).look({ n3: { stopped: 'has a broken disk' } });
  expect(cluster['regions']).toMatchObject([{ reaches: [] }, { reaches: ['ap'] }, { reaches: ['us'] }]);
  expect(shards[0]).toMatchObject({ writers: ['n1', 'n4'], replicas: { n1: { sendsTo: [] } } });
});

test.for<readonly [string, Differences, atLeast: number | null, notes: readonly string[]]>([
  ['one stranded change', { n2: { cut: clockOf('n1/3') } }, 1, ['at least 1 change is lost']],
  ['two', { n2: { cut: clockOf('n1/4') } }, 2, ['at least 2 changes are lost']],
  ['a silent node', { n2: { cut: clockOf('n1/3') }, n4: null }, null, []],
  ['a node that returns changes', { n2: { cut: clockOf('n1/3'), salvaging: 1 } }, null, []],
  ['a node that will get the causes', { n2: { cut: clockOf('n1/3'), ...lacking } }, null, []],
  ['a node that rewinds', { n2: { cut: clockOf('n1/3'), rewinding: true } }, null, []],
])('changes count as lost only when no node can return them: %s', ([, differences, atLeast, notes]) => {
  expect(observe().look(differences)).toMatchObject({
    cluster: { lostChanges: { atLeast } },
    notes: notes.map((text) => ({ text })),
  });
});

test.for([
  ['record', [{ text: '2 keys with several values: `replab conflicts` lists them' }]],
  ['custom=a.js', []],
] as const)('under %s, siblings give the notes %j', ([conflict, notes]) => {
  expect(observe({ conflict }).look({ n3: { totals: { open: 2 } } }).notes).toEqual(notes);
});

test('a cluster moves while its contents differ from those of the round before', () => {
  const { observer, look } = observe();
  expect([{}, {}, { n2: lacking }].map((differences) => look(differences) && observer.isMoving())).toEqual([
    true,
    false,
    true,
  ]);
});
