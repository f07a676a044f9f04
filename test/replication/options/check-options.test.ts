import { expect, test } from 'vitest';
import type { ModeDescriptor } from '../../../src/replication/mode.ts';
import { findMode } from '../../../src/replication/modes.ts';
import {
  checkOptions,
  completeOptions,
  renewKeptOptions,
} from '../../../src/replication/options/check-options.ts';
import {
  durationFrom,
  fixedWordOption,
  wordOption,
} from '../../../src/replication/options/shared-options.ts';

const members = ['n1', 'n2'];

/** Automatic failover needs either a log of rows, or both `sync` and `fencing`. */
const mode: ModeDescriptor = {
  ...findMode('custom')!,
  options: [
    { ...fixedWordOption('log', ['pages', 'rows'], ''), changesAtStart: true },
    { ...wordOption('failover', ['manual', 'auto', 'external'], ''), fixedValues: ['external'] },
    { ...wordOption('sync', ['off', 'on'], ''), actsWithoutRequest: true },
    wordOption('fencing', ['off', 'on'], ''),
  ],
  findOptionsMistake({ failover, log, sync = 'on', fencing }) {
    const isSafe = log === 'rows' || (sync === 'on' && fencing === 'on');
    return failover === 'auto' && !isSafe ? 'unsafe' : null;
  },
};

test.for([
  [{ log: 'rows', failover: 'external' }, null, null],
  [{ size: '1' }, null, { kind: 'unknown', name: 'size' }],
  [{ sync: 'yes' }, null, { kind: 'value', name: 'sync', value: 'yes', expected: 'off, on' }],
  [{ failover: 'auto' }, null, { kind: 'together', detail: 'unsafe' }],
  [{ failover: 'auto' }, { log: 'rows' }, null],
  [{ failover: 'auto' }, { sync: null, fencing: 'on' }, null],
  [{ log: 'pages' }, {}, null],
  [{ log: 'rows' }, {}, { kind: 'fixed', name: 'log' }],
  [{ failover: 'external' }, {}, { kind: 'fixed', name: 'failover' }],
  [{ failover: 'manual' }, { failover: 'external' }, { kind: 'fixed', name: 'failover' }],
] as const)('%j, with %j in force, has the mistake %j', ([given, inForce, mistake]) => {
  expect(checkOptions(mode, given, members, inForce)).toEqual(mistake);
});

test.for([
  [{ failover: 'auto' }, { sync: 'on' }, { failover: 'auto', fencing: 'on' }],
  [{ failover: 'auto' }, { sync: 'off' }, { failover: 'auto', sync: 'on', fencing: 'on' }],
  [{ failover: 'auto', sync: 'off' }, {}, null],
] as const)(
  '%j, with %j in force, is completed by other live options to %j',
  ([given, inForce, completed]) => {
    expect(completeOptions(mode, given, members, inForce)).toEqual(completed);
  },
);

test('kept data take only the given options that have the mark', () => {
  const kept = { log: 'pages', sync: 'off' };
  const given = { log: 'rows', sync: 'on', fencing: 'on' };
  expect(renewKeptOptions(mode, kept, given)).toEqual({ log: 'rows', sync: 'off' });
  expect(renewKeptOptions(mode, kept, given, 'actsWithoutRequest')).toEqual({ log: 'pages', sync: 'on' });
  expect(renewKeptOptions(mode, kept, { sync: 'on' })).toBe(kept);
});

test.for([
  ['299ms', ''],
  ['300ms', null],
  ['1h', null],
  ['3600001ms', ''],
  ['soon', ''],
  ['99', ', with a unit: 99s'],
  ['100', ', with a unit: 100ms'],
] as const)('a duration has a unit and a range: %s', ([text, advice]) => {
  expect(durationFrom(300)(text, members)).toBe(
    advice === null ? null : `a duration from 300ms to 1h${advice}`,
  );
});

test('a mode is found by its name', () => {
  expect(['leaderless', 'custom', 'other'].map((name) => findMode(name)?.name)).toEqual([
    'leaderless',
    'custom',
    undefined,
  ]);
});
