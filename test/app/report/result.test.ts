import { expect, test } from 'vitest';
import { buildTimeline } from '../../../src/app/report/timeline.ts';
import type { RecordedMessage, Recording } from '../../../src/cluster/recording/recording.ts';
import { leaderlessNotes } from '../../../src/replication/leaderless/message-notes.ts';
import { parseEpoch } from '../../../src/replication/log/position.ts';
import { describeConflictLosses } from '../../../src/replication/status/conflict-losses.ts';
import { listSlotFindings } from '../../../src/replication/status/inactive-slots.ts';
import { checkHistory } from '../../../src/verify/checkers/check-report.ts';
import { readHistory } from '../../../src/verify/history/read-history.ts';

type Happened = readonly [tMs: number, node: string | null, name: string, fields?: object];

/** Each line is `SESSION F KEY VALUE NODE [POSITION [RESULT]]`, and `-` is no value. Line i lasts from i + 1 seconds for 260 ms. */
function tell(
  mode: string,
  lines: readonly string[],
  events: readonly Happened[] = [],
  messages: readonly RecordedMessage[] = [],
  more: object = {},
) {
  const text = lines
    .flatMap((line, process) => {
      const [session, f, key, word, node, at, result] = line.split(' ');
      const common = {
        process,
        session,
        f,
        key: key === '-' ? undefined : key,
        node,
        value: word === '-' ? null : /^[\d[]/.test(word!) ? (JSON.parse(word!) as unknown) : word,
      };
      const time = (process + 1) * 1e9;
      return [
        { ...common, type: 'invoke', time, ...(f === 'read' && { value: null }) },
        {
          ...common,
          type: 'ok',
          time: time + 260e6,
          [f === 'read' ? 'readAt' : 'at']: at,
          ...(result?.includes('/') ? { value: { siblings: result.split('/') } } : { result }),
        },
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
    readAnswers: () => [],
    ...more,
  } as unknown as Recording;
  const request = {
    file: '',
    kind: null,
    initial: undefined,
    claims: null,
    budgetMs: 1,
    exported: false,
  };
  return buildTimeline({
    recording,
    load: null,
    fromMs: 0,
    toMs: 20_000,
    maxDrawn: 100,
    check: (own) =>
      Promise.resolve(
        checkHistory(
          readHistory(own.text),
          request,
          () => 0,
          () => {},
        ).report,
      ),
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
  return {
    from,
    to,
    class: 'changes',
    sentMs,
    arrivedMs,
    outcome: 'delivered',
    text: '',
    operations,
    ...more,
  };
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
  const lasting = await tell('single-leader', ['bob read x - n2'], events.slice(0, 2));
  expect(lasting.result.text).toMatch(/no leader for at least .*, and never recovered/);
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

test.each([
  [
    'stale',
    'al write x A n1; al write x B n1; bo read x B n1; al write x A n1; al write x B n1; bo read x A n3',
  ],
  ['back in time', 'al write x A n1; al write x B n1; bo read x B n1; al write x C n1; bo read x A n3'],
  ['back in time', 'al write x A n1; al delete x - n1; bo read x - n1; bo read x A n3'],
  ['stale', 'al write x A n1; al delete x - n1; bo read x - n2; bo read x A n3'],
  ['wrong order', 'al write x A n1; al write y B n1; bo read y B n2; bo read x - n3'],
  ['misses own write', 'al write x A n1; al write x B n1; bo write x C n1; bo read x A n3'],
  ['stale', 'al incr c 1 n1 1@n1/2 1; al incr c 1 n1 1@n1/3 2; bo read c 1 n3 1@n1/2'],
  [undefined, 'al incr c 1 n1 1@n1/2 1; al incr c 1 n1 1@n1/3 2; bo read c 2 n3'],
  ['stale', 'al write x A n1 1@n1/4; bo read x - n3 1@n1/3'],
])('the last read has the label %s: %s', async (label, script) => {
  const { operations } = await tell('single-leader', script.split('; '));
  expect(operations.at(-1)!.remark?.text).toBe(label);
});

test('a read beyond the position of a write shows the work of another client', async () => {
  const { counts, contradictions } = await tell('single-leader', [
    'al write x A n1 1@n1/4',
    'al read x - n1 1@n1/6',
  ]);
  expect([counts.staleReads, contradictions]).toEqual([0, []]);
});

test.each([
  [
    'plain',
    /^Bo's write x = B left concurrent values of x: A and B/,
    'al write x A n1; bo write x B n1 - A/B',
  ],
  ['bad', /^Overwritten: Al and Bo/, 'al write x A n1; bo write x B n2; cy read x B n1'],
  [
    'bad',
    /^Stale read: Al's deletion of x and y /,
    'al write x A n1; al txn - [["w","x",null],["w","y",null]] n1; bo read x A n3',
  ],
])('a result is %s and says %s', async (tone, text, script) => {
  expect((await tell('leaderless', script.split('; '))).result).toEqual({
    tone,
    text: expect.stringMatching(text),
  });
});

test('a conflict of three names the last winner, and a write of its value is not lost', async () => {
  const { result, counts } = await tell(
    'multi-leader',
    ['al write x A n1 1@n1/1', 'bo write x B n2 1@n2/1', 'cy write x A n3 1@n3/1'],
    [
      [4000, 'n2', 'conflict', { key: 'x', versions: '1@n1/1 1@n2/1', losers: '1@n1/1', timestamps: '1 2' }],
      [4001, 'n2', 'conflict', { key: 'x', versions: '1@n2/1 1@n3/1', losers: '1@n2/1', timestamps: '2 3' }],
    ],
  );
  expect(result.text).toMatch(/^Bo's write x = B was confirmed, but discarded: Cy's write x = A/);
  expect(counts.lostWrites).toBe(1);
});

test.each([
  [77, /No confirmed write is lost \(0 of 2\)/, true],
  [50, /^Bo's write x = B was confirmed, but is lost: n2 took over without it/, true],
  [60, /^1 confirmed write may be lost/, false],
  [null, /^2 confirmed writes may be lost/, false],
])('the log of a real engine forks at %s', async (offset, text, isKnown) => {
  const branches = [
    { branch: 'a', epoch: parseEpoch('1@n1'), parent: null },
    { branch: 'b', epoch: parseEpoch('2@n2'), parent: offset && { branch: 'a', offset } },
  ];
  const leaders = [{ id: 'n2', epoch: branches[1]!.epoch, newest: true }];
  const { result, counts } = await tell(
    'single-leader',
    ['al write x A n1 1@n1/50', 'bo write x B n1 1@n1/77'],
    [],
    [],
    {
      spec: {
        name: 'c1',
        engine: 'redis',
        mode: 'single-leader',
        nodes: ['n1', 'n2'],
        shards: 1,
        options: {},
      },
      snapshots: [
        {
          schema: '',
          tMs: 5000,
          branches,
          leaders,
          nodes: [],
          options: {},
          divergence: { state: 'unknown' },
          health: { notes: [], shards: [] },
        },
      ],
    },
  );
  expect([result.text, counts.areLostWritesComplete]).toEqual([expect.stringMatching(text), isKnown]);
});

test("a trap that hit a user's program is the news, and its band ends there", async () => {
  const fired = { id: 'f1', effect: 'lose-reply', statement: 'select pay($1)' };
  const { result, faults } = await tell(
    'single-leader',
    ['al write x 1 n1'],
    [
      [2000, null, 'trap', { id: 'f1', text: 'trap lose-reply' }],
      [3000, 'n1', 'trap-fired', fired],
    ],
  );
  expect(result).toEqual({ tone: 'warn', text: "The trap f1 dropped n1's reply to select pay($1)." });
  expect(faults).toMatchObject([{ fromMs: 2000, toMs: 3000 }]);
});

test('a reply has the time at which its node answered, if exactly one answer fits', async () => {
  const answer = { node: 'n1', key: 'x', isRead: false, refusal: null };
  const readAnswers = () => [1010, 2010, 2020].map((atMs) => ({ ...answer, atMs }));
  const lines = ['alice write x a n1', 'alice write x b n1', 'alice read x b n1'];
  const { operations } = await tell('single-leader', lines, [], [], { readAnswers });
  expect(operations.map(({ answeredMs }) => answeredMs)).toEqual([1010, null, null]);
});

test('the round in which a write asks for versions is hidden at first, unlike that of a read', async () => {
  const fetch = { from: 'n1', to: 'n3', class: 'fetch', outcome: 'delivered', text: 'x' };
  const messages = [0, 1].map((operation) => {
    const sentMs = operation * 1000 + 1010;
    return { ...fetch, sentMs, arrivedMs: sentMs + 1, operations: [{ history: 0, operation }] };
  });
  const lines = ['alice write x a n1', 'alice read x a n1'];
  const timeline = await tell('leaderless', lines, [], messages as unknown as RecordedMessage[]);
  expect(timeline.messages.map((one) => timeline.messageClasses[one.class]!.isRoutine)).toEqual([
    true,
    false,
  ]);
});

test('the result explains the moment in which a restarted leader has its old role', async () => {
  const { result, alarms } = await tell(
    'single-leader',
    [],
    [
      [0, 'n1', 'promoted', { epoch: '1@n1' }],
      [1000, 'n1', 'killed'],
      [2000, 'n2', 'promoted', { epoch: '2@n2' }],
      [3000, 'n1', 'started'],
      [3010, 'n1', 'promoted', { epoch: '1@n1' }],
      [3030, 'n1', 'stepped-down'],
    ],
  );
  expect(result.text).toContain('After its restart, n1 kept its old role of leader for 20 ms.');
  expect(alarms.at(-1)!.text).toBe('n1 restarts with its old role; 2 nodes lead: n2, n1');
});

/** A snapshot whose notes count `lost` writes. Null: a node is silent, and nothing can be counted. */
function noteLosses(tMs: number, lost: number | null): object {
  const nodes = [{ id: 'n1', state: 'running', role: lost === null ? null : 'leader', replicas: [] }];
  const noteDetails = describeConflictLosses(lost ?? 0, 'lww');
  const health = { level: 'good', notes: [], noteDetails, shards: [] };
  return {
    tMs,
    phase: 'ready',
    nodes,
    options: {},
    links: [],
    faults: [],
    health,
    divergence: { state: 'none' },
  };
}

test.for([
  ['leaderless', 'grows', [0, 2, 3], [], 3],
  ['multi-leader', 'is unknown for a while', [2, null, 2, null], [], 2],
  ['multi-leader', 'falls after a revival', [3, 2], [], 2],
  ['multi-leader', 'begins anew at a reset', [3, 2], [[2500, null, 'reset']], 5],
] as const)(
  'a %s report has the lost writes of a status whose count %s',
  async ([mode, , counts, events, lost]) => {
    const snapshots = counts.map((count, i) => noteLosses(2000 + i * 1000, count));
    const timeline = await tell(mode, ['al write x A n1'], events, [], { snapshots });
    expect(timeline.result).toEqual({
      tone: 'bad',
      text: `The cluster reported that at least ${lost} writes are lost.`,
    });
    expect(timeline.totals).toContainEqual({ name: 'lost writes', value: `at least ${lost}` });
  },
);

/** Snapshots at these times, each with the reason for which no write can be acknowledged. */
function seeOutages(...seen: readonly (readonly [tMs: number, outage?: string])[]) {
  const snapshots = seen.map(([tMs, outage]) => ({
    schema: 'replab.snapshot/1',
    tMs,
    phase: 'ready',
    nodes: [],
    options: {},
    divergence: { state: 'equal' },
    health: { notes: [], shards: [{ findings: [{ outage }] }] },
  }));
  return { snapshots };
}

const waits = 'synchronous follower missing';
const killN3: Happened = [2000, 'n3', 'killed'];

test.for<readonly [events: readonly Happened[], seen: ReturnType<typeof seeOutages>, text: string]>([
  [[first, killN3], seeOutages([1000], [2100, waits], [2500, waits], [5000]), `for 3 s (${waits}).`],
  [[first, killN3], seeOutages([2100, waits]), `for at least 18 s (${waits}), and never recovered.`],
  [
    [first, killN3, [4000, null, 'down']],
    seeOutages([2100, waits]),
    `for at least 2 s (${waits}), and never recovered.`,
  ],
  [
    [first, killN3, [4000, null, 'down'], [6000, null, 'up']],
    seeOutages([2100, waits], [7000]),
    `for at least 2 s (${waits}).`,
  ],
  [
    [first, killN3, [4000, null, 'reset']],
    seeOutages([2100, waits], [4100, 'no node running'], [4200, waits], [6000]),
    `for at least 2 s (${waits}).`,
  ],
  [
    [first, [200, 'n1', 'killed'], second],
    seeOutages([300, 'no leader'], [1000, waits]),
    `for at least 19.8 s (no leader, then ${waits}), and never recovered.`,
  ],
])('blocked writes count as downtime, case %#', async ([events, seen, text]) => {
  const { result } = await tell('single-leader', [], events, [], seen);
  expect(result.text).toBe(`The cluster could acknowledge no write ${text}`);
});

test.for([
  ['the pause in which a baseline is saved is no downtime', 600, false],
  ['an outage before the saving of a baseline is downtime', 100, true],
] as const)('%s', async ([, tookMs, isDown]) => {
  const seen = seeOutages(
    [1000, 'no node running'],
    [1300],
    [1450, 'no leader'],
    [1600, 'no leader'],
    [1700],
  );
  const { result } = await tell(
    'single-leader',
    [],
    [first, [1500, null, 'baseline-saved', { tookMs }]],
    [],
    seen,
  );
  expect(result.text.includes('no write')).toBe(isDown);
});

test('the result names an inactive slot, for the time in which status did', async () => {
  const snapshots = [0, 20e6, 30e6, 0].map((bytes, i) => {
    const inactiveSlots = bytes === 0 ? [] : [{ name: 'cdc', bytes }];
    const findings = listSlotFindings([{ id: 'n1', status: { inactiveSlots } }]).map((one) => ({
      ...one,
      text: `n1 ${one.text}`,
    }));
    return { ...seeOutages([i * 1000]).snapshots[0], health: { notes: [], shards: [{ findings }] } };
  });
  const timeline = await tell('single-leader', [], [first], [], { snapshots });
  expect(timeline.result).toEqual({
    tone: 'warn',
    text: 'The cluster reported that n1 keeps 30.0 MB of WAL for the inactive slot cdc.',
  });
  expect(timeline.tell({ fromMs: 1200, toMs: 1500 }).result.text).toContain('20.0 MB');
  expect(timeline.tell({ fromMs: 3000, toMs: 4000 }).result.tone).toBe('plain');
  const justBegun = await tell('single-leader', [], [first], [], {
    snapshots: snapshots.slice(0, 2),
    endMs: 1000,
  });
  expect(justBegun.tell({ fromMs: 0, toMs: 1000 }).result.text).toContain('20.0 MB');
});
