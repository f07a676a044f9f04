import { expect, test } from 'vitest';
import type { Bundle } from '../../../src/replication/leaderless/bundles.ts';
import { leaderlessNotes } from '../../../src/replication/leaderless/message-notes.ts';
import type { LeaderlessMessage } from '../../../src/replication/leaderless/message.ts';
import type { KeyVersions } from '../../../src/replication/leaderless/siblings.ts';
import { diskOf } from '../../../src/replication/node-id.ts';
import { del, put } from './requests.ts';
import { version } from './solo.ts';

const id = 'm';
const incarnation = { disk: 2, boot: 1, startedAt: 0 };
const all = (...versions: readonly KeyVersions[]) => ({
  clock: [],
  siblings: versions.flatMap((one) => one.siblings),
});
const [own, later, foreign, tombstone] = [
  version('n1', 5, 'a'),
  version('n1', 6, 'b'),
  version('n3', 9, 'c'),
  version('n1', 7, null),
];
const ofNewDisk = { clock: [], siblings: [{ actor: diskOf('n1', 2), counter: 1, wall: 0, value: 'd' }] };
const write = (at: string, value: string | null) => ({ at, key: 'x', value });
const writes = [write('0@n1/5', 'a')];
const store = { class: 'store', id, for: null, key: 'x', versions: own } as const;
const forward = { class: 'forward', id, number: 1, for: incarnation, withinMs: 9 } as const;
const rows = [['x', own]] as const;

/** What a reader of the recording learns about a message of n1. */
function explain(message: LeaderlessMessage | Bundle) {
  const note = JSON.parse(JSON.stringify(leaderlessNotes.take(message, 'n1'))) as unknown[];
  return leaderlessNotes.explain(message.class, note);
}

test.for<readonly [string, LeaderlessMessage, object]>([
  ['a confirmation', { class: 'stored', id }, { text: '' }],
  ['a write', store, { text: 'x = a', writes }],
  ['a deletion', { ...store, versions: tombstone }, { text: 'delete x', writes: [write('0@n1/7', null)] }],
  ['a write without a version of its sender', { ...store, versions: foreign }, { text: '' }],
  [
    'a read repair',
    { ...store, for: 'read-repair', versions: all(own, foreign) },
    {
      text: '2 versions (read repair)',
      writes: [...writes, write('0@n3/9', 'c')],
      gist: { kind: 'read repair', what: '2 versions' },
    },
  ],
  [
    'a hint',
    { ...store, class: 'hint', home: 'n3' },
    { text: 'x = a (for n3)', writes, gist: { kind: 'hint', what: 'x = a', home: 'n3' } },
  ],
  [
    'a handoff',
    { class: 'handoff', id, for: incarnation, rows },
    { text: 'x = a', writes, gist: { kind: 'hinted handoff', what: 'x = a' } },
  ],
  [
    'keys of anti-entropy',
    { class: 'repaired', id, answer: { about: 'keys', answered: 1, rows, floors: {} } },
    { text: 'x = a', writes, gist: { kind: 'anti-entropy', what: 'x = a' } },
  ],
  [
    'hashes of anti-entropy',
    { class: 'repaired', id, answer: { about: 'root', partitions: null } },
    { text: '' },
  ],
  ['a fetch', { class: 'fetch', id, key: 'x' }, { text: 'x', serves: { key: 'x', isForward: false } }],
  [
    'a forwarded put',
    { ...forward, request: put('x', 'a') },
    { text: 'x', serves: { key: 'x', isForward: true } },
  ],
  [
    'a forwarded deletion',
    { ...forward, request: del('x') },
    { text: 'x', serves: { key: 'x', isForward: true } },
  ],
])('the note of %s', ([, message, meaning]) => {
  expect(explain(message)).toStrictEqual({ id, ...meaning });
});

test('a heartbeat belongs to no operation', () => {
  expect(explain({ class: 'heartbeat', sentAt: 0, startedAt: 0 })).toStrictEqual({ text: '' });
});

test.for([
  ['x = a', all(own, foreign)],
  ['x = b', all(own, later)],
  ['x = b', all(later, own)],
  ['x = d', all(own, ofNewDisk)],
] as const)(
  'a write with siblings is named by the last version of its sender: %s (%#)',
  ([text, versions]) => {
    expect(explain({ ...store, versions }).text).toBe(text);
  },
);

test.for([
  ['no value', all(), { values: [] }],
  ['deleted', tombstone, { values: [], isDeleted: true }],
  ['a, b, deleted, c', all(own, later, tombstone, foreign), { values: ['a', 'b', 'c'] }],
  ['5 versions', all(own, later, tombstone, foreign, ofNewDisk), null],
] as const)('the answer to a fetch shows up to four versions: %s', ([text, versions, gist]) => {
  expect(explain({ class: 'fetched', id, versions })).toStrictEqual({
    id,
    text,
    ...(gist && { gist: { kind: 'answer', ...gist } }),
  });
});

test('the note of a bundle of answers has their ids, and no values', () => {
  const bundle = { class: 'fetched', for: null, ids: ['a', 'b'], keys: [], versions: [own, own] } as const;
  expect(explain(bundle)).toEqual({
    text: 'a bundle of 2',
    bundled: bundle.ids.map((one) => ({ id: one, text: '' })),
  });
});
