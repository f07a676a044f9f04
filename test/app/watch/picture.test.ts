import { fc } from '../../support/property.ts';
import stringWidth from 'string-width';
import { expect, test } from 'vitest';
import { markAnomalies } from '../../../src/app/watch/observe/anomalies.ts';
import type { Observation } from '../../../src/app/watch/observe/observation.ts';
import { listTableCells } from '../../../src/app/watch/observe/table-rows.ts';
import { lineText } from '../../../src/app/text/line.ts';
import { drawPicture } from '../../../src/app/watch/picture/picture.ts';
import { observationOf, operationsOf } from './observe/seen.ts';
import { dotOfPosition } from '../../../src/replication/causality/version-vector.ts';
import { parsePosition } from '../../../src/replication/log/position.ts';
import { behind, halved, healthy, noLeader, twoLeaders } from './story.ts';

const draw = (seen: Observation, columns = 80, rows = 19, more = {}) =>
  drawPicture(seen, { size: { columns, rows }, ascii: false, ...more }).map(lineText);
const asText = (lines: readonly string[]) => lines.join(' ').replaceAll(/\s+/g, ' ');

test.for([2, 3, 5, 9, 50])('a split brain of %i nodes shows both values and who wrote them', (nodes) => {
  const operations = operationsOf('alice write seat Alice n1 lost', 'bob write seat Bob n2');
  const seat = Array.from({ length: nodes }, (_, i) => (i === 0 ? 'Alice' : 'Bob'));
  for (const rows of [10, 19])
    expect(asText(draw(observationOf(twoLeaders(nodes, 20, 0), operations, { seat }), 80, rows))).toMatch(
      /alice: put seat Alice → ok ✕ LOST.*bob: put seat Bob → ok.*Alice ≠.*✕.*Bob.*! Two leaders/,
    );
});

test.for([
  [
    ['Alice', 'Bob'],
    ['Alice ≠', 'Bob ≠'],
  ],
  [
    ['Alice', 'Bob', 'Bob'],
    ['Alice ≠', 'Bob', 'Bob'],
  ],
] as const)('equal values have the same mark: %s', ([seat, shown]) => {
  const operations = operationsOf('alice write seat Alice n1 lost', 'bob write seat Bob n2');
  const lines = draw(observationOf(twoLeaders(seat.length, 20, 0), operations, { seat }));
  expect(lines.find((line) => line.includes('│ seat'))!.match(/(Alice|Bob)( ≠)?/g)).toEqual(shown);
});

test.for([
  [80, []],
  [100, ['book by alice', 'lamp by bob']],
] as const)('in %i columns, all keys name their authors or none does', ([columns, named]) => {
  const operations = operationsOf('alice write order-1 book n1', 'bob write order-2 lamp n1');
  const values = { 'order-1': ['book', null, null], 'order-2': ['lamp', null, null] };
  const text = asText(draw(observationOf(behind(3, 9, 2, 0), operations, values), columns));
  expect(text.match(/\w+ by \w+/g) ?? []).toEqual(named);
});

test.for([
  ['oat-milk', ['oat-milk by ann', 'brown-eggs by bob']],
  ['low-fat-buttermilk', []],
] as const)('all siblings name their authors or none does: %s', ([first, named]) => {
  const operations = operationsOf(`ann write cart ${first} n1`, 'bob write cart brown-eggs n1');
  const seen = observationOf(healthy(3, 9, 0), operations, { cart: [] });
  const copy = { state: 'stored', values: [first, 'brown-eggs'] } as const;
  const keys = [{ ...seen.keys[0]!, copies: { n1: copy, n2: copy, n3: copy } }];
  expect([...new Set(asText(draw({ ...seen, keys })).match(/[\w-]+ by \w+/g))]).toEqual(named);
});

test('a low picture counts the chosen keys that it has no room for', () => {
  const values = Object.fromEntries(['a', 'b', 'c', 'd', 'e', 'f'].map((key) => [`key-${key}`, ['1', '1']]));
  const seen = observationOf(healthy(2, 9, 0), [], values);
  const chosen: Observation = { ...seen, keys: seen.keys.map((key) => ({ ...key, reason: 'chosen' })) };
  for (let rows = 5; rows <= 16; rows += 1) {
    const text = asText(draw(chosen, 80, rows));
    const counted = Number(/(?:\+|not drawn: )(\d) key/.exec(text)?.[1] ?? 0);
    expect(new Set(text.match(/key-\w/g)).size + counted, text).toBe(6);
  }
});

test('a conflict shows the timestamps that decided, and is newer than a stale read before it', () => {
  const operations = operationsOf('al write x A n1 a/1', 'bo write x B n2 b/1', 'cy read x A n1');
  const version = { edit: null, region: '', time: 0 };
  const versions = [
    { ...version, at: 'a/1', value: 'A', node: 'n1', user: 'al', timestamp: 1000.001, lost: true },
    { ...version, at: 'b/1', value: 'B', node: 'n2', user: 'bo', timestamp: 1000.002, lost: false },
  ];
  const apart = observationOf(behind(2, 9, 1, 0), operations, { x: ['A', 'B'] });
  const conflict = {
    key: 'x',
    versions,
    result: ['B'],
    resolution: 'the last wins',
    error: null,
    seenBy: [],
  };
  const healed = observationOf(healthy(2, 9, 0), operations, { x: ['B', 'B'] });
  const seen = markAnomalies({ ...healed, conflicts: [{ ...conflict, state: 'resolved' }] }, () => false);
  expect(asText(draw(apart))).toContain('Stale read');
  expect(asText(draw(seen))).toContain(
    `al's "A" lost to bo's "B", which has a timestamp less than 1ms later;`,
  );
});

test.for([
  ['al write x 1, al read x - n3', 'Misses own write: al wrote "1" to x, and then read nothing from n3.'],
  ['al write x 1, bo read x 1, bo read x - n3', 'Back in time: bo read "1" for x, and then nothing from n3.'],
  [
    'al write x 1, bo write y 2, cy read y 2 n3, cy read x - n3',
    'Wrong order: cy sees "2", but not the earlier "1"',
  ],
  [
    'al write x 1, al write x 2, bo read x 2, al write x 3, al write x 4 n1 info, bo read x 1 n3',
    'Back in time: bo read "2"',
  ],
  [
    'al write x 1, al write x 2, bo read x 2, al write x 1, al write x 2, al write x 4 n1 info, bo read x 1 n3',
    'Stale read: bo got "1"',
  ],
  [
    'al write x 0, al write x 1 n1 info, bo read x 1, cy read x 0 n3',
    'A write comes and goes: bo read "1", and then cy read "0"',
  ],
  [
    'al write x 1, al delete x -, bo read x 1',
    'Stale read: bo got "1" from n1 for x, although its deletion was confirmed.',
  ],
  ['al write x 0, al write x 2, al write x 1, bo read x 0 n3', `although al's "1" was already confirmed`],
  ['al write x 2 n1 lost', `Lost write: n1 confirmed al's "2" for x`],
  ['al write x 2 n3 fail', "Refused: al's write of x at n3 did not happen (not leader)."],
  [
    `al write x ${'a'.repeat(50)}0, al write x 1, al read x ${'a'.repeat(50)}0`,
    'a…aaaaaaaaaaaaaaaa0" from n1',
  ],
  ['al write x 1', `The nodes differ in x: n1 and n2 have al's "1", but n3 has nothing.`],
] as const)('the sentence for %s', ([lines, sentence]) => {
  const seen = observationOf(behind(3, 9, 1, 0), operationsOf(...lines.split(', ')), { x: ['1', '1', null] });
  expect(asText(draw(seen))).toContain(sentence);
});

/** The cells of the first box, from its first row. */
const readFirstBox = (lines: readonly string[]) =>
  lines.flatMap((line) => /^[^┌└▼]*?│ (.*?) *│/.exec(line)?.[1] ?? []);

test('long siblings stand whole, each with its version', () => {
  const values = ['eggs, milk, ham', 'milk, flour, eggs, bacon'];
  const copy = {
    state: 'stored',
    values,
    versions: ['0@n1/4', '0@n1/5'].map((at) => dotOfPosition(parsePosition(at)!)),
  } as const;
  const keys = [
    { key: 'cart', shard: 0, reason: 'chosen', copies: { n1: copy, n2: copy, n3: copy } },
  ] as const;
  expect(readFirstBox(draw({ ...observationOf(healthy(3, 9, 0), []), keys })).slice(0, 4)).toEqual([
    'eggs, milk, ham',
    '  n1:4',
    'milk, flour, eggs,',
    '  bacon  n1:5',
  ]);
});

test('versions from two disks of one node name their disk', () => {
  const versions = ['0@n1/2', '0@n1.2/2', '0@n2/1'].map((at) => dotOfPosition(parsePosition(at)!));
  const copies = { n1: { state: 'stored', values: ['a', 'b', 'c'], versions } } as const;
  const keys = [{ key: 'x', shard: 0, reason: 'chosen', copies }] as const;
  expect(asText(draw({ ...observationOf(healthy(3, 9, 0), []), keys }))).toMatch(
    /a n1:2 .* b n1\.2:2 .* c n2:1 /,
  );
});

test('an operation keeps its row at every length of its value', () => {
  for (let length = 1; length < 60; length += 1) {
    const operations = operationsOf(
      ...['n1', 'n2', 'n3'].map(
        (node) => `${node}-user write ${'k'.repeat(30)} ${'v'.repeat(length)} ${node}`,
      ),
    );
    const text = asText(draw(observationOf(healthy(3, 9, 0), operations, { x: ['1', '1', '1'] })));
    expect(text.match(/n\d-user: put/g)).toHaveLength(3);
  }
});

test('the rows of a table stand side by side in seven rows', () => {
  const shape = { name: 'seats', columns: ['id', 'guest'], key: ['id'] };
  const keys = listTableCells([
    {
      node: 'n1',
      shape,
      rows: [
        [1, null],
        [2, 'Al'],
      ],
    },
    { node: 'n2', shape, rows: [[1, 'Al']] },
  ]);
  expect(asText(draw({ ...observationOf(healthy(2, 9, 0), []), keys }, 80, 7))).toMatch(
    /seats 1 NULL │ │ seats 1 Al ≠ .* seats 2 Al │ │ seats 2 nothing ≠/,
  );
});

test('stores outside the cluster have boxes in the step that changes them', () => {
  const stores = ['Alice', 'Bob'].map((value, i) => ({
    name: `s${i}`,
    documents: new Map([['seat', value]]),
  }));
  const before = observationOf(healthy(3, 9, 0), []);
  const seen = { ...before, stores };
  expect(asText(draw(seen, 80, 12, { before }))).toMatch(
    /store s0 .* store s1 .* seat Alice .* seat Bob .*! The stores differ in seat: s0 has "Alice", but s1 has "Bob"/,
  );
  expect(asText(draw(seen, 80, 12, { before: seen }))).not.toContain('store');
});

test('a lost write is news again when its node gives it up, and keeps its row on a live screen', () => {
  const operations = operationsOf(
    'al write x A n1 lost',
    ...Array.from({ length: 5 }, () => 'bo write x B n2'),
  );
  const before = observationOf(twoLeaders(3, 20, 0), operations, { x: ['A', 'B', 'B'] });
  const healed = observationOf(healthy(3, 20, 0), operations, { x: ['B', 'B', 'B'] });
  expect(asText(draw(healed, 80, 19, { before, isLive: true }))).toContain('Lost write: n1 confirmed');
  expect(asText(draw(healed, 80, 19, { before: healed, isLive: true }))).toMatch(/✕ LOST.*= All nodes/);
});

test('a read shortens its mark before its key', () => {
  const operations = operationsOf('carol write order-3 chair n1 lost', 'carol read order-3 - n2');
  const seen = observationOf(healthy(3, 9, 0), operations, { 'order-3': [null, null, null] });
  expect(asText(draw(seen, 80))).toContain('carol: get order-3 → nothing ! outdated');
  expect(asText(draw(seen, 100))).toContain('carol: get order-3 → nothing ! newer write is lost');
});

test('a lost write says why its node still shows it', () => {
  const operations = operationsOf('al write x A n1 lost', 'bo write x B n2');
  const drawWith = (x: readonly string[]) =>
    asText(draw(observationOf(twoLeaders(2, 20, 0), operations, { x })));
  expect(drawWith(['A', 'B'])).toContain('✕ LOST the new leader lacks it');
  expect(drawWith(['B', 'B'])).not.toContain('the new leader lacks');
});

test.for([
  ['no-leader', 'refused'],
  ['timeout', 'failed'],
])('a read that ends with `%s` has %s, as in the output', ([error, word]) => {
  const [read] = operationsOf('al read x - n1 fail');
  const seen = observationOf(healthy(3, 9, 0), [{ ...read!, answer: { ...read!.answer!, error: error! } }]);
  expect(asText(draw(seen))).toMatch(new RegExp(`get x → ${word} .*▲ ${word}: al's read`, 'i'));
});

test('a single read can miss the write of a load', () => {
  const [write, read] = operationsOf('u1 write x 1', 'bo read x - n3');
  const seen = observationOf(behind(3, 9, 1, 0), [{ ...write!, load: 'l1' }, read!], { x: ['1', '1', null] });
  expect(asText(draw(seen))).toContain('Stale read: bo got nothing from n3');
});

test('a node that was not read has no plain value, and the picture does not say that all are equal', () => {
  const text = asText(draw(observationOf(noLeader(3, 9, 0), operationsOf('al write x 1 n1'), { x: [] })));
  expect(text).toMatch(/n1 ✕ killed.* x \(1\) .* x │ │ x │ .*! No leader/);
});

test('among 50 nodes, the leader, the selected node and each kind of trouble have a box or a line', () => {
  const text = asText(draw(observationOf(halved(50, 99, 0), []), 80, 19, { selected: 'n12' }));
  for (const part of [
    'n1 ★ leader',
    '›n12',
    'n7 ✕ killed',
    'and 46 more nodes',
    'paused n9',
    'cut off, up to 12 behind n27-n50',
  ])
    expect(text).toContain(part);
});

test('a wall stands between the sides of a partition', () => {
  const titles = draw(observationOf(halved(4, 99, 0), [])).find((line) => line.includes('┌ n1'))!;
  expect(titles.match(/n\d|✕/g)).toEqual(['n1', 'n2', '✕', 'n3', 'n4']);
});

test('a node that was not read has no value if a later write may have reached it', () => {
  const operations = operationsOf('al write x 1 n1 1@n1/3', 'al write x 2 n1 info');
  expect(asText(draw(observationOf(healthy(3, 9, 0), operations.slice(0, 1), { x: [] })))).toMatch(
    /( x \(1\).*){3}/,
  );
  expect(asText(draw(observationOf(healthy(3, 9, 0), operations, { x: [] })))).toMatch(/( x │.*){3}/);
});

test('a node that was not read has no value after a read of a merged value', () => {
  const operations = operationsOf('al write x A n1 1@n1/3', 'bo read x A/B');
  expect(asText(draw(observationOf(healthy(3, 9, 0), operations, { x: [] })))).toMatch(/( x │.*){3}/);
});

test('any text fits any size, and leaves the frames straight', async () => {
  const snapshots = [
    healthy(1, 0, 0),
    behind(2, 9, 3, 0),
    twoLeaders(3, 9, 0),
    noLeader(5, 99, 0),
    halved(12, 99, 0),
  ];
  const text = fc.string({
    unit: fc.constantFrom('a', 'word', '東', '👩‍👩‍👧', 'e\u0301', '\u001B[2J', '\n', '|'),
    maxLength: 30,
  });
  const size = [fc.integer({ min: 20, max: 200 }), fc.integer({ min: 0, max: 50 })] as const;
  await fc.assert(
    fc.property(
      fc.constantFrom(0, 1, 2, 3, 4),
      fc.tuple(text, text),
      ...size,
      fc.boolean(),
      (i, [key, value], columns, rows, ascii) => {
        const operations = operationsOf(`${value} write ${key} ${value} n1`, `${key} read ${key} - n2`);
        const lines = draw(
          observationOf(snapshots[i]!, operations, { [key]: [value, null] }),
          columns,
          rows,
          { ascii },
        );
        expect(lines.length).toBeLessThanOrEqual(rows);
        expect(lines.join('')).toMatch(ascii ? /^[ -~]*$/ : /^\P{Cc}*$/u);
        for (const line of lines) expect(stringWidth(line)).toBeLessThanOrEqual(columns);
        const top = lines.findIndex((line) => /┌ n\d/.test(line));
        expect(top >= 0 || ascii || columns < 60 || rows < 10).toBe(true);
        const framed = top < 0 ? [] : lines.slice(top, top + 2).map((line) => stringWidth(line.trimEnd()));
        expect(new Set(framed).size).toBeLessThanOrEqual(1);
      },
    ),
  );
});

test('on a server with revisions, siblings name their winner, and only a key at rest shows a read repair', () => {
  const base = healthy(3, 9, 0);
  const look = (
    lines: readonly string[],
    x: readonly (string | null)[],
    tMs: number,
    antiEntropy = 'off',
  ) => {
    const snapshot = {
      ...base,
      tMs,
      engine: 'couchdb',
      mode: 'leaderless',
      options: { 'anti-entropy': antiEntropy },
    };
    return observationOf(snapshot, operationsOf(...lines), { x });
  };
  const [write, read] = ['al write x A n1', 'bo read x A n1'];
  const tell = (tMs: number, antiEntropy?: string) => {
    const before = look([write], ['A', 'A', null], tMs, antiEntropy);
    return asText(draw(look([write, read], ['A', 'A', 'A'], tMs + 1, antiEntropy), 120, 19, { before }));
  };
  expect(tell(5000)).toContain('Read repair: n3 had missed a write of x');
  expect(tell(20) + tell(5000, 'on')).not.toMatch(/repair/i);
  const copy = { state: 'stored' as const, values: ['B', 'A'], revisions: ['1-0a1b', '1-7051'] };
  const keys = [{ key: 'x', shard: 0, reason: 'chosen' as const, copies: { n1: copy, n2: copy, n3: copy } }];
  expect(asText(draw({ ...look([write], [], 5000), keys }, 120))).toMatch(
    /1-0a1b.*1-7051.*"A" wins by its revision/,
  );
});

test('nodes that agree after a loss are no good news', () => {
  const agreed = healthy(3, 9, 0);
  const noteDetails = [{ text: 'at least 1 change is lost', topic: 'lost-writes' }] as const;
  const afterLoss = { ...agreed, health: { ...agreed.health, noteDetails } };
  expect(asText(draw(observationOf(agreed, [])))).toContain('= All nodes have the same data.');
  expect(asText(draw(observationOf(afterLoss, [])))).toContain('▲ All nodes have the same data.');
});
