import { expect, test } from 'vitest';
import { ValueChanges } from '../../../../../src/app/testing/sweep/traces/value-changes.ts';
import { commitOf, traceOf } from './script.ts';

const insert = (values: string) => traceOf(values.replaceAll(/\S+/g, 'add t $&;').slice(0, -1));

test.for([
  ['the usual values', 'a b', 'a b', 'a b', []],
  ['another value', 'a b', 'a b', 'a x', [1]],
  ['each new change of a word', 'a b a', 'a b a', 'x x x', [0, 1]],
  ['one shift of all numbers', '1 2 3', '1 2 3', '2 3 4', [0]],
  ['a second shift', '1 2 3', '1 2 3', '2 3 5', [0, 2]],
  ['a value that is random in another use', 'a b', 'a c', 'x b', []],
  ['values that the clean runs write in any order', 'a b', 'b a', 'x y', []],
  ['a use that a clean run lacks', 'a b', 'a', 'a x y', []],
  ['a use that the other clean run lacks', 'a', 'a b', 'a x', []],
  ['a run that has lost step', 'a b c d e', 'a b c d e', 'b c d e x', [0, 1, 2, 4]],
] as const)('with %s, the clean runs `%s` and `%s`, and the run `%s`, the uses %j need a snapshot', (row) => {
  const [, first, second, run, picked] = row;
  const changes = new ValueChanges([insert(first), insert(second)]);
  expect(insert(run).commits.flatMap((commit, at) => (changes.take(commit, true) ? at : []))).toEqual(picked);
});

test.for([
  ['drop t #', true, true],
  ['drop t #', false, false],
  ['delete from t returning #', true, false],
] as const)(
  'another value in `%s`, after the trap (%s), needs a snapshot: %s',
  ([line, isAfterTrap, expected]) => {
    const clean = traceOf(line.replace('#', '1'));
    const twin = new ValueChanges([clean, clean]).take(commitOf(line.replace('#', '2')), isAfterTrap);
    expect(twin?.commit).toBe(expected ? clean.commits[0] : undefined);
  },
);
