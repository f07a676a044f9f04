import { expect, test } from 'vitest';
import { convergence } from '../../../../src/verify/checkers/staleness/convergence.ts';
import { judgeHistory } from '../../../../src/verify/checkers/judge.ts';
import { linearizable } from '../../../../src/verify/checkers/linearizability/linearizable.ts';
import { lostWrites } from '../../../../src/verify/checkers/losses/lost-writes.ts';
import { monotonicReads } from '../../../../src/verify/checkers/sessions/monotonic-reads.ts';
import { readYourWrites } from '../../../../src/verify/checkers/sessions/read-your-writes.ts';
import { staleness } from '../../../../src/verify/checkers/staleness/staleness.ts';
import { subjectOf } from '../../../../src/verify/checkers/subject.ts';
import { createRng } from '../../../../src/lib/rng.ts';
import { lanes } from '../lanes.ts';
import { inLoad, playGame, type Game } from '../replica-game.ts';
import { describeTwins, never, type Twin } from '../session-suite.ts';

const loads = (twins: readonly Twin[]): readonly Twin[] =>
  twins.map(([what, verdict, history]) => [what, verdict, inLoad(history)]);

const stalenessTwins: readonly Twin[] = [
  [
    'two clients wrote without knowledge of each other: both values stay',
    'valid',
    lanes`
    a: |- read x → nil -| |- write x=1 -|
    b: |- read x → nil -|                 |- write x=2 → 1|2 -| |- read x → 1|2 -|`,
  ],
  [
    'one of them is missing, although no client replaced it',
    'violated',
    lanes`
    a: |- read x → nil -| |- write x=1 -|
    b: |- read x → nil -|                 |- write x=2 → 1|2 -| |- read x → 2 -|`,
  ],
  [
    'a client that has read both replaces both',
    'valid',
    lanes`
    a: |- read x → nil -| |- write x=1 -|
    b: |- read x → nil -| |- write x=2 -|
    c: |- read x → nil -|                 |- read x → 1|2 -| |- write x=3 -| |- read x → 3 -|`,
  ],
  [
    'a client that has read one of them replaces this one',
    'violated',
    lanes`
    a: |- read x → nil -| |- write x=1 -|                                       |- read x → 1|2 -|
    b: |- read x → nil -| |- write x=2 -|
    c: |- read x → 1 -|                   |- read x → 1 -| |- write x=3 -| |- read x → 3 -|`,
  ],
];
describeTwins(staleness, loads(stalenessTwins));

const lostTwins: readonly Twin[] = [
  [
    'in the end both are there',
    'valid',
    lanes`
    a: |- read x → nil -| |- write x=1 -| |- read x → 1|2 @n1 final -|
    b: |- read x → nil -| |- write x=2 -|`,
  ],
  [
    'in the end one is gone, and no client had read it',
    'violated',
    lanes`
    a: |- read x → nil -| |- write x=1 -|
    b: |- read x → nil -| |- write x=2 -| |- read x → 1|2 -|
    c: |- read x → nil -| |- write x=3 -|                    |- read x → 1|2 @n1 final -|`,
  ],
  [
    'a write without an outcome may have replaced a value that its session had seen',
    'valid',
    lanes`
    a: |- write x=1 -|
    b:                 |- write x=3 → 1|3 -| |- write x=2 -?
    c:                                                       |- read x → 2 @n1 final -|`,
  ],
  [
    'it cannot have replaced a value that its session read only later',
    'violated',
    lanes`
    a: |- write x=1 -|
    b:                 |- write x=2 -? |- read x → 1|2 -|
    c:                                                    |- read x → 2 @n1 final -|`,
  ],
];
describeTwins(lostWrites, loads(lostTwins));

test('outside of loads a session may know more than the history shows, so it may replace any value', () => {
  const [, , missing] = stalenessTwins[1]!;
  const finding = lostWrites.check(subjectOf(missing), never);
  expect(finding).toMatchObject({ verdict: 'valid', seen: 1, figures: { acknowledged: 2 } });
});

describeTwins(readYourWrites, [
  [
    'the own value, and one beside it',
    'valid',
    lanes`
    a: |- write x=1 -| |- read x → 1|2 -|
    b: |- write x=2 -|`,
  ],
  [
    'only older values',
    'violated',
    lanes`
    a:                 |- write x=3 -| |- read x → 1|2 -|
    b: |- write x=1 -|
    c: |- write x=2 -|`,
  ],
]);

describeTwins(monotonicReads, [
  [
    'a value goes when it is replaced, and another one stays',
    'valid',
    lanes`
    a: |- write x=1 -|
    b: |- write x=2 -|                    |- write x=3 -|
    c:                 |- read x → 1|2 -|                 |- read x → 1|3 -| |- read x → 1|3 -|`,
  ],
  [
    'it comes back',
    'violated',
    lanes`
    a: |- write x=1 -----------------------------------------------------------------------------------------|
    b: |- write x=2 -----------------------------------------------------------------------------------------|
    c:                 |- read x → 1|2 -| |- read x → 1 -| |- read x → 1|2 -|`,
  ],
  [
    'a step back to older values is one violation, not two',
    'violated',
    lanes`
    a: |- write x=1 -| |- write x=3 -|
    b: |- write x=2 -|
    c:                                 |- read x → 2|3 -| |- read x → 1|2 -| |- read x → 2|3 -|`,
  ],
]);

test('a step back is counted once', () => {
  const history = lanes`
    a: |- write x=1 -| |- write x=3 -|
    b: |- write x=2 -|
    c:                                 |- read x → 2|3 -| |- read x → 1|2 -| |- read x → 2|3 -|`;
  expect(monotonicReads.check(subjectOf(history), never).figures).toEqual({ rereads: 2, backwards: 1 });
});

describeTwins(convergence, [
  [
    'nodes have the same siblings',
    'valid',
    lanes`
    a: |- write x=1 -| |- read x → 1|2 @n1 final -|
    b: |- write x=2 -| |- read x → 2|1 @n2 final -|`,
  ],
  [
    'one node lacks one of them',
    'violated',
    lanes`
    a: |- write x=1 -| |- read x → 1|2 @n1 final -|
    b: |- write x=2 -| |- read x → 2 @n2 final -|`,
  ],
]);

test('claims about registers with one value do not apply, and are never valid', () => {
  const history = lanes`
    a: |- write x=1 -| |- read x → 1|2 -|
    b: |- write x=2 -|`;
  expect(judgeHistory(linearizable, subjectOf(history, { kind: 'register' }), never)).toMatchObject({
    verdict: 'unknown',
    reason: expect.stringContaining('multi-value-register'),
  });
});

test('an operation that was refused says nothing about the type of a key', () => {
  const { operations, ...history } = lanes`
    a: |- write x=1 -| |- cas x 1=>2 -x |- add x 1 -x |- write x=nil, write y=nil -x |- read x → 1 -|`;
  const subject = subjectOf({ ...history, operations, header: { siblings: true } });
  expect(subject).toMatchObject({ kind: 'multi-value-register', transactional: false });
  expect(judgeHistory(staleness, subject, never)).toMatchObject({ verdict: 'valid', seen: 1 });
  const happened = operations.map((one) => ({ ...one, outcome: 'ok' as const }));
  expect(() => subjectOf({ ...history, operations: happened })).toThrow('a cas-register has no add');
});

const claims = [staleness, lostWrites, readYourWrites, monotonicReads] as const;

/** How many of 100 histories violate each claim. */
function violationsIn(game: Game): Readonly<Record<string, number>> {
  const found = Object.fromEntries(claims.map(({ name }) => [name, 0]));
  for (let seed = 0; seed < 100; seed += 1) {
    const subject = subjectOf(playGame(game, createRng(seed)), { kind: 'multi-value-register' });
    for (const checker of claims) {
      const { verdict } = checker.check(subject, never);
      if (verdict === 'violated') found[checker.name]! += 1;
    }
  }
  return found;
}

const none = { staleness: 0, 'lost-writes': 0, 'read-your-writes': 0 };
const load: Game = { r: 2, w: 2, isLoad: true, deletions: 0 };

test.for([
  ['in a load', load],
  ['by hand', { ...load, isLoad: false }],
] as const)('real versions on overlapping quorums violate nothing, %s', ([, game]) => {
  expect(violationsIn(game)).toMatchObject(none);
  expect(violationsIn({ ...game, r: 3, w: 1 })).toEqual({ ...none, 'monotonic-reads': 0 });
});

test.for([
  ['small quorums', { ...load, r: 1, w: 1 }, ['staleness', 'read-your-writes', 'monotonic-reads']],
  [
    'writes that replace what their client has not seen',
    { ...load, bug: 'puts' },
    ['staleness', 'lost-writes'],
  ],
] as const)('%s are found', ([, game, expected]) => {
  const found = violationsIn(game);
  for (const claim of expected)
    expect({ claim, count: found[claim] }).toEqual({ claim, count: expect.toSatisfy((n: number) => n > 20) });
});
