import { describe, expect, test } from 'vitest';
import { count } from '../../../src/lib/text.ts';
import { diffJson, diffText } from '../../../src/app/text/diff-text.ts';
import { entryLine } from '../../../src/app/commands/shared/entry-line.ts';
import { eventLine, eventsLine } from '../../../src/app/commands/shared/event-text.ts';
import { effectText, hitText } from '../../../src/app/text/fault-text.ts';
import { plain } from '../../../src/lib/style.ts';
import { table } from '../../../src/app/text/table.ts';
import type { ClusterDiff } from '../../../src/cluster/client/diff-cluster.ts';
import type { EntryBody, Entry } from '../../../src/replication/log/entry.ts';
import { keyChange } from '../../../src/replication/store/rows.ts';

const position = (index: number) => ({ epoch: { number: 1, disk: 1 }, index });
const entry = (body: EntryBody, over: Partial<Entry> = {}): Entry => ({
  at: position(3),
  chain: 1,
  wall: 0,
  body,
  ...over,
});
const rows = (...changes: ReturnType<typeof keyChange>[]): EntryBody => ({ kind: 'rows', changes });

describe('an entry of the log, for people', () => {
  test.for([
    [entry(rows(keyChange('x', null, '1'))), '1@n1/3        x = "1"'],
    [entry(rows(keyChange('x', '1', '2'))), '1@n1/3        x = "2"  (was "1")'],
    [
      entry(rows(keyChange('x', '1', null), keyChange('y', '2', null))),
      '1@n1/3        del x  (was "1"), del y  (was "2")',
    ],
    [entry(rows(keyChange('x', null, 'a\n"b"'))), '1@n1/3        x = "a\\n\\"b\\""'],
    [entry({ kind: 'epochStart' }), '1@n1/3        epoch 1@n1 begins'],
    [entry({ kind: 'config', config: { sync: '1', ack: 'durable' } }), '1@n1/3        settings sync=1'],
    [
      entry(rows(keyChange('x', null, '1')), {
        writes: [{ client: 'alice', seq: 7, result: { kind: 'written' } }],
      }),
      '1@n1/3        x = "1"  by alice#7',
    ],
  ] as const)('%#', ([one, line]) => {
    expect(entryLine(one, plain)).toBe(line);
  });

  const ann = { id: 1, name: 'Ann' };
  const insert = { table: 'users', old: null, new: ann };
  const values = { wall: 0, seed: 'a1', sequences: [['users', 7]] } as const;
  test.for<readonly [EntryBody, string]>([
    [
      rows({ ...insert, old: ann, new: { id: 1, name: null } }, { ...insert, old: ann, new: null }),
      'update users (id=1, name=NULL) was (name="Ann"); delete users (id=1, name="Ann")',
    ],
    [
      rows(...Array.from({ length: 5 }, () => insert)),
      `${'insert users (id=1, name="Ann"); '.repeat(3)}… 2 more rows`,
    ],
    [
      { kind: 'changes', changes: [{ ...insert, old: { id: 1 } }] },
      'change table: update users (id=1, name="Ann") where (id=1)',
    ],
    [
      { kind: 'changes', changes: [{ table: 'kv', old: { key: 'x' }, new: { key: 'x', value: '2' } }] },
      'trigger: x = "2"',
    ],
    [
      { kind: 'schema', steps: ['a', 'b', 'c', 'd', 'e'.repeat(150)] },
      `schema: a; b; c; d; ${'e'.repeat(150)}`,
    ],
    [
      { kind: 'schema', steps: Array.from({ length: 6 }, () => 'a'.repeat(100)) },
      `schema: ${`${'a'.repeat(100)}; `.repeat(4)}… 2 more steps`,
    ],
    [
      { kind: 'schema', steps: ['create table users\n  (id, name)', insert] },
      'schema: create table users (id, name); insert users (id=1, name="Ann")',
    ],
    [
      {
        kind: 'statement',
        sql: 'insert into t values (?, ?)',
        params: [{ real: '1' }, { blob: 'AP8=' }],
        values,
      },
      "statement: insert into t values (?, ?)  params (1.0, x'00ff')  with (now=1970-01-01T00:00:00.000Z, seed=a1, last id of users=7)",
    ],
    [{ kind: 'operation', op: { kind: 'incr', key: 'n', by: '2' } }, 'operation: incr n by 2'],
    [
      { kind: 'pages', pageSize: 512, pageCount: 9, keys: 0, pages: [[7, 'AAAA']] },
      '1 page of 512 bytes: 7  (the file has 9)',
    ],
    [rows(keyChange('\u001b[2J', null, '\u009b\u202e')), '\\u001b[2J = "\\u009b\\u202e"'],
  ])('kind %#', ([body, line]) => {
    expect(entryLine(entry(body), plain)).toBe(`1@n1/3        ${line}`);
  });

  test('a long value is cut, and its length told', () => {
    expect(entryLine(entry(rows(keyChange('x', null, 'a'.repeat(100)))), plain)).toBe(
      `1@n1/3        x = "${'a'.repeat(60)}"… (100 characters)`,
    );
  });
});

test('an event', () => {
  const event = {
    seq: 12,
    tMs: 5432,
    node: 'n1',
    name: 'promoted',
    fields: { epoch: '1@n1', why: 'by hand', forced: false },
  };
  expect(eventLine(event, plain)).toBe(
    '#12      +5.43s  n1   promoted  epoch=1@n1  why="by hand"  forced=false',
  );
  expect(eventLine({ ...event, node: null, fields: {} }, plain)).toBe('#12      +5.43s  -    promoted');
  const others = ['n2', 'n3'].map((node, i) => ({
    ...{ seq: 12 + i, tMs: 5432, node: 'n1', name: 'suspected' },
    fields: { node, epoch: '1@n1' },
  }));
  expect(eventsLine(others, plain)).toBe('#12-13   +5.43s  n1   suspected  node=n2,n3  epoch=1@n1  2 times');
  expect(eventLine(event, plain, 50)).toBe(
    '#12      +5.43s  n1   promoted epoch=1@n1\n                      why="by hand" forced=false',
  );
});

test('a fault that hit nothing, and one that hit no data, say so', () => {
  const none = { byClass: {}, payload: 0, bytes: 0, connections: 0, counts: {} };
  expect(hitText(none)).toBe('nothing yet');
  const data = { ...none, byClass: { heartbeat: 40, append: 2 }, payload: 2 };
  expect(hitText(data)).toBe('42 messages, 2 with data');
  expect(effectText(none, 'isolate n3')).toBe('it affected nothing');
  expect(effectText({ ...none, byClass: { heartbeat: 40 }, bytes: 900 }, 'isolate n3')).toBe(
    'it held back 40 messages, none with data',
  );
  expect(effectText({ ...data, counts: { lost: 2, duplicated: 0 } }, 'link n1:n2 --loss 5%')).toBe(
    'it affected 42 messages, 2 with data, 2 lost',
  );
  expect(effectText({ ...none, counts: { refused: 1 } }, 'disk n1 full')).toBe('it refused 1 write');
  expect(effectText({ ...none, connections: 3, counts: { reset: 3 } }, 'isolate n3 --reset')).toBe(
    'it reset 3 connections',
  );
});

test('what was hit once is told in the singular', () => {
  const none = { byClass: {}, payload: 0, bytes: 0, connections: 0, counts: {} };
  expect(hitText({ ...none, byClass: { append: 1 }, payload: 1 })).toBe('1 message, 1 with data');
  expect(hitText({ ...none, bytes: 1 })).toBe('1 byte, none with data');
  expect(hitText({ ...none, counts: { requests: 1, delayed: 1, waitMs: 20 } })).toBe(
    '1 request, 1 delayed, 20ms wait',
  );
  expect(hitText({ ...none, counts: { kills: 1, lostCommits: 1 } })).toBe('1 kill, 1 lost commit');
  expect(hitText({ ...none, counts: { kills: 2, lostCommits: 3 } })).toBe('2 kills, 3 lost commits');
  expect(hitText({ ...none, counts: { reset: 1 } })).toBe('1 connection reset');
});

test.for([
  [1, 'entry', '1 entry'],
  [0, 'entry', '0 entries'],
  [2, 'key', '2 keys'],
  [3, 'process', '3 processes'],
] as const)('%i %s', ([number, noun, text]) => {
  expect(count(number, noun)).toBe(text);
});

test('a table: as wide as it must be, numbers flush right, no blanks at the end', () => {
  const text = table(
    ['A', 'N', 'LAST'],
    [
      ['x', '1', ''],
      [{ text: 'longer', paint: 'bold' }, '100', 'end'],
    ],
    plain,
    [1],
  );
  expect(text).toBe(['A         N  LAST', 'x         1', 'longer  100  end'].join('\n'));
});

describe('diff', () => {
  const result: ClusterDiff = {
    reference: {
      name: 'n1',
      about: 'n1, the leader, at 1@n1/5',
      node: 'n1',
      at: position(5),
      keys: 2,
      leads: true,
    },
    nodes: [
      { node: 'n1', at: position(5), size: 2, state: 'equal', forked: false, keys: [] },
      {
        node: 'n2',
        at: position(4),
        size: 1,
        state: 'behind',
        forked: false,
        keys: [
          { key: 'x', state: 'behind', reference: '2', node: '1', changedAt: '1@n1/5' },
          { key: 'y', state: 'behind', reference: '1', node: null, changedAt: '1@n1/5' },
        ],
      },
      { node: 'n3', state: 'unknown', reason: 'it is killed' },
    ],
  };

  test('for people: the verdict, the nodes, the keys', () => {
    expect(`\n${diffText(result, 1, plain)}\n`).toBe(`
unknown  compared with n1, the leader, at 1@n1/5, 2 keys

NODE  STATE    AT      KEYS  DIFFERENCES
n1    equal    1@n1/5     2  none
n2    behind   1@n1/4     1  2 keys
n3    unknown  ?          ?  it is killed

NODE  KEY         WHY     LEADER HAS  NODE HAS  CHANGED AT
n2    x           behind  "2"         "1"       1@n1/5
n2    and 1 more
`);
  });

  test('in JSON: null for what is not known', () => {
    expect(diffJson(result, 1)).toMatchObject({
      state: 'unknown',
      reference: { node: 'n1', at: { index: 5, text: '1@n1/5' } },
      nodes: [
        { node: 'n1', state: 'equal', differing: 0 },
        { node: 'n2', state: 'behind', differing: 2, differences: [{ key: 'x' }] },
        { node: 'n3', state: 'unknown', reason: 'it is killed', at: null, keys: null, differing: null },
      ],
    });
  });

  test('a forked log is divergence, without a leader the longest log stands in', () => {
    const forked: ClusterDiff = {
      reference: {
        name: 'n2',
        about: 'n2 (there is no leader) at 1@n1/5',
        node: 'n2',
        at: position(5),
        keys: 1,
        leads: false,
      },
      nodes: [{ node: 'n1', at: position(5), size: 1, state: 'diverged', forked: true, keys: [] }],
    };
    const text = diffText(forked, 20, plain);
    expect(text).toContain('diverged  compared with n2 (there is no leader) at 1@n1/5, 1 key');
    expect(text).toContain('0 keys; its log has entries that the leader lacks');
  });
});
