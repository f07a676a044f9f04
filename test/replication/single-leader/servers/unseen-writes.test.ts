import { expect, test } from 'vitest';
import type { SeenEvent } from '../../../../src/replication/events/event.ts';
import type { ServerStatus } from '../../../../src/replication/single-leader/servers/status.ts';
import { UnseenWrites } from '../../../../src/replication/single-leader/servers/unseen-writes.ts';

const primary = { leads: true, allowsAsyncCommit: true } as const;
const standby = { ...primary, leads: false };

test.for([
  [
    'a leader that crashes and leads again',
    primary,
    'killed',
    primary,
    ['n1 may have lost commits in a crash'],
  ],
  ['a leader that shuts down', primary, 'stopped', primary, []],
  ['a leader that returns as a follower', primary, 'killed', standby, []],
  ['a follower that crashes and then leads', standby, 'killed', primary, []],
  ['an engine without asynchronous commits', { leads: true }, 'killed', { leads: true }, []],
  [
    'a follower that was writable',
    { leads: false, isWritableFollower: true },
    'stopped',
    { leads: false },
    ['n1 may have taken writes as a follower'],
  ],
] as const)('the notes on %s', ([, before, name, after, briefs]) => {
  const unseen = new UnseenWrites();
  unseen.noteAnswer('n1', before as ServerStatus, () => true);
  unseen.noteEvent({ name, node: 'n1', fields: {} } as SeenEvent);
  unseen.noteAnswer('n1', after as ServerStatus, () => true);
  expect(new UnseenWrites(unseen.dump()).listNotes().map(({ brief }) => brief)).toEqual(briefs);
});

test("a crash is harmless while only replab's own clients can have written", () => {
  const unseen = new UnseenWrites();
  unseen.noteAnswer('n1', primary as ServerStatus, () => false);
  unseen.noteEvent({ name: 'killed', node: 'n1', fields: {} } as SeenEvent);
  unseen.noteAnswer('n1', primary as ServerStatus, () => false);
  expect(unseen.listNotes()).toEqual([]);
});

test.for([
  ['a crash is remembered', false, true],
  ['an orderly end is no crash', true, false],
] as const)('after `down --keep`, %s', ([, isOrderly, hasCrashed]) => {
  const before = new UnseenWrites();
  before.noteAnswer('n1', primary as ServerStatus, () => true);
  if (isOrderly) before.noteOrderlyEnd('n1');
  else before.noteEvent({ name: 'killed', node: 'n1', fields: {} } as SeenEvent);
  const after = new UnseenWrites(before.dump());
  after.noteAnswer('n1', primary as ServerStatus, () => true);
  expect(after.hasCrashedLeader).toBe(hasCrashed);
});
