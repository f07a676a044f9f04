import { expect, test } from 'vitest';
import { describeChallengeRun } from '../../../src/app/report/challenge-run.ts';
import type { RecordedMessage, Recording } from '../../../src/cluster/recording/recording.ts';
import { readHistory } from '../../../src/verify/history/read-history.ts';

type Done = readonly [node: string, f: string, key: string | undefined, input: unknown, output: unknown];

/** Operation i lasts from i seconds for 100 ms. The verdict names the operations at `shown`. */
async function draw(
  done: readonly Done[],
  shown: readonly number[],
  sent: readonly (readonly [number, string])[] = [],
) {
  const lines = done.flatMap(([node, f, key, input, output], process) => [
    { type: 'invoke', process, session: `u${process}`, f, key, value: input, time: process * 1e9 },
    { type: 'ok', process, f, key, value: output, time: process * 1e9 + 1e8, node },
  ]);
  const text = [{ schema: 'replab.history/1' }, ...lines].map((line) => `${JSON.stringify(line)}\n`).join('');
  const history = readHistory(text, 'ndjson');
  const messages = sent.map(([sentMs, label]): RecordedMessage => ({
    from: 'n0',
    to: 'n2',
    class: 'custom',
    sentMs,
    arrivedMs: null,
    outcome: 'lost',
    text: label,
    gist: undefined,
    operations: [],
  }));
  const recording = {
    spec: { name: 't', engine: 'program', mode: 'custom', nodes: ['n0', 'n1', 'n2'], shards: 1, options: {} },
    originMs: 0,
    endMs: 30_000,
    version: '0',
    events: [],
    snapshots: [],
    gaps: [],
    histories: [{ name: 'l1', text, history, beganMs: 0 }],
    readMessages: () => messages,
    readAnswers: () => [],
  } as unknown as Recording;
  const operations = shown.map((i) => history.operations[i]!);
  const decisive = { name: 'replicates', verdict: 'violated', sentence: 'It broke.', operations } as const;
  const request = { recording, load: null, fromMs: 0, toMs: 30_000, maxDrawn: 1000 };
  return (await describeChallengeRun(request, { name: 'x', decisive, again: 'again' })).timelines;
}

test('the page opens on the operations of the verdict, with the messages of their write among many others', async () => {
  const noise = Array.from({ length: 100 }, (_, i) => [1000 + i, 'copy key=6 value=7'] as const);
  const [first, whole] = await draw(
    [
      ['n1', 'read', 'k5', null, null],
      ['n0', 'write', 'k5', 7, 7],
      ['n1', 'read', 'k5', null, null],
      ['n2', 'read', 'k5', null, null],
    ],
    [1, 3],
    [...noise, [2000, 'copy key=5 value=7'], [2001, 'copy key=5 value=77']],
  );
  expect(first!.operations.map(({ text, node }) => [text, first!.lanes[node!]!.name])).toEqual([
    ['write k5=7', 'n0'],
    ['read k5 → nothing', 'n2'],
  ]);
  const linked = first!.messages.filter(({ operations }) => operations.length > 0);
  expect(linked).toMatchObject([{ label: { text: 'copy key=5 value=7' }, operations: [0] }]);
  expect(first!.notes[0]).toContain('13 of the 102 messages');
  // The checkers would also name the third operation.
  expect(whole!.contradictions).toMatchObject([{ claim: 'replicates', operations: [1, 3] }]);
  expect([first!.result, whole!.result]).toEqual(
    Array.from({ length: 2 }, () => ({ text: 'It broke.', tone: 'bad' })),
  );
});

test('two final reads that differ are drawn with the writes of their values', async () => {
  const [first] = await draw(
    [
      ['n0', 'write', 'k5', 6, 6],
      ['n0', 'write', 'k5', 7, 7],
      ['n0', 'write', 'k6', 8, 8],
      ['n0', 'read', 'k5', null, 7],
      ['n2', 'read', 'k5', null, 6],
    ],
    [3, 4],
  );
  expect(first!.operations.map(({ text }) => text)).toEqual([
    'write k5=6',
    'write k5=7',
    'read k5 → 7',
    'read k5 → 6',
  ]);
});

test('among many clients, those of the verdict keep their names', async () => {
  const reads = Array.from({ length: 25 }, (): Done => ['n0', 'read', 'k5', null, null]);
  const [first, whole] = await draw(reads, [23, 24]);
  expect(first!.operations.map(({ lane }) => first!.lanes[lane]!.name)).toEqual(['u23', 'u24']);
  expect(whole!.lanes.map(({ name }) => name)).toContain('other clients');
});

test('requests that touch no key have a page, and are not called reads', async () => {
  const [first, whole] = await draw(
    [
      ['n0', 'generate', undefined, null, '1'],
      ['n1', 'generate', undefined, null, '1'],
    ],
    [0, 1],
  );
  expect(first!.operations.map(({ text }) => text)).toEqual(['generate → 1', 'generate → 1']);
  expect(whole!.totals).toContainEqual({ name: 'answered requests', value: '2' });
});
