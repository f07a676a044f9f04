import { expect, test } from 'vitest';
import { formatDot } from '../../../../src/replication/causality/version-vector.ts';
import { changeBytes } from '../../../../src/replication/multi-leader/data/change.ts';
import { changeOf, clockOf, originOf, versionOf } from '../changes.ts';
import { ScriptedReplica } from './scripted.ts';

const batchBytes = 128 * 1024;

/** The dots of each batch that n1 has sent. */
function takeBatches(n1: ScriptedReplica): readonly string[] {
  return n1
    .takeSent('changes')
    .map(({ changes }) => changes.map(({ version }) => formatDot(version)).join(' '));
}

/** The log of n1 no longer has its first write. */
function trimFirstWrite(): ScriptedReplica {
  const n1 = new ScriptedReplica({ 'log-keep': '1KB' });
  n1.put('a');
  n1.put('b', 'v'.repeat(2000));
  n1.tickAt(200);
  return n1;
}

test('M2: a stream begins after what the receiver has, and only if it asks this incarnation', () => {
  const n1 = new ScriptedReplica();
  for (const key of 'abcde') n1.put(key);
  n1.subscribe('n2', 'n1/2', { life: 'earlier' });
  expect(takeBatches(n1)).toEqual([]);
  n1.subscribe('n2', 'n1/2');
  n1.subscribe('n2', 'n1/3');
  n1.put('f');
  expect(takeBatches(n1)).toEqual(['1@n1/3 1@n1/4 1@n1/5', '1@n1/6']);
  n1.subscribe('n2', 'n1/4', { stream: 'second' });
  expect(n1.takeSent('changes')).toMatchObject([
    { place: { stream: 'second', seq: 0 }, changes: [{ key: 'e' }, { key: 'f' }] },
  ]);
});

test.for([
  ['all-to-all', [], ['n3'], ['1@n1/1']],
  ['all-to-all', ['n3'], ['n3'], ['1@n3/1 1@n1/1']],
  ['circular', [], ['n3'], ['1@n3/1 1@n1/1']],
  ['circular', [], ['n3', 'n2'], ['1@n1/1']],
  ['star:n3', ['n3'], ['n3'], []],
] as const)(
  'M2, M3: in %s, with a detour for %j and a change that came through %j',
  ([topology, origins, path, batches]) => {
    const n1 = new ScriptedReplica({ topology });
    n1.deliver(changeOf(versionOf('n3/1', 'v'), '', { path: path.map(originOf) }));
    n1.put('y');
    n1.subscribe('n2', '', { origins: origins.map(originOf) });
    expect(takeBatches(n1)).toEqual(batches);
  },
);

test('M2: a batch ends at 128 KB, and at most 1 MB is in flight', () => {
  const n1 = new ScriptedReplica();
  const value = 'v'.repeat(batchBytes - changeBytes(changeOf(versionOf('n1/2', ''), 'n1/1')));
  n1.put('0');
  n1.subscribe('n2', 'n1/1');
  for (const key of '12345678') n1.put(key, value);
  n1.put('9');
  expect(takeBatches(n1)).toHaveLength(8);
  n1.subscribe('n2', 'n1/2');
  expect(takeBatches(n1)).toEqual(['1@n1/10']);
  n1.subscribe('n3', 'n1/8');
  expect(takeBatches(n1)).toEqual(['1@n1/9', '1@n1/10']);
});

test('M2: a sender probes while changes are in flight to a leader that it hears', () => {
  const n1 = new ScriptedReplica();
  const probesAt = (ms: number) => {
    n1.tickAt(ms);
    return n1.takeSent('probe').map(({ to, place }) => [to, place.seq]);
  };
  n1.hear('n3');
  n1.subscribe('n2');
  expect(probesAt(100)).toEqual([]);
  n1.put('a');
  expect(probesAt(200)).toEqual([['n2', 1]]);
  n1.subscribe('n2', 'n1/1');
  expect(probesAt(300)).toEqual([]);
  n1.put('b');
  expect(probesAt(2000)).toEqual([]);
});

test.for([
  ['goes on', 'n1/1', 1, ['n3']],
  ['starts again if changes are in flight', '', 0, ['n3', 'x']],
] as const)(
  'M2: after a change of the topology, a stream brings skipped changes, and %s',
  ([, have, seq, keys]) => {
    const n1 = new ScriptedReplica();
    n1.subscribe('n2');
    n1.deliver(changeOf(versionOf('n3/1', 'v'), '', { key: 'n3' }));
    n1.put('x');
    n1.subscribe('n2', have);
    n1.takeSent('changes');
    n1.set({ topology: 'circular' });
    expect(n1.takeSent('changes')).toMatchObject([{ place: { seq }, changes: keys.map((key) => ({ key })) }]);
  },
);

test('M12: a leader that lacks trimmed changes gets the state, and then the log again', () => {
  const n1 = trimFirstWrite();
  expect(n1.status.trimmed).toEqual(clockOf('n1/1'));
  n1.subscribe('n3', 'n1/1');
  expect([takeBatches(n1), n1.takeSent('state')]).toEqual([['1@n1/2'], []]);
  n1.subscribe('n3', 'n1/2');

  n1.subscribe('n2');
  n1.subscribe('n2');
  n1.tickAt(300);
  expect(n1.takeSent('state')).toMatchObject([{ to: 'n2', part: 0, parts: 1, have: clockOf('n1/2') }]);
  expect(n1.takeEvents('state-sent')).toEqual([{ to: 'n2', lacks: 2 }]);
  expect(n1.takeSent('probe')).toMatchObject([{ to: 'n2' }]);

  n1.subscribe('n2', 'n1/2');
  n1.put('c');
  expect(takeBatches(n1)).toEqual(['1@n1/3', '1@n1/3']);
});

test.for([
  ['gets the state of the sender', 'circular', 0, ['n2']],
  ['gets none while it is suspected', 'circular', 2000, []],
  ['gets none if it has an edge from their origin', 'all-to-all', 0, []],
] as const)(
  'M12: a leader that lacks changes which the sender has merged %s',
  ([, topology, silentMs, receivers]) => {
    const n1 = new ScriptedReplica({ topology });
    n1.subscribe('n2');
    n1.tickAt(silentMs);
    n1.hear('n3');
    n1.streamState('n3', 'n3/1', { x: versionOf('n3/1', 'v') });
    expect(n1.takeSent('state').map(({ to }) => to)).toEqual(receivers);
  },
);

test('M12: a state travels in parts of 128 KB, and a new stream goes on after those that have arrived', () => {
  const n1 = trimFirstWrite();
  n1.put('a', 'v'.repeat(batchBytes));
  const takeParts = () => n1.takeSent('state').map(({ part, rows }) => [part, ...rows.map(([key]) => key)]);
  n1.subscribe('n2');
  const [{ id, parts }] = n1.takeSent('state') as unknown as [{ id: string; parts: number }];
  expect(parts).toBe(2);
  n1.subscribe('n2', '', { stream: 'second', state: { id, parts: 1 } });
  expect(takeParts()).toEqual([[1, 'b']]);
  n1.subscribe('n2', '', { stream: 'third', state: { id: 'another', parts: 1 } });
  expect(takeParts()).toEqual([
    [0, 'a'],
    [1, 'b'],
  ]);
});
