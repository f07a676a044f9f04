import { expect, test } from 'vitest';
import { checkHistory } from '../../../../src/verify/checkers/check-report.ts';
import { readHistory } from '../../../../src/verify/history/read-history.ts';
import { createRng } from '../../../../src/lib/rng.ts';
import { judgeHistory } from '../../../../src/verify/checkers/judge.ts';
import { lostWrites } from '../../../../src/verify/checkers/losses/lost-writes.ts';
import { monotonicReads } from '../../../../src/verify/checkers/sessions/monotonic-reads.ts';
import { readYourWrites } from '../../../../src/verify/checkers/sessions/read-your-writes.ts';
import { staleness } from '../../../../src/verify/checkers/staleness/staleness.ts';
import { subjectOf } from '../../../../src/verify/checkers/subject.ts';
import type { History } from '../../../../src/verify/history/operation.ts';
import { entry } from '../../../../src/verify/checkers/walk.ts';
import { registerValue, valuesIn, type Value } from '../../../../src/verify/history/value.ts';
import { lanes } from '../lanes.ts';
import { playGame, type Game } from '../replica-game.ts';
import { describeTwins, never } from '../session-suite.ts';
import { writeHistory } from '../../history/write-history.ts';

/** `put z 1 --as ann`, `put z 2 --as bob`, `del z --as ann`, `get z --as ann`. */
const byHand = lanes`
  ann/0: |- write z=1 -|                        |- write z=nil -| |- read z → 2 -|
  bob/1:                |- write z=2 → 1|2 -|`;

/** The same while nodes are cut off, so that no answer shows both values. */
const apart = lanes`
  ann/0: |- write z=1 -|                  |- write z=nil -| |- read z → 2 -|
  bob/1:                |- write z=2 -|`;

test.for([
  ['an answer shows both values', byHand],
  ['no answer shows both values', apart],
] as const)('a deletion leaves what its session has not seen, and this may be older: %s', ([, history]) => {
  const how = {
    file: 'manual',
    kind: null,
    initial: undefined,
    budgetMs: 5000,
    exported: false,
  };
  const header = { life: 'one', nodes: ['n1', 'n2', 'n3'], initial: null, siblings: true };
  const { report } = checkHistory(
    readHistory(writeHistory(history.operations, header)),
    { ...how, claims: null },
    () => 0,
    () => {},
  );
  const verdicts = Object.fromEntries(report.claims.map(({ name, verdict }) => [name, verdict]));
  expect(report.verdict).toBe('valid');
  expect(verdicts).toMatchObject({ 'read-your-writes': 'valid', 'lost-writes': 'valid', staleness: 'valid' });
});

const ignored = lanes`
  ann/0: |- write z=1 -|                        |- write z=nil -| |- read z → 1|2 -|
  bob/1:                |- write z=2 → 1|2 -|`;
const unseen = lanes`
  ann/0: |- write z=1 -| |- write z=2 -|                  |- read z → 1 -|
  bob/1:                                 |- write z=nil -|
  eve/2: |- write y=1 -| |- write y=2 → 1|2 -|`;

describeTwins(staleness, [
  ['a read shows a value that was deleted', 'violated', ignored],
  ['a deletion by a new session has to find what was acknowledged', 'violated', unseen],
]);
describeTwins(readYourWrites, [
  ['the session reads what it has deleted', 'violated', ignored],
  ['another session may have deleted the value', 'unknown', unseen],
]);
describeTwins(lostWrites, [['the value is still there in the end', 'violated', ignored]]);
describeTwins(monotonicReads, [
  [
    'the newest of two values is deleted',
    'valid',
    lanes`
      a: |- write x=1 -|                                      |- write x=nil -|
      b:                 |- write x=2 -| |- read x → 1|2 -|                     |- read x → 1 -| |- read x → 1 -|`,
  ],
  [
    'it comes back',
    'violated',
    lanes`
      a: |- write x=1 -|                                      |- write x=nil -|
      b:                 |- write x=2 -| |- read x → 1|2 -|                     |- read x → 1 -| |- read x → 1|2 -|`,
  ],
]);

test('a deletion that found nothing wrote nothing, so it cannot be lost', () => {
  const history = lanes`
    0: |- write z=1 -|
    1:                |- write z=nil -| |- read z → 1 -|`;
  const finding = judgeHistory(lostWrites, subjectOf(history, { kind: 'multi-value-register' }), never);
  expect(finding).toMatchObject({
    verdict: 'unknown',
    reason: expect.stringContaining('no write that had to stay'),
  });
});

test('the witness is no read that a deletion explains', () => {
  const history = lanes`
    ann/0: |- write x=1 -| |- write x=2 -|                    |- read x → 1 -| |- write y=1 -| |- write y=2 -| |- read y → 1 -|
    bob/1:                                 |- write x=nil -|
    eve/2: |- write z=1 → 1|2 -|`;
  const finding = judgeHistory(readYourWrites, subjectOf(history), never);
  expect(finding).toMatchObject({ verdict: 'violated' });
  const { operations } = (finding as Extract<typeof finding, { verdict: 'violated' }>).witness;
  expect(new Set(operations.map(({ key }) => key))).toEqual(new Set(['y']));
});

const claims = [staleness, lostWrites, readYourWrites, monotonicReads] as const;
const load: Game = { r: 2, w: 2, isLoad: true, deletions: 0.3 };

/** How many of 150 histories violate each claim. */
function violationsIn(game: Game): Readonly<Record<string, number>> {
  const histories = Array.from({ length: 150 }, (_, seed): History => playGame(game, createRng(seed), 60));
  const subjects = histories.map((history) => subjectOf(history, { kind: 'multi-value-register' }));
  const isViolated = (checker: (typeof claims)[number], subject: (typeof subjects)[number]): boolean =>
    checker.check(subject, never).verdict === 'violated';
  return Object.fromEntries(
    claims.map((checker) => [checker.name, subjects.filter((one) => isViolated(checker, one)).length]),
  );
}

test.for([
  ['in a load', load],
  ['by hand', { ...load, isLoad: false }],
] as const)('deletions by the real rules violate nothing, %s', ([, game]) => {
  const none = { staleness: 0, 'lost-writes': 0, 'read-your-writes': 0 };
  expect(violationsIn(game)).toMatchObject(none);
  expect(violationsIn({ ...game, r: 3, w: 1 })).toEqual({ ...none, 'monotonic-reads': 0 });
});

test('nor do they if values repeat', () => {
  for (let seed = 0; seed < 200; seed += 1) {
    const rng = createRng(seed);
    const history = playGame({ ...load, r: 3, isLoad: seed % 4 > 0, deletions: rng.pick([0, 0.3]) }, rng, 40);
    const names = new Map<Value, Value>([[null, null]]);
    const rename = (value: Value): Value =>
      registerValue([
        ...new Set(valuesIn(value).map((one) => entry(names, one, () => rng.below(3 + (seed % 7))))),
      ]);
    const operations = history.operations.map((one) => ({
      ...one,
      input: rename(one.input),
      output: rename(one.output),
    }));
    const subject = subjectOf({ ...history, operations }, { kind: 'multi-value-register' });
    const alarms = claims.filter((checker) => checker.check(subject, never).verdict === 'violated');
    expect(
      alarms.map(({ name }) => name),
      `seed ${seed}`,
    ).toEqual([]);
  }
});

test.for([
  ['remove what their client has not seen', { ...load, bug: 'deletions' }, ['staleness', 'lost-writes']],
  ['do nothing', { ...load, bug: 'no-deletions' }, ['staleness', 'lost-writes', 'read-your-writes']],
  ['do nothing, by hand', { ...load, isLoad: false, bug: 'no-deletions' }, ['staleness', 'read-your-writes']],
] as const)('deletions that %s are found', ([, game, expected]) => {
  const found = violationsIn(game);
  for (const claim of expected)
    expect({ claim, count: found[claim] }).toEqual({ claim, count: expect.toSatisfy((n: number) => n > 3) });
});
