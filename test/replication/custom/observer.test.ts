import { expect, test } from 'vitest';
import { customFields } from '../../../src/replication/custom/fields.ts';
import { CustomObserver } from '../../../src/replication/custom/observer.ts';
import type { CustomStatus } from '../../../src/replication/custom/status.ts';
import type { SeenEvent } from '../../../src/replication/events/event.ts';

/** What each program has printed, from n1 on. Null: the node is down. */
type Printed = readonly (Partial<CustomStatus> | null)[];

const mute: CustomStatus = {
  role: null,
  leader: null,
  epoch: null,
  position: null,
  digest: null,
  isOutdated: false,
  sent: 0,
  sentToServices: 0,
  hopMs: 0,
  mistake: null,
  keys: 3,
  suspects: [],
  stopped: null,
  pending: 0,
};

function look(printed: Printed, observer = new CustomObserver()) {
  const nodes = printed.map((one, i) => ({
    id: `n${i + 1}`,
    disk: i + 1,
    state: 'running' as const,
    replicas: one && [{ ...mute, ...one }],
    atMs: [0],
    isAudited: true,
  }));
  observer.note(nodes.flatMap(({ replicas, ...node }) => (replicas === null ? [] : { ...node, replicas })));
  return observer.report(nodes).shards[0]!;
}

const leads = (epoch: number | null) => ({ role: 'leader', epoch, digest: 1 });

test.for<readonly [contents: string, summary: string, Printed]>([
  ['equal', 'all nodes print the same values', [{ digest: 1 }, { digest: 1 }]],
  ['equal', 'n2 says that it leads; all nodes print the same values', [{ digest: 1 }, leads(1)]],
  ['equal', 'n2 n1 say that they lead; all nodes print the same values', [leads(1), leads(2)]],
  [
    'diverged',
    'n2 and n1 print different values at position 5',
    [
      { digest: 1, position: 5 },
      { digest: 2, position: 5 },
    ],
  ],
  [
    'behind',
    'n2 and n1 print different values',
    [
      { digest: 1, position: 5 },
      { digest: 2, position: 6 },
    ],
  ],
  [
    'behind',
    'n2 and n1 print different values',
    [
      { digest: 1, position: 5, epoch: 1 },
      { digest: 2, position: 5, epoch: 2 },
    ],
  ],
  ['behind', 'n2 and n1 print different values', [{ digest: 1 }, { digest: 2 }]],
  ['unknown', '1 node of your program runs; none has printed its values', [{}]],
  ['unknown', '2 nodes of your program run; none has printed its values', [{}, {}]],
  ['unknown', 'n2 printed no values', [{ digest: 1 }, {}]],
  [
    'unknown',
    'n2 has not printed its state since its last write',
    [{ digest: 1 }, { digest: 1, isOutdated: true }],
  ],
  ['unknown', 'the nodes that run print the same values', [{ digest: 1 }, null]],
])('the contents are %s: %s (%#)', ([contents, summary, printed]) => {
  expect(look(printed)).toMatchObject({ contents, summary });
});

test.for<readonly [findings: readonly string[], Printed]>([
  [[], [leads(1), leads(null), leads(null)]],
  [['caution: n2 n1 say that they lead, in the epochs 2, 1'], [leads(1), leads(2)]],
  [['bad: n1 n2 say that they lead, in epoch 2'], [leads(2), leads(2)]],
  [['caution: made a mistake: it printed no JSON'], [{}, { mistake: 'it printed no JSON' }]],
  [
    ['bad: diverged: n2 and n1 print different values at position 5'],
    [
      { digest: 1, position: 5 },
      { digest: 2, position: 5 },
    ],
  ],
])('the findings are %j', ([findings, printed]) => {
  expect(look(printed).findings.map(({ level, text }) => `${level}: ${text}`)).toEqual(findings);
});

test('a program that has ended by itself is reported until it starts again', () => {
  const observer = new CustomObserver();
  const findingsAfter = (name: string, fields = {}) => {
    observer.noteEvent({ name, fields, node: 'n1', tMs: 0 } as SeenEvent);
    return look([null], observer).findings.map(({ text }) => text);
  };
  const ended = ['n1 has ended: it exited with 3'];
  expect(findingsAfter('exited')).toEqual([]);
  expect(findingsAfter('exited', { reason: 'it exited with 3' })).toEqual(ended);
  expect(findingsAfter('recovered', { reason: 'other' })).toEqual(ended);
  expect(findingsAfter('started')).toEqual([]);
});

test('roles, keys and lag are known only where a program has printed them', () => {
  expect(look([{}])).toMatchObject({ missing: null, writes: null });
  expect(look([{}, { role: 'follower', position: 3 }, { ...leads(1), position: 5 }])).toMatchObject({
    writers: ['n3', 'n1', 'n2'],
    writes: 5,
    roles: { leader: ['n3'], followers: ['n2'] },
    replicas: {
      n1: { role: 'node', behind: null, keys: null },
      n2: { behind: 2 },
      n3: { behind: 0, keys: 3 },
    },
  });
});

test('lag counts from the last position of a node that is down', () => {
  const observer = new CustomObserver();
  const movesAt = (position: number) =>
    look([{ position }, { position: 1 }], observer) && observer.isMoving();
  expect([4, 4, 5].map(movesAt)).toEqual([true, false, true]);
  expect(look([null, { position: 1 }], observer)).toMatchObject({
    missing: 'waiting for an answer of n1',
    replicas: { n2: { behind: 4 } },
  });
});

test('screens show only what a program has printed', () => {
  const { picture, page, replica } = customFields;
  const told = { role: 'leader', epoch: 0, leader: 'n2', position: 5 };
  const { cell } = replica.find(({ name }) => name === 'epoch')!;
  expect(picture.sketch({ ...mute }, {})).toEqual({ notes: [] });
  expect(picture.sketch(told, {})).toMatchObject({ epoch: 0, follows: 'n2', log: { length: 5 } });
  expect([{ ...mute }, told].map((one) => [cell!(one), page.isLeading!(one)])).toEqual([
    ['-', false],
    ['0', true],
  ]);
});
