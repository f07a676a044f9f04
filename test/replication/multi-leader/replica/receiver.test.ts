import { expect, test } from 'vitest';
import type { StreamSequence } from '../../../../src/replication/multi-leader/message.ts';
import { changeOf, clockOf, versionOf } from '../changes.ts';
import { ScriptedReplica } from './scripted.ts';

const first = changeOf(versionOf('n2/1', 'a'));
const cause = changeOf(versionOf('n3/1', 'cause'));
const effect = changeOf(versionOf('n2/1', 'effect'), 'n3/1');

function hearBoth(options = {}): ScriptedReplica {
  const n1 = new ScriptedReplica(options);
  n1.hear('n2');
  n1.hear('n3');
  return n1;
}

test.for<readonly [string, Partial<StreamSequence>, held: number, asksAgain: boolean]>([
  ['the next message is admitted', {}, 1, false],
  ['a repeated message is ignored', { seq: 0 }, 0, false],
  ['a gap makes the receiver ask again', { seq: 2 }, 0, true],
  ['so does a second start', { start: 2 }, 0, true],
  ['a message of an old stream is ignored', { stream: 'old', seq: 5 }, 0, false],
])('M2: %s', ([, place, held, asksAgain]) => {
  const n1 = hearBoth();
  const { stream } = n1.wishTo('n2');
  n1.stream('n2');
  n1.receive('n2', { class: 'changes', place: { stream, start: 1, seq: 1, ...place }, changes: [effect] });
  expect([n1.status.held, n1.wishTo('n2').stream !== stream]).toEqual([held, asksAgain]);
});

test('M2: a probe reveals the loss of the last message, and takes no number itself', () => {
  const n1 = hearBoth();
  const { stream } = n1.wishTo('n2');
  const asksAgainAt = (seq: number): boolean => {
    n1.receive('n2', { class: 'probe', place: { stream, start: 1, seq } });
    return n1.wishTo('n2').stream !== stream;
  };
  expect([0, 0, 1].map(asksAgainAt)).toEqual([false, false, true]);
});

test('M2: a leader answers changes of a stream with one `have`, and a known `have` with none', () => {
  const n1 = hearBoth();
  n1.takeSent('have');
  n1.hear('n2');
  n1.deliver(cause);
  expect(n1.takeSent('have')).toEqual([]);
  n1.stream('n2', first);
  expect(n1.takeSent('have')).toMatchObject([{ to: 'n2', have: clockOf('n2/1 n3/1') }]);
});

test('M2: a change after a gap in its origin is not applied, even with causal=off', () => {
  const n1 = new ScriptedReplica({ causal: 'off' });
  n1.deliver(changeOf(versionOf('n2/2', 'v'), 'n2/1'));
  expect(n1.status).toMatchObject({ keys: 0, held: 0 });
});

test('M3: a change is applied once', () => {
  const n1 = hearBoth();
  n1.stream('n2', first, first);
  expect(n1.status).toMatchObject({ held: 0, traffic: { applied: 1, duplicates: 1, hops: 1 } });
});

test.for([
  ['on', 2, []],
  ['off', 0, ['later']],
] as const)('M4: with causal=%s, %i changes wait for their cause', ([causal, held, values]) => {
  const n1 = hearBoth({ causal });
  n1.stream('n2', effect, changeOf(versionOf('n2/2', 'later'), 'n2/1 n3/1'));
  expect([n1.status.held, n1.read()]).toEqual([held, values]);
  n1.stream('n3', cause);
  expect([n1.status.held, n1.read(), n1.status.totals.conflicts]).toEqual([0, ['later'], 0]);
});

test('M4: when a leader restarts, held changes are dropped and all leaders are asked again', () => {
  const n1 = hearBoth();
  const asksAgainAfter = (work: () => void): boolean => {
    const { stream } = n1.wishTo('n2');
    work();
    n1.tickAt(0);
    return n1.wishTo('n2').stream !== stream;
  };
  expect(asksAgainAfter(() => n1.hear('n3', '', { life: 'second' }, 2))).toBe(false);
  n1.stream('n2', effect);
  expect(asksAgainAfter(() => n1.hear('n3', '', { life: 'third' }, 3))).toBe(true);
  expect(n1.status.held).toBe(0);
});

test('M4: the first contact with a leader drops no held change', () => {
  const n1 = new ScriptedReplica();
  n1.hear('n2');
  n1.stream('n2', effect);
  n1.hear('n3');
  expect(n1.status.held).toBe(1);
});

test('a full disk holds changes and states back until it has room', () => {
  const n1 = hearBoth();
  n1.fillDisk();
  n1.stream('n2', first);
  n1.streamState('n3', 'n3/1', { y: cause.version });
  expect(n1.status).toMatchObject({ held: 1, keys: 0 });
  n1.fillDisk(false);
  n1.tickAt(100);
  expect(n1.read('y')).toEqual(['cause']);
});

test('M12: the parts of a state count in order and once, and the last one starts the merge', () => {
  const n1 = hearBoth();
  const send = (id: string, part: number) => {
    n1.streamState(
      'n2',
      'n2/3',
      { [`${id}${part}`]: versionOf(`n2/${part + 1}`, 'v') },
      { id, part, parts: 3 },
    );
    n1.tickAt(0);
    const { state } = n1.wishTo('n2');
    return state && `${state.parts} of ${state.id}`;
  };
  expect([send('a', 1), send('a', 0), send('b', 0), send('a', 1), send('b', 2)]).toEqual([
    null,
    '1 of a',
    '1 of b',
    '1 of b',
    '1 of b',
  ]);
  expect([send('b', 1), send('b', 0), n1.status.keys]).toEqual(['2 of b', '2 of b', 0]);
  expect([send('b', 2), n1.status.keys]).toEqual([null, 3]);
  expect(n1.takeEvents('state-merged')).toEqual([{ from: 'n2', keys: 3, changed: 3 }]);
});

test('M12: a state is not merged if it comes outside the stream, or has nothing new', () => {
  const n1 = hearBoth();
  n1.streamState('n3', 'n3/1', { x: cause.version }, { place: { stream: 'old', start: 1, seq: 0 } });
  n1.stream('n2', first);
  n1.streamState('n2', 'n2/1', { x: first.version });
  expect(n1.status.traffic.merges).toBe(0);
});
