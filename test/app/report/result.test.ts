import { expect, test } from 'vitest';
import { buildTimeline } from '../../../src/app/report/timeline.ts';
import type { RecordedMessage, Recording } from '../../../src/cluster/recording/recording.ts';
import { leaderlessNotes } from '../../../src/replication/leaderless/message-notes.ts';
import { checkHistory } from '../../../src/verify/checkers/check-report.ts';
import { readHistory } from '../../../src/verify/history/read-history.ts';

type Happened = readonly [tMs: number, node: string | null, name: string, fields?: object];

/** Each line is `SESSION F KEY VALUE NODE [POSITION]`, and `-` is no value. Line i lasts from i + 1 seconds for 260 ms. */
function tell(
  mode: string,
  lines: readonly string[],
  events: readonly Happened[] = [],
  messages: readonly RecordedMessage[] = [],
) {
  const text = lines
    .flatMap((line, process) => {
      const [session, f, key, word, node, at] = line.split(' ');
      const common = { process, session, f, key, node, value: word === '-' ? null : word };
      const time = (process + 1) * 1e9;
      return [
        { ...common, type: 'invoke', time, ...(f === 'read' && { value: null }) },
        { ...common, type: 'ok', time: time + 260e6, at },
      ];
    })
    .map((one) => `${JSON.stringify(one)}\n`)
    .join('');
  const recording = {
    spec: { name: 'c1', engine: 'replab', mode, nodes: ['n1', 'n2', 'n3'], shards: 1, options: {} },
    endMs: 20_000,
    events: events.map(([tMs, node, name, fields = {}]) => ({ tMs, node, name, fields })),
    snapshots: [],
    gaps: [],
    histories: [{ name: 'manual', text, history: readHistory(text), beganMs: 0 }],
    readMessages: () => messages,
  } as unknown as Recording;
  const request = { file: '', text, format: null, kind: null, initial: undefined, claims: null };
  const { report } = checkHistory(
    { ...request, budgetMs: 1, exported: false },
    () => 0,
    () => {},
  );
  return buildTimeline({
    recording,
    load: null,
    fromMs: 0,
    toMs: 20_000,
    most: 100,
    check: () => Promise.resolve(report),
  });
}

function send(
  operation: number,
  from: string,
  to: string,
  arrivedMs: number,
  more: Partial<RecordedMessage> = {},
): RecordedMessage {
  const operations = [{ history: 0, operation }];
  const sentMs = (operation + 1) * 1000;
  return { from, to, class: 'changes', sentMs, arrivedMs, fate: 'delivered', text: '', operations, ...more };
}

const first: Happened = [0, 'n1', 'promoted', { at: '1@n1/1', after: '0@-/0' }];
const second: Happened = [900, 'n2', 'promoted', { at: '2@n2/2', after: '1@n1/1' }];

test('a split brain names both people, and its contradiction the values and the time', async () => {
  const lines = [
    'alice write seat Alice n1 1@n1/2',
    'bob write seat Bob n2 2@n2/3',
    'carol read seat Alice n1',
  ];
  const timeline = await tell('single-leader', lines, [first, second]);
  expect(timeline.result).toEqual({
    tone: 'bad',
    text: `Two leaders told both Alice and Bob "ok" for seat, and Alice's write is lost.`,
  });
  expect(timeline.contradictions.map(({ why }) => why)).toEqual([
    ["Bob's write seat = Bob was confirmed; 740 ms later Carol's read at n1 still returned Alice."],
  ]);
  expect(timeline.tell({ fromMs: 1500, toMs: 4000 }).result.text).not.toContain('lost');
});

test('a failover has its time without a leader, `down` has none, and no "0 lost" is guessed', async () => {
  const events: Happened[] = [
    first,
    [200, 'n1', 'killed'],
    second,
    [5000, null, 'down'],
    [5010, 'n2', 'stopped'],
  ];
  const { result } = await tell('single-leader', ['bob write x 1 n2 2@n2/3'], events);
  expect(result.text).toBe('The cluster had no leader for 700 ms, until n2 took over.');
});

test('last-write-wins shows both timestamps, and an older event marks no write as lost', async () => {
  const lines = ['alice write title Draft n1 1@n1/1', 'bob write title Final n2 1@n2/1'];
  const older = { key: 'title', versions: '1@n1/1 1@n2/1', resolution: 'the last write wins' };
  const tellWith = (fields: object) => tell('multi-leader', lines, [[2100, 'n2', 'conflict', fields]]);
  const { operations, result } = await tellWith({ ...older, losers: '1@n2/1', timestamps: '2701000 2000' });
  expect(operations.map(({ remark, loss }) => [remark?.text, loss])).toEqual([
    ['timestamp 00:45:01', null],
    ['timestamp 00:00:02', 'discarded in a conflict'],
  ]);
  expect(result.text).toMatch(/^Bob's .* discarded: Alice's .* came first, yet has the later timestamp/);
  expect((await tellWith(older)).counts.lostWrites).toBe(0);
});

test.each([
  ['yes', '-', 9000, 'bad', 'a arrives before its cause'],
  ['-', '-', 9000, 'plain', 'a arrives before its cause, and waits'],
  ['yes', 'lunch', 1100, 'plain', undefined],
])('Carol reads the answer %s and the question %s', async (answer, question, arrivedMs, tone, label) => {
  const talk = ['alice write q lunch n1', 'bob read q lunch n2', 'bob write a yes n2'];
  const reads = [`carol read a ${answer} n3`, `carol read q ${question} n3`];
  const sent = [send(0, 'n1', 'n3', arrivedMs), send(2, 'n2', 'n3', 3100)];
  const { result, messages } = await tell('multi-leader', [...talk, ...reads], [], sent);
  expect([result.tone, messages[1]!.label?.text]).toEqual([tone, label]);
});

test('a read repair and the answers that caused it have labels', async () => {
  const { result, messages } = await tell(
    'leaderless',
    ['ann write x cat n1', 'bob read x cat n1'],
    [],
    [
      send(1, 'n2', 'n1', 2010, leaderlessNotes.explain('fetched', ['r', ['cat']])),
      send(1, 'n3', 'n1', 2010, leaderlessNotes.explain('fetched', ['r', 'no value'])),
      send(1, 'n1', 'n3', 2020, leaderlessNotes.explain('store', ['r', 'read repair', [['x', 'cat', 1, 1]]])),
    ],
  );
  expect(messages.map(({ label }) => label?.text)).toEqual([
    'answers cat',
    'answers nothing',
    'read repair: x = cat',
  ]);
  expect(result.text).toBe('Read repair sent x = cat from n1 to n3.');
});

test('a contradiction without a stale read tells its operations in order', async () => {
  const { contradictions } = await tell('single-leader', ['bob read x 1 n2', 'ann write x 1 n1']);
  expect(contradictions[0]!.why[0]).toBe(
    'Bob read x = 1 at n2; 740 ms later Ann wrote x = 1 at n1. A single copy of the data could not have answered like this.',
  );
});
