import { expect, test } from 'vitest';
import { listErasedPhases, listUnpairedDeletes } from '../../../../../src/app/testing/sweep/traces/phases.ts';
import { afterTrap, siteOf, spell } from './script.ts';

const describePhases = (site: ReturnType<typeof siteOf>): string =>
  listErasedPhases(site, ({ tables }) => !tables.includes('ignored'))
    .map(
      ({ written, differs }) => `${written.trapped.commit.tables.join(' ')} ${differs ? 'differs' : 'seen'}`,
    )
    .join();

test.for<[clean: string, trapped: string, expected: string, second?: string]>([
  ['add t a; wipe t', 'add t a; wipe t', ''],
  ['add t a; wipe t', 'add t a; @wipe t', 't seen'],
  ['add t a; call t', 'add t a; @call t', 't seen'],
  ['add t a; drop table t', 'add t a; @drop table t', 't seen'],
  ['wipe t; add t b; wipe t', 'wipe t; add t b; @wipe t', 't seen'],
  ['add t a; add u a; wipe t', 'add t a; add u a; @wipe t', 't seen'],
  ['add t a; set t b', 'add t a; @set t b', ''],
  ['add t a; wipe u', 'add t a; @wipe u', ''],
  ['add ignored a; wipe ignored', 'add ignored a; @wipe ignored', ''],
  ['add t a; wipe t', 'add t a; @wipe t; wipe t', ''],
  ['add t a; wipe t', 'put t a; wipe t', 't differs'],
  ['add t a; wipe t', 'put t a; wipe t', '', 'set t a; wipe t'],
  ['add t a; drop t a', 'put t a; drop t a', ''],
  ['add t a; call t', 'put t a; call t', ''],
  ['wipe w', 'once w a; wipe w', ''],
  [
    'add t a; create table u (v int) & select set_up()',
    'add t a; @create table u (v int) & select set_up()',
    '',
  ],
])('instead of `%s`, `%s` after the trap has the phases "%s"', ([clean, trapped, expected, second]) => {
  expect(describePhases(afterTrap(clean, trapped, second))).toBe(expected);
});

test('a phase that ends before the trap does not count', () => {
  expect(describePhases(siteOf('add t a; wipe t; once w a', 'put t a; @wipe t; once w a!'))).toBe('');
});

test('a phase has no writes to another database', () => {
  const site = afterTrap('SET a 1; FLUSHDB', 'SET a 1; SET b 1; FLUSHDB');
  expect(listErasedPhases(site, () => true)).toHaveLength(1);
  Object.assign(site.trapped.run.commits.at(-2)!, { database: '1' });
  expect(listErasedPhases(site, () => true)).toEqual([]);
});

// A line with `sent` is a DELETE that finds no row.
test.for<[clean: string, trapped: string, expected: string[], second?: string]>([
  ['clear t; sent clear t', 'clear t; sent clear t', []],
  ['clear t; sent clear t', 'sent clear t; clear t', ['clear t']],
  ['clear t; sent clear t', 'sent clear t; clear t', [], 'clear t; clear t'],
  ['del t; sent del t', 'sent del t; del t', []],
  ['del t; sent del t', 'del t; del t', ['del t']],
  ['del t', 'del t; del t', []],
  ['clear t -> w1.t; clear t -> w2.t; sent clear t', 'clear t -> w1.t; sent clear t; clear t -> w2.t', []],
  ['done del t', 'done del t; done del t', []],
  ['set t 1', 'sent set t 1', []],
  ['DEL a', 'sent DEL a', []],
])('instead of `%s`, `%s` has found other rows with %j', ([clean, trapped, expected, second]) => {
  const unpaired = listUnpairedDeletes(afterTrap(clean, trapped, second));
  expect(unpaired.map(({ statement }) => statement)).toEqual(expected.map(spell));
});
