import { expect, test } from 'vitest';
import { readRecording } from '../../src/cluster/recording/read-recording.ts';
import type { HitView } from '../../src/model/snapshot.ts';
import { longLimit } from '../support/limits.ts';
import { until } from '../support/until.ts';
import { allMessages, dirOf, expectRoute, followLast } from './recorded.ts';
import { cluster } from './replab.ts';

interface Healed {
  readonly healed: readonly { readonly hit: HitView }[];
}

test('a write is followed through held links, pauses and kills, and clocks that are wrong do not matter', async () => {
  const shell = await cluster('--sync', '1', '--shards', '2');
  const { ok, say } = shell;
  await ok('skew', 'n2', '--offset', '1h');
  await ok('isolate', 'n3');
  await ok('put', 'y', '1');
  const acknowledged = ['n2>n1 append delivered', 'n1>n2 ack delivered'];
  await expectRoute(shell, 'y', [...acknowledged, 'n2>n3 append held']);
  await ok('heal');
  const messages = await expectRoute(shell, 'y', [
    ...acknowledged,
    'n2>n3 append held',
    'n3>n2 ack delivered',
  ]);
  const { histories, events, gaps } = readRecording(dirOf(shell));
  const { beganMs, history } = histories[0]!;
  const [append, ack] = ['n2', 'n1'].map((node) =>
    messages.find((one) => one.from === node && one.to !== 'n3')!,
  );
  const { startMs, endMs, at } = history.operations[0]!;
  const times = [
    beganMs + startMs!,
    append!.sentMs,
    append!.arrivedMs!,
    ack!.sentMs,
    ack!.arrivedMs!,
    beganMs + endMs!,
  ];
  expect(times).toEqual(times.toSorted((a, b) => a - b));
  expect(times[0]).toBeGreaterThan(events.find(({ name }) => name === 'isolate')!.tMs);
  expect(append!.text).toBe(`shard 1: ${at!.slice(2)}: y = 1`);
  expect(gaps).toEqual([]);

  // The kernel of a paused node has the message, so it is not lost until the node dies.
  await ok('pause', 'n3');
  await ok('put', 'y', '2');
  await expectRoute(shell, 'y', [...acknowledged, 'n2>n3 append unknown']);
  await ok('kill', 'n3');
  await expectRoute(shell, 'y', [...acknowledged, 'n2>n3 append lost']);

  // This write gets no answer, so its history has no position.
  await ok('cut', 'n2:n1');
  expect((await say(['put', 'y', '3', '--at', 'n2', '--timeout', '1s'])).exit).toBe(9);
  const fatesToN1 = () =>
    followLast(readRecording(dirOf(shell)), 'y').flatMap(({ to, outcome: fate }) =>
      to === 'n1' ? [fate] : [],
    );
  await until('the held write', () => fatesToN1()[0] === 'held');
  await ok('kill', 'n2');
  expect(new Set(fatesToN1())).toEqual(new Set(['lost']));
});

test('the fates under loss, duplicates and reordering equal the counts of the fault', async () => {
  const shell = await cluster('--nodes', '2');
  const { ok, json } = shell;
  await ok(
    'link',
    'n1:n2',
    '--loss',
    '20%',
    '--duplicate',
    '20%',
    '--reorder',
    '20%',
    '--class',
    'append,heartbeat',
  );
  await ok('load', 'register', '--for', '300ms', '--settle', '0s');
  await ok(
    'expect',
    'faults[0].hit.counts.lost > 2 and faults[0].hit.counts.duplicated > 2',
    '--within',
    longLimit,
  );
  const { counts } = (await json<Healed>('heal')).healed[0]!.hit;
  const count = () => {
    const recording = readRecording(dirOf(shell));
    const sinceMs = recording.events.find(({ name }) => name === 'ready')!.tMs;
    const sent = allMessages(recording).filter(({ from, sentMs }) => from === 'n1' && sentMs > sinceMs);
    const duplicated = sent.length - new Set(sent.map(({ sentMs }) => sentMs)).size;
    return { sent, lost: sent.filter(({ outcome: fate }) => fate === 'lost').length, duplicated };
  };
  await until(
    'the last records',
    () => count().lost >= counts['lost']! && count().duplicated >= counts['duplicated']!,
    {
      show: () => JSON.stringify([counts, count().lost, count().duplicated]),
    },
  );
  const { sent, ...found } = count();
  expect(found).toEqual({ lost: counts['lost'], duplicated: counts['duplicated'] });
  expect(sent.filter(({ outcome: fate }) => fate === 'delayed').length).toBeGreaterThanOrEqual(
    counts['reordered']!,
  );
  expect(sent.filter(({ arrivedMs, sentMs }) => (arrivedMs ?? Infinity) <= sentMs)).toEqual([]);

  await ok('wait', 'caught-up');
  await ok('down', '--keep');
  const recording = readRecording(dirOf(shell));
  const arrived = allMessages(recording).filter((one) => one.class === 'append' && one.arrivedMs !== null);
  const carried = new Set(arrived.flatMap(({ operations }) => operations.map(({ operation }) => operation)));
  const writes = recording.histories[0]!.history.operations.filter(({ f }) => f === 'write');
  expect(carried).toEqual(new Set(writes.map(({ id }) => id)));
});

test('without a leader: a quorum read, a hint and its handoff belong to their operations', async () => {
  const shell = await cluster(
    '--mode',
    'leaderless',
    '--nodes',
    '3',
    '--n',
    '2',
    '--w',
    '2',
    '--r',
    '2',
    '--sloppy',
    'on',
  );
  const { ok, json } = shell;
  const { holders } = await json<{ holders: [string, string] }>('put', 'x', '1');
  const [a, b] = holders;
  const c = ['n1', 'n2', 'n3'].find((node) => !holders.includes(node))!;
  await ok('get', 'x', '--read', a);
  const read = await expectRoute(shell, 'x', [`${a}>${b} fetch delivered`, `${b}>${a} fetched delivered`]);
  expect(read.map(({ text }) => text)).toEqual(['x', '1']);

  await ok('stop', b);
  await ok('expect', `$count(nodes["${b}" in suspects]) = 2`, '--within', longLimit);
  await ok('put', 'x', '2', '--at', a, '--as', 'alice');
  const hinted = [`${a}>${c} hint delivered`, `${c}>${a} stored delivered`];
  await expectRoute(shell, 'x', hinted);
  await ok('start', b);
  await expectRoute(shell, 'x', [...hinted, `${c}>${b} handoff delivered`, `${b}>${c} stored delivered`]);
});

test('with several leaders: a write is followed within its region and to the other leader', async () => {
  const shell = await cluster('--mode', 'multi-leader', '--regions', 'eu:n1,n2/us:n3', '--latency', '2ms');
  await shell.ok('put', 'x', '1', '--at', 'n3');
  const route = ['n3>n1 changes', 'n1>n2 append', 'n2>n1 ack', 'n1>n3 have'].map((one) => `${one} delivered`);
  const [first] = await expectRoute(shell, 'x', route);
  expect(first!.text).toBe('1@n3/1: x = 1');
});
