import { expect, test } from 'vitest';
import { diskLossBy } from '../../../src/replication/events/disk-loss.ts';
import { fitFields } from '../../../src/replication/events/field-types.ts';

test.for([
  ['wiped', {}, 'empty'],
  ['disk-restored', {}, 'older'],
  ['killed', { unsyncedCommits: 1 }, 'unsynced'],
  ['killed', { unsyncedCommits: 0 }, null],
  ['paused', { unsyncedCommits: 1 }, null],
] as const)('after the event %s %j, the loss of the disk is %s', ([name, fields, loss]) => {
  expect(diskLossBy({ name, fields })).toBe(loss);
});

test.for([
  ['string', 'a', true],
  ['string', 1, false],
  ['string', null, false],
  ['number', 1, true],
  ['number|null', null, true],
  ['on|off', 'off', true],
  ['on|off', 'auto', false],
] as const)('a field of the type %s takes %j: %s', ([type, value, fits]) => {
  const fields = { field: value, later: 1 };
  expect(fitFields(fields, { field: type })).toEqual(fits ? fields : null);
  expect(fitFields(fields, { field: `${type}?` })).toEqual(fits ? fields : { later: 1 });
});
