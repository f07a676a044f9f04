import { expect, test } from 'vitest';
import { countAtErasure } from '../../../../../src/app/testing/sweep/traces/erasure-counts.ts';
import { listErasures } from '../../../../../src/app/testing/sweep/traces/erasures.ts';
import { recordsJobRetry, weighInvalidation } from '../../../../../src/app/testing/sweep/traces/own-work.ts';
import { listPositions } from '../../../../../src/app/testing/sweep/traces/traced-run.ts';
import { siteOf, succeeded, traceOf } from './script.ts';

test.for([
  ['SET c 1 EX 9; DEL c', 'likely'],
  ['SET c 1 EX 9; FLUSHDB', 'no'],
  ['SET c 1; DEL c', 'no'],
  ['put t a; put u a; drop t a', 'likely'],
  ['add t a; put u a; drop t a', 'no'],
  ['put t a; put t b; drop t a', 'no'],
  ['put t a; put u a & put t b; drop t a; put w a', 'no'],
  ['put t a; drop t a; put u a', 'no'],
  ['put t a; put u a; drop t a; wipe u', 'no'],
  ['put t a; put u a; drop t a; put w a; wipe u', 'likely'],
  ['put t a; put u a; drop t a; wipe u; put w a', 'no'],
] as const)('in `%s`, the program invalidates its first write, as in a cache: %s', ([script, expected]) => {
  const write = listPositions(traceOf(script), 'commit')[0]!;
  expect(weighInvalidation(write, listErasures(write)[0]!)).toBe(expected);
});

/** The run with the trap repeats the first write of `script`, and sends `more` at its end. */
function weighRepeat(script: string, more: string, hasOtherStore = false) {
  const site = siteOf(script, `${script.split('; ')[0]}!; ${script}; ${more}`);
  return countAtErasure(site, { ...succeeded, hasOtherStore })!.ownWork;
}

test.for([
  ['a fixture', 'add t a; wipe t', '', 'no'],
  ['a fixture after other writes', 'add t a; put u a; put t b; wipe t', '', 'no'],
  ['a fixture that leaves a table', 'add t a; put u a; wipe t', '', 'no'],
  ['a fixture that reads more', 'add t a; wipe t', 'get u', 'no'],
  ['a fixture on Redis', 'RPUSH q a; LSET q 0 b; FLUSHDB', '', 'no'],
  ['a worker that runs the duplicate too', 'add t a; put u a; del t', 'put u a', 'likely'],
  ['a copy that stays', 'add t a; copy u a; wipe t', '', 'likely'],
  ['a copy that is removed too', 'add t a; copy u a; wipe t; wipe u', '', 'possible'],
  ['a function whose result stays', 'add t a; call u; wipe t', '', 'likely'],
  ['a function whose result is removed too', 'add t a; call u; wipe t; wipe u', '', 'no'],
  ['a procedure before the real erasure', 'add t a; do work -> t; wipe t', '', 'possible'],
  ['a procedure alone', 'add t a; do work -> t', '', 'no'],
  ['a procedure before the erasure of another table', 'add t a; do work -> t; wipe u', '', 'no'],
  ['a procedure before the next test', 'add t a; do work -> t; put t b', '', 'no'],
  ['two erasures in a row', 'add t a; clear t; wipe t', '', 'no'],
  ['a read, a result and a delete', 'add t a; get t; add u a; del t; wipe u', '', 'possible'],
  ['the same with a further delete', 'add t a; get t; add u a; del t; wipe u', 'del t', 'likely'],
  ['a read and a result that stays', 'add t a; get t; put u a; wipe t', '', 'possible'],
  ['a read and a result that is removed too', 'add t a; get t; put u a; wipe t; wipe u', '', 'no'],
  ['a read of another table', 'add t a; get u; put u a; del t', '', 'no'],
  ['a read after the result', 'add t a; put u a; get t; del t', '', 'no'],
  ['a claim that returns the job', 'add t a; update t set v = 1 returning v; put u a; del t', '', 'possible'],
  ['such a claim without a result', 'add t a; update t set v = 1 returning v; del t', '', 'no'],
  ['an update that returns nothing', 'add t a; set t 1; put u a; del t', '', 'no'],
  ['a read, a delete and a result that stays', 'add t a; get t; del t; put u a', '', 'possible'],
  ['the same without the read', 'add t a; del t; put u a', '', 'no'],
  ['the same with a TRUNCATE', 'add t a; get t; wipe t; put u a', '', 'no'],
  ['the same with a result that is removed', 'add t a; get t; del t; put u a; wipe u', '', 'no'],
  ['a read and two deletes', 'add t a; get t; del t; del u', '', 'no'],
  ['a read, a delete and the next test', 'add t a; get t; del t; put t b', '', 'no'],
  ['a read, a delete and the next job', 'RPUSH q:1 a; GET q:1; DEL q:1; RPUSH q:2 a', '', 'no'],
  ['a read and a further delete', 'add t a; get t; del t', 'del t', 'no'],
] as const)('whether the program consumes its duplicate, with %s', ([, script, more, expected]) => {
  expect(weighRepeat(script, more)).toBe(expected);
});

test.for([
  ['add t a; get t; del t', 'del t', 'possible'],
  ['add t a; get t; del t', '', 'no'],
  ['add t a; get t; clear t', 'clear t', 'no'],
  ['add t a; list t; del t', 'del t', 'no'],
] as const)('beside another store, `%s` and then `%s` is a worker: %s', ([script, more, expected]) => {
  expect(weighRepeat(script, more, true)).toBe(expected);
});

test.for([
  ['update jobs set attempts = attempts + 1', true],
  ['update jobs set attempts = 1, state = 2', true],
  ['update jobs set attempts = 1, queue = coalesce(1, queue)', true],
  ['HINCRBY job:1 attempts 1', true],
  ['update jobs set state = 2', false],
  ['update jobs set attempts = 1, total = 2', false],
  ['update jobs set attempts = 1 -> jobs audit', false],
  ['update jobs set attempts = 1 & add jobs a', false],
  ['update mails set attempts = 1', false],
  ['update mails set last_error = 1; update mails set attempts = 1', true],
  ['update users set last_error = 1; update mails set attempts = 1', false],
] as const)('the last commit of `%s` only records an attempt of a job: %s', ([script, expected]) => {
  const last = listPositions(traceOf(script), 'commit').at(-1)!;
  expect(recordsJobRetry(last)).toBe(expected);
  expect(recordsJobRetry({ ...last, commit: { ...last.commit, writes: [] } })).toBe(false);
});
