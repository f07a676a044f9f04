import { expect, test } from 'vitest';
import { fitFindings, sortByHarm, type News } from '../../../src/app/watch/worst-news.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { listRegionFindings } from '../../../src/replication/multi-leader/observer/findings.ts';
import type { RegionRound } from '../../../src/replication/multi-leader/observer/regions.ts';
import { listLossNotes } from '../../../src/replication/single-leader/observer/loss-lines.ts';
import { ServerObserver } from '../../../src/replication/single-leader/servers/observer.ts';
import type { SingleLeaderStatus } from '../../../src/replication/single-leader/status.ts';
import { at, node, ofSecond, sample, silent } from '../../cluster/client/sample.ts';
import type { HealthNote } from '../../../src/replication/status/observer.ts';
import { addTopics } from '../../../src/cluster/recording/old-findings.ts';
import { halved, noLeader, twoLeaders } from './story.ts';

const asNote = (note: HealthNote): News => ({ level: 'caution', ...note });
const listFindings = ({ health }: Snapshot): readonly News[] => health.shards[0]!.findings;
const leading = (over: Partial<SingleLeaderStatus>) =>
  node('n1', { replicas: [at(10, { role: 'leader', ...over })] });
const judgeFollower = (status: SingleLeaderStatus): News =>
  listFindings(sample({ nodes: [node('n1'), node('n2', { replicas: [status] })] })).find(
    ({ topic }) => topic !== 'no-writes',
  )!;

/** A recording of an earlier release has only the text. */
function readOld({ level, text }: News): News {
  return { level, ...addTopics({ ...sample().health, notes: [text] }).noteDetails![0]! };
}

function noteLoss(lost: object): News {
  const facts = sample();
  return asNote(listLossNotes({ ...facts, lost: { ...facts.lost, ...lost } })[0]!);
}

function noteFailoverOfServers(): News {
  const observer = new ServerObserver(
    { shards: 1, options: {}, replaced: [] },
    { unit: 'byte', electsSafely: false },
  );
  observer.memory.load({ ...observer.memory.dump(), uncertain: ['2@n2'] });
  return asNote(observer.report([], 0).notes[0]!);
}

function warnOfCatch(): News {
  const settings = { catch: 'shoot', fencing: 'off' };
  const successor = node('n2', { replicas: [ofSecond(12, { role: 'leader', settings })] });
  const nodes = [node('n1', { ...silent, state: 'killed' }), successor];
  return listFindings(sample({ before: [leading({ settings })], nodes }))[0]!;
}

const regionStatus = {
  ...at(10),
  totals: { have: [[1, 2]], open: 0 },
  cut: [],
  trimmed: [],
  salvaging: 0,
  stranded: 2,
};
const [noRegion, unledRegion, stranded] = listRegionFindings(
  {
    answered: [{ id: 'n2', status: regionStatus }],
    regions: [{ name: 'eu', nodes: ['n1', 'n2'], leader: null }],
    leaders: [],
    settings: { homes: [] },
  } as unknown as RegionRound,
  { compared: {}, hasDiverged: false },
);
const strandedAtNode = { ...stranded!, text: `n2 ${stranded!.text}` };
const cut = listFindings(halved(5, 900, 0)).find(({ text }) => text.includes('{'))!;
const [vacancy, deadAhead] = listFindings(noLeader(3, 37, 0));

test.for([
  ['the network is cut', cut],
  ['no leader', vacancy!],
  ['epoch 2@n2 may lack acknowledged writes', noteFailoverOfServers()],
  ['acknowledged writes may be gone with a disk', noteLoss({ unseen: ['n2.2'] })],
  ['changes of n2 may be lost', strandedAtNode],
  ['the safety catch may shut n2 down', warnOfCatch()],
] as const)('without room, a finding becomes "%s"', ([brief, finding]) => {
  expect(fitFindings([finding], 0, ' ').line).toBe(brief);
  expect(fitFindings([readOld(finding)], 0, ' ').line).toBe(brief);
});

test.for([
  ['n1 waits for a majority', ' to confirm its epoch and its members'],
  ['n2 stays out', ' with writes that the leader lacks (rejoin is refuse)'],
] as const)('a finding of an earlier release gets the short form "%s"', ([brief, rest]) => {
  expect(readOld({ level: 'bad', text: brief + rest }).brief).toBe(brief);
});

test('the short form of a follower that stays out gives the reason', () => {
  expect(judgeFollower(at(10, { keptOut: true })).brief).toBe('the log that n2 needs is gone');
});

test('a finding without a short form is cut, and the others are counted', () => {
  const long = asNote({ text: 'in eu, us and asia the disks are nearly full' });
  expect(fitFindings([long, long], 34, ' · ').line).toBe('in eu, us and asia the … · +1 more');
});

test('lost writes come first, then a split brain, no leader, and different data', () => {
  const diverged = judgeFollower(at(10, { digest: { ...at(10).digest, value: 7 } }));
  for (const unled of [vacancy!, noRegion!]) {
    const order: readonly News[] = [
      noteLoss({ acknowledged: 2 }),
      listFindings(twoLeaders(3, 10, 0))[0]!,
      unled,
      diverged,
      { level: 'bad', text: 'other' },
    ];
    for (const all of [order, order.map(readOld)]) expect(sortByHarm(all.toReversed())).toEqual(all);
  }
});

test.for([deadAhead!, unledRegion!, strandedAtNode, noteFailoverOfServers(), noteLoss({ unseen: ['n2.2'] })])(
  'a warning comes before a cut: $text',
  (warning) => {
    expect(sortByHarm([cut, warning])).toEqual([warning, cut]);
    expect(sortByHarm([cut, warning].map(readOld))[0]!.text).toBe(warning.text);
  },
);

test('a finding that is too long leaves its room to later ones, but not to good news', () => {
  const texts = [
    '2 writes are lost',
    'n1 has 7 entries that n2 lacks, and will discard them',
    'n4 is killed',
  ];
  const findings: readonly News[] = [...texts.map((text) => asNote({ text })), { level: 'good', text: 'ok' }];
  expect(fitFindings(findings, 50, ' · ').line).toBe('2 writes are lost · n4 is killed · +1 more');
});

test('missing writes come before a suspicion', () => {
  const suspicion = { level: 'caution', text: 'n1 is suspected by n2', kind: 'suspected' } as const;
  const stale = { level: 'caution', text: 'n1 lacks at least 10 writes', topic: 'behind' } as const;
  expect(sortByHarm([suspicion, stale])).toEqual([stale, suspicion]);
});
