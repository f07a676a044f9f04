import { describe, expect, test } from 'vitest';
import { statusText } from '../../../src/app/text/status-text.ts';
import { plain, type Style } from '../../../src/lib/style.ts';
import type { LinkView, Snapshot } from '../../../src/model/snapshot.ts';
import type { SingleLeaderStatus } from '../../../src/replication/single-leader/status.ts';
import {
  at,
  node,
  sample,
  silent,
  type ClusterSample,
  type NodeSample,
} from '../../cluster/client/sample.ts';
import { epochOf, statusOf } from '../../replication/single-leader/statuses.ts';
import { kindOf } from '../../support/kinds.ts';

const withN3 = (over: NodeSample, rest: ClusterSample = {}): Snapshot =>
  sample({ nodes: [node('n1'), node('n2'), node('n3', over)], ...rest });
const n3Says = (replica: SingleLeaderStatus): Snapshot => withN3({ replicas: [replica] });

test('status of a cluster in regions: where each node stands, and how far apart they are', () => {
  const clientPortAt = { eu: 1, us: 2, ap: 3 };
  const way = (from: string, to: string, latencyMs: number): LinkView => ({
    ...{ from, to, state: 'ok', latencyMs, delayMs: latencyMs, roundTripMs: 2 * latencyMs, faults: [] },
    ...{ held: { forward: 0, back: 0 }, connections: 0, bytes: 0, frames: 0 },
  });
  const apart = sample({
    nodes: [node('n1', { region: 'eu', clientPortAt }), node('n2', { region: 'us', clientPortAt })],
    // No node is in ap, so the distance shows from there.
    links: [
      way('client@eu', 'n1', 0),
      way('client@eu', 'n2', 40),
      way('client@ap', 'n1', 119),
      way('client@ap', 'n2', 108),
    ],
  });
  const lines = statusText(kindOf(), apart, plain).split('\n');
  expect(lines[2]).toBe('round trips: eu-us 80ms, eu-ap 238ms, us-ap 216ms');
  expect(lines.slice(4).map((line) => line.slice(0, 30))).toEqual([
    'NODE  REGION  STATE     EPOCH ',
    'n1    eu      leader    1@n1  ',
    'n2    us      follower  1@n1  ',
  ]);
});

test.for([
  [[0, 300], null],
  [[0, 12_000], 'last equal 12s ago'],
  [[], 'no comparison yet'],
] as const)('after comparisons of the ages %j, status adds: %s', ([ages, said]) => {
  const busy = n3Says(at(6));
  const results = ages.map((ageMs, i) => [`n${i + 2}`, { result: 'same', at: 5, ageMs }] as const);
  const shards = [{ ...busy.health.shards[0]!, compared: Object.fromEntries(results) }];
  const text = statusText(kindOf(), { ...busy, health: { ...busy.health, shards } }, plain);
  expect(/^data are not compared while writes go on or nodes lag; (.*)$/m.exec(text)?.[1] ?? null).toBe(said);
});

test('status of a cluster with a follower that is cut off', () => {
  const cut = withN3(
    { replicas: [at(6, { keys: 2 })] },
    {
      forMs: 1200,
      faults: [
        {
          id: 'f1',
          kind: 'isolate',
          text: 'isolate n3',
          sinceMs: 3000,
          untilMs: null,
          hit: { byClass: { heartbeat: 40, append: 4 }, payload: 4, bytes: 900, connections: 2, counts: {} },
        },
      ],
    },
  );
  expect(`\n${statusText(kindOf(), cut, plain)}\n`).toBe(
    `
t1: n1 leads epoch 1@n1; cut into {n1 n2}, {n3}; n3 is 4 entries behind
single-leader · 3 nodes · sync 1 · up 5s · event 12

NODE  STATE     EPOCH  RECEIVED  APPLIED  BEHIND           KEYS   PORT
n1    leader    1@n1   1@n1/10   1@n1/10  -                   3  41001
n2    follower  1@n1   1@n1/10   1@n1/10  no                  3  41001
n3    follower  1@n1   1@n1/6    1@n1/6   4 entries, 1.2s     2  41001

FAULT  WHAT        AGE   AFFECTED
f1     isolate n3  2.4s  44 messages, 4 with data
`,
  );
});

test('a long first line breaks between words on a narrow terminal', () => {
  const text = statusText(kindOf(), n3Says(at(6)), plain, 40);
  expect(text.split('\n').slice(0, 2)).toEqual(['t1: n1 leads epoch 1@n1; n3 is 4 entries', '    behind']);
});

test('what is not known is ?, never 0', () => {
  const text = statusText(kindOf(), withN3({ ...silent, state: 'killed', pid: null }), plain);
  expect(text).toContain('n3    killed    ?      ?         ?        ?          ?  41001');
  expect(statusText(kindOf(), { ...sample(), options: { sync: null } }, plain)).toContain(' · sync ? · ');
});

test('a mark of colour does not move a column', () => {
  const marked: Style = {
    good: (t) => `<${t}>`,
    caution: (t) => `<${t}>`,
    bad: (t) => `<${t}>`,
    dim: (t) => t,
    bold: (t) => t,
  };
  const bare = statusText(kindOf(), sample(), marked).replaceAll(/[<>]/g, '');
  expect(bare).toBe(statusText(kindOf(), sample(), plain));
});

describe('the verdict', () => {
  test('is the judgement of the supervisor, painted as bad as it is', () => {
    const style: Style = { ...plain, caution: (text) => `<${text}>`, bad: (text) => `!${text}!` };
    const verdict = (snapshot: Snapshot): string => statusText(kindOf(), snapshot, style).split('\n')[0]!;
    expect(verdict(sample())).toBe('t1: n1 leads epoch 1@n1, all followers are up to date');
    expect(verdict(n3Says(at(9)))).toBe('t1: <n1 leads epoch 1@n1; n3 is 1 entry behind>');
    expect(verdict(sample({ nodes: [node('n2')] }))).toBe('t1: !no leader: writes are refused!');
  });

  test('of many nodes names some, and counts the others', () => {
    const nodes = Array.from({ length: 9 }, (_, i) =>
      node(`n${i + 1}`, i === 0 ? {} : { replicas: [at(10 - i)] }),
    );
    expect(statusText(kindOf(), sample({ nodes }), plain)).toContain(
      't1: n1 leads epoch 1@n1; n9 is 8 entries behind; n8 is 7 entries behind; n7 is 6 entries behind; n6 is 5 entries behind; 4 more nodes have problems\n',
    );
  });
});

test('a leader that another one has replaced is still called a leader', () => {
  const newer = statusOf([[epochOf(2, 'n3'), 12]], { role: 'leader' });
  const text = statusText(kindOf(), n3Says(newer), plain);
  expect(text).toMatch(/^n1 +leader +1@n1 .* forked /m);
  expect(text).toMatch(/^n3 +leader +2@n3 .* - /m);
});

test('what is known of lost writes stands below the table', () => {
  const fork = statusOf(
    [
      [epochOf(1, 'n1'), 6],
      [epochOf(2, 'n2'), 9],
    ],
    { role: 'leader' },
  );
  const nodes = [node('n1', { replicas: [at(10)] }), node('n2', { replicas: [fork] })];
  expect(statusText(kindOf(), sample({ nodes }), plain)).toMatch(
    /\nn2 .*\n\nn1 has 4 entries that n2 lacks, and will discard them when it follows n2$/,
  );
});
