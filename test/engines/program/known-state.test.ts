import { expect, test } from 'vitest';
import { KnownState } from '../../../src/engines/program/known-state.ts';
import { CustomObserver } from '../../../src/replication/custom/observer.ts';

function print(state: object): KnownState {
  const known = new KnownState();
  expect(known.notePrinted(`replab: ${JSON.stringify(state)}`)).toBeNull();
  return known;
}

/** Null stands for a node that does not answer. */
function observe(observer: CustomObserver, ...nodes: readonly (KnownState | null)[]) {
  const rest = {
    sent: 0,
    sentToServices: 0,
    hopMs: 0,
    mistake: null,
    pending: 0,
    suspects: [],
    stopped: null,
  };
  const seen = nodes.map((known, i) => ({
    id: `n${i}`,
    disk: 1,
    state: 'running' as const,
    isAudited: true,
    replicas: known && [{ ...known.report(), ...rest }],
  }));
  observer.note(
    seen.flatMap(({ replicas, ...one }) => (replicas === null ? [] : { ...one, replicas, atMs: [0] })),
  );
  return observer.report(seen).shards[0]!;
}

test('values that are older than an acknowledged write prove no agreement', () => {
  const [a, b] = [print({ values: {} }), print({ values: {} })];
  expect(observe(new CustomObserver(), a, b).contents).toBe('equal');
  a.noteAnswer({ type: 'write', key: 'x', value: 1 }, { type: 'write_ok' }, performance.now() + 1);
  expect(observe(new CustomObserver(), a, b)).toMatchObject({ contents: 'unknown', differenceAt: 'n0' });
  expect(a.listValues().isOutdated).toBe(true);
});

test.for([
  ['r', false],
  ['w', true],
  ['append', true],
] as const)('after a transaction with the step %s, printed values are outdated: %s', ([step, isOutdated]) => {
  const known = print({ values: {} });
  known.noteAnswer(
    {
      type: 'txn',
      txn: [
        ['r', 1, null],
        [step, 1, 2],
      ],
    },
    { type: 'txn_ok' },
    performance.now() + 1,
  );
  expect(known.listValues()).toMatchObject({ isOutdated });
});

test('a position that is older than an acknowledged write is outdated, whatever else the node prints', () => {
  const known = print({ position: 0 });
  known.noteAnswer({ type: 'write', key: 'x', value: 1 }, { type: 'write_ok' }, performance.now());
  known.notePrinted('replab: {"role": "leader", "values": {"x": 1}}');
  expect(observe(new CustomObserver(), known).replicas['n0']).toMatchObject({ isOutdated: true });
  known.notePrinted('replab: {"position": 1}');
  expect(known.report().isOutdated).toBe(false);
});

test('a follower stays behind a leader that has fallen silent', () => {
  const [observer, follower] = [new CustomObserver(), print({ position: 0 })];
  observe(observer, print({ position: 1 }), follower);
  expect(observe(observer, null, follower).replicas['n1']!.behind).toBe(1);
});

test('a text and a number with the same digits differ', () => {
  const { pairs } = print({ values: { a: 1, b: '1', c: 'red' } }).listValues();
  expect(pairs.map(([, value]) => value)).toEqual(['1', '"1"', 'red']);
});

test.for(['replab: leader', 'replab: {"term": 1}', 'replab: {"epoch": "3"}'])('%s is a mistake', (line) => {
  expect(new KnownState().notePrinted(line)).toContain(`in \`${line}\``);
});

test('of large answers, only the newest stay', () => {
  const [known, value] = [new KnownState(), 'x'.repeat(1_500_000)];
  for (const key of 'abccc') known.noteAnswer({ type: 'read', key }, { type: 'read_ok', value }, 0);
  expect(known.listValues().pairs.map(([key]) => key)).toEqual(['b', 'c']);
});
