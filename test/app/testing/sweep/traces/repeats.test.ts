import { expect, test } from 'vitest';
import { hasRecomputed, onlyOverwrites } from '../../../../../src/app/testing/sweep/traces/repeats.ts';
import { siteOf } from './script.ts';

test.for([
  ['set t 1!; get t; set t 2', true],
  ['set t 1!; get t; set t 1', false],
  ['set t 1!; get u; set t 2', false],
  ['set t 1!; set t 2; get t', false],
  ['set t 1!; add u a; get t; set t 2', true],
  ['set t 1!; mark t 1; set t 2', false],
  ['set t 1!; select next_price(); set t 2', true],
  ['set t 1!; select now(); set t 2', false],
  ['SET a 1!; EVAL s 1 a; SET a 2', true],
  ['SET a 1!; EVAL s 1 b; SET a 2', false],
] as const)('`%s` computes its retry from its own first attempt: %s', ([trapped, expected]) => {
  expect(hasRecomputed(siteOf(trapped.split('!')[0]!, trapped))).toBe(expected);
});

test.for([
  ['set t 1', 'set t 1!; set t 2', true],
  ['set t 1; add u a', 'set t 1!; set t 2', true],
  ['set t 1', 'set t 1!; get t; set t 2', false],
  ['add t a', 'add t a!; add t a', false],
  ['flip t', 'flip t!; flip t', false],
  ['set t 1 -> t audit', 'set t 1 -> t audit!; set t 1 -> t audit', false],
] as const)('instead of `%s`, the repeats of `%s` only overwrite: %s', ([clean, trapped, expected]) => {
  expect(onlyOverwrites(siteOf(clean, trapped))).toBe(expected);
});
