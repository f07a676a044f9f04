import { expect, test } from 'vitest';
import { firstLayout, type Layout } from '../../../src/replication/layout.ts';
import { listFindings } from '../../../src/replication/leaderless/findings.ts';
import { Ring } from '../../../src/replication/leaderless/ring.ts';
import { leaderlessSettings } from '../../../src/replication/leaderless/settings.ts';
import type { ModeOptions } from '../../../src/replication/protocol.ts';
import { fiveNodes, threeNodes } from './solo.ts';
import { statusOf } from './statuses.ts';

/** The nodes that answer, each with those that it suspects. */
type Suspicions = Readonly<Record<string, readonly string[]>>;

function find(layout: Layout, options: ModeOptions, suspicions: Suspicions): readonly string[] {
  const settings = leaderlessSettings(options, layout.nodes);
  const answered = Object.entries(suspicions).map(([id, suspects]) => ({
    id,
    status: statusOf({ suspects }),
  }));
  return listFindings(answered, { settings, ring: new Ring(layout, settings) }).map(
    ({ level, node, text }) => `${level}: ${node === null ? '' : `${node} `}${text}`,
  );
}

const [three, five] = [firstLayout(threeNodes), firstLayout(fiveNodes)];
const regional = firstLayout(fiveNodes, { n1: 'eu', n2: 'eu', n3: 'eu', n4: 'us', n5: 'us' });
const sloppy = { sloppy: 'on', 'sloppy-reads': 'on' };
const perRegion = { n: 'eu:1,us:1', ...sloppy };

test.for<readonly [string, Layout, ModeOptions, Suspicions, readonly string[]]>([
  ['a quorum is left', three, {}, { n1: ['n3'] }, []],
  [
    'two nodes refuse, and no other one answers',
    three,
    { w: 'all' },
    { n1: ['n3'], n2: ['n3'] },
    ['bad: n1 n2 refuse writes: 2 of 3 replicas can be reached, and w is 3'],
  ],
  [
    'only some keys lack a quorum',
    five,
    {},
    { n1: ['n4', 'n5'], n2: [] },
    ['caution: n1 refuses reads and writes of some keys: 1 of 3 replicas can be reached, and w and r are 2'],
  ],
  ['stand-ins make up for the homes', five, sloppy, { n1: ['n4', 'n5'] }, []],
  [
    'stand-ins count only for writes',
    five,
    { sloppy: 'on' },
    { n1: ['n4', 'n5'] },
    ['bad: n1 refuses reads of some keys: 1 of 3 replicas can be reached, and r is 2'],
  ],
  [
    'a node stands in for one home only',
    five,
    { ...sloppy, w: 'all', r: 'one' },
    { n1: ['n3', 'n4', 'n5'] },
    ['bad: n1 refuses writes of some keys: 0 of 3 replicas can be reached, and w is 3'],
  ],
  ['any region has stand-ins for a total n', regional, sloppy, { n1: ['n4', 'n5'] }, []],
  ['the region of a home has a stand-in', regional, perRegion, { n1: ['n4'] }, []],
  [
    'the region of a home has no stand-in',
    regional,
    { ...perRegion, w: 'each-quorum', r: 'local-quorum' },
    { n1: ['n4', 'n5'] },
    ['bad: n1 refuses writes of some keys: 1 of 2 replicas can be reached, and w is each-quorum'],
  ],
])('refusals: %s', ([, layout, options, suspicions, refusals]) => {
  expect(find(layout, options, suspicions).filter((text) => !text.includes('is suspected'))).toEqual(
    refusals,
  );
});

test('a suspected node is named with the nodes that suspect it', () => {
  expect(find(three, {}, { n1: ['n3'], n2: [], n3: [] })).toEqual(['caution: n3 is suspected by n1']);
});

test.for([
  [[...threeNodes, 'n4'], 'caution: n4 gets its keys from the other nodes (reading)'],
  [['n1', 'n3'], 'caution: n2 gives its keys to the other nodes (reading)'],
] as const)('a change to %j names the node that moves', ([to, text]) => {
  expect(find({ ...three, change: { to, phase: 'reading' } }, { n: '2' }, {})).toEqual([text]);
});
