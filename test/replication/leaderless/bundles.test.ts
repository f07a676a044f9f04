import { expect, test } from 'vitest';
import { OperationLinker } from '../../../src/cluster/recording/link-operations.ts';
import type { RecordedHistory } from '../../../src/cluster/recording/recording.ts';
import { bundleMessages, unbundle } from '../../../src/replication/leaderless/bundles.ts';
import { leaderlessNotes } from '../../../src/replication/leaderless/message-notes.ts';
import type { LeaderlessMessage, MessageOf } from '../../../src/replication/leaderless/message.ts';
import type { KeyVersions } from '../../../src/replication/leaderless/siblings.ts';
import type { Message } from '../../../src/replication/protocol.ts';
import { Pump } from './pump.ts';
import { put } from './requests.ts';

const life = { disk: 2, boot: 1, startedAt: 0.5 };
const version = { actor: 1, counter: 7, wall: 1.5, value: 'v' };
const plain: KeyVersions = { clock: [[1, 7]], siblings: [version] };
const shapes: readonly KeyVersions[] = [
  plain,
  { ...plain, floor: [[1, 2]] },
  { ...plain, siblings: [{ ...version, value: null }] },
  { ...plain, siblings: [{ ...version, client: 'ann' }] },
  { ...plain, siblings: [{ ...version, counter: 6 }, version] },
];
const fetches = shapes.map((_, i) => ({ class: 'fetch', id: `f${i}`, key: `k${i}` }) as const);
const answers = shapes.map((versions, i) => ({ class: 'fetched', id: `f${i}`, versions }) as const);
const stores = shapes.map((versions, i): MessageOf<'store'> => ({
  class: 'store',
  id: `s${i}`,
  for: life,
  key: `k${i}`,
  versions,
}));
const confirmations = stores.map(({ id }) => ({ class: 'stored', id }) as const);
const all = [...fetches, ...answers, ...stores, ...confirmations];

/** The messages as their receivers get them. They go to n2, n3 and so on in turn. */
function send(messages: readonly LeaderlessMessage[], receivers = 1): readonly Message[] {
  const effects = messages.map(
    (message, i) => ({ type: 'send', to: `n${2 + (i % receivers)}`, lane: 'log', message }) as const,
  );
  return (JSON.parse(JSON.stringify(bundleMessages(effects))) as typeof effects).map(
    ({ message }) => message,
  );
}

const sizesOf = (sent: readonly Message[]) => sent.map((one) => unbundle(one).length);
const storeOf = (length: number) => ({
  ...stores[0]!,
  versions: { ...plain, siblings: [{ ...version, value: 'v'.repeat(length) }] },
});

test('bundles give back the same JSON, because digests compare it', () => {
  expect(sizesOf(send(all))).toEqual([5, 5, 5, 5]);
  expect(JSON.stringify(send(all).flatMap(unbundle))).toBe(JSON.stringify(all));
});

test.for<readonly [string, LeaderlessMessage]>([
  ['a write for another life', { ...stores[0]!, for: { ...life, boot: 2 } }],
  ['a read repair', { ...stores[0]!, for: 'read-repair' }],
  ['a question to a stand-in', { ...fetches[0]!, hints: true }],
  ['a large value', storeOf(5000)],
  ['a message of exactly 4096 characters', storeOf(4096 - 64 - 2)],
])('%s travels alone', ([, message]) => {
  expect(send([...all, message]).slice(4)).toEqual([message]);
});

test('a bundle has one receiver, more than four messages, and a limited size', () => {
  expect(sizesOf(send([...fetches, ...fetches.slice(1)], 2))).toEqual([5, 1, 1, 1, 1]);
  expect(sizesOf(send(Array.from({ length: 14 }, () => storeOf(2000))))).toEqual([8, 6]);
});

test.for<readonly [string, LeaderlessMessage]>([
  ['read repairs', { ...stores[0]!, for: 'read-repair' }],
  ['questions to a stand-in', { ...fetches[0]!, hints: true }],
  ['hints', { ...stores[0]!, class: 'hint', for: life, home: 'n3' }],
])('%s are not bundled with each other', ([, message]) => {
  const five = shapes.map(() => message);
  expect(send(five)).toEqual(five);
});

test('a bundle is full at 16 KiB, with 64 characters for the id and clock of each message', () => {
  expect(sizesOf(send(Array.from({ length: 14 }, () => storeOf(2048 - 64 - 2))))).toEqual([8, 6]);
});

test('a bundle has only the fields of its class, and a plain version has no field names', () => {
  const ids = fetches.map(({ id }) => id);
  const versions = [
    [plain.clock, 1, 7, 1.5, 'v'],
    shapes[1],
    [plain.clock, 1, 7, 1.5, null],
    ...shapes.slice(3),
  ];
  expect(send([...fetches, ...answers])).toEqual([
    { class: 'fetch', for: null, ids, keys: fetches.map(({ key }) => key), versions: [] },
    { class: 'fetched', for: null, ids, keys: [], versions },
  ]);
});

test.for([
  ['on', 5],
  ['off', 1],
] as const)('with bundles=%s, a node repeats five writes in messages of %i', ([bundles, size]) => {
  const pump = new Pump(2, { bundles });
  pump.copies = ({ message }) => (message.class === 'store' ? 0 : 1);
  for (const { key } of stores) pump.ask('n1', { ...put(key, 'v'), client: 'ann' });
  pump.pass(700);
  expect(Math.max(...sizesOf(pump.sent.map(({ message }) => message)))).toBe(size);
});

test('the recording links a bundle to the operations of all its messages', () => {
  const operations = stores.map(({ key }, id) => ({
    id,
    f: 'write',
    key,
    input: 'v',
    outcome: 'ok',
    at: '0@n1/7',
    startMs: 0,
    endMs: 9,
  }));
  const linker = new OperationLinker(
    [{ history: { operations }, beganMs: 0 } as unknown as RecordedHistory],
    [],
  );
  const route = { from: 'n1', to: 'n2', lane: null, shard: 0, end: null };
  const times = { sentUs: 1, arrivedUs: 2, againUs: null, brokenUs: null };
  const linked = [...send(all), confirmations[3]!].map((message) => {
    const note = leaderlessNotes.take(message, 'n1');
    const refs = linker.link(
      { ...route, ...times, class: message.class, note },
      leaderlessNotes.explain(message.class, note),
    );
    return refs.map(({ operation }) => operation).join('');
  });
  expect(linked).toEqual(['01234', '01234', '01234', '01234', '3']);
});
