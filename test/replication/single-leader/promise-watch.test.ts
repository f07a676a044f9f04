import { describe, expect, test } from 'vitest';
import { diskOf } from '../../../src/replication/node-id.ts';
import type { ModeOptions } from '../../../src/replication/protocol.ts';
import { SingleLeaderObserver } from '../../../src/replication/single-leader/observer/observer.ts';
import type { SingleLeaderStatus } from '../../../src/replication/single-leader/status.ts';
import type { SeenEvent } from '../../../src/replication/events/event.ts';
import {
  enterStatus,
  type EntryLedger,
} from '../../../src/replication/single-leader/observer/entry-ledger.ts';
import { PromiseWatch } from '../../../src/replication/single-leader/observer/promise-watch.ts';
import { epochOf, followerOf, membersOf, statusOf, takenOver, type LogShape } from './statuses.ts';

type Happened = Pick<SeenEvent, 'name' | 'fields'>;

const [one, two] = [epochOf(1, 'n1'), epochOf(2, 'n3')];
const safe = { sync: '1', failover: 'quorum' };
const forced = { name: 'promote', fields: { epoch: '2@n3', force: true } };

/** n1 has discarded six writes, and no longer knows the settings under which it took them. */
function failOver(settings: ModeOptions, event: Happened | null, acknowledged: true | null = null) {
  const observer = new SingleLeaderObserver({ shards: 1, options: {}, replaced: [] });
  const look = (...statuses: readonly SingleLeaderStatus[]) => {
    const nodes = statuses.map((status, i) => ({
      id: `n${i + 1}`,
      disk: diskOf(`n${i + 1}`),
      state: 'running' as const,
      isAudited: true,
      replicas: [status],
      atMs: [0],
    }));
    observer.note(nodes);
    return observer.report(nodes, 0).cluster['lost'];
  };
  const early = statusOf([[one, 2]], { settings });
  const late = statusOf(
    [
      [one, 5],
      [two, 6],
    ],
    { settings },
  );
  look({ ...early, role: 'leader' }, early, early);
  if (event !== null) observer.noteEvent({ tMs: 0, node: 'n1', ...event });
  // These answers were on their way during the event.
  look({ ...early, role: 'leader' }, early, early);
  const discarded = [{ epoch: one, from: 6, to: 11, acknowledged }];
  return look({ ...late, discarded }, late, { ...late, role: 'leader' });
}

test.for<readonly [string, number, ModeOptions, Happened | null]>([
  ['votes and a synchronous follower', 0, safe, null],
  ['sync all', 0, { sync: 'all', failover: 'naive' }, null],
  ['a harmless setting', 0, safe, { name: 'config', fields: { ...safe, ack: 'applied', at: '1@n1/3' } }],
  ['an empty disk that cannot vote', 0, safe, { name: 'wiped', fields: {} }],
  ['an empty disk without votes', 6, { sync: 'all', failover: 'naive' }, { name: 'wiped', fields: {} }],
  ['no votes', 6, { ...safe, failover: 'naive' }, null],
  ['a leader that may degrade', 6, { ...safe, 'on-sync-lost': 'degrade' }, null],
  ['a forced promotion', 6, safe, forced],
  ['a weaker setting', 6, safe, { name: 'config', fields: { ...safe, sync: 'none', at: '1@n1/3' } }],
  ['a new member', 6, safe, { name: 'members', fields: { change: 'added', at: '1@n1/3' } }],
  ['an older disk', 6, safe, { name: 'disk-restored', fields: {} }],
  ['a disk that forgot commits', 6, safe, { name: 'killed', fields: { unsyncedCommits: 2 } }],
])('with %s, %i discarded writes may have been acknowledged', ([, perhaps, settings, event]) => {
  expect(failOver(settings, event)).toMatchObject({ perhaps, complete: perhaps === 0 });
});

test('no promise hides a write that is known to be acknowledged', () => {
  expect(failOver(safe, null, true)).toMatchObject({ acknowledged: 6 });
});

describe('the last index of 1@n1 that may have been acknowledged', () => {
  type Fields = Partial<SingleLeaderStatus>;
  type Step = Happened | readonly SingleLeaderStatus[];

  const replica = (log: LogShape | number, over: Fields = {}) =>
    followerOf('n1', log, { settings: safe, ...over });
  /** A leader and two followers with this log. `leader` and `last` change the first and the last of them. */
  const round = (log: LogShape | number, leader: Fields = {}, last = replica(log)) => [
    replica(log, { role: 'leader', ...leader }),
    replica(log),
    last,
  ];
  const failedOver = round(takenOver('n3', 6));
  const third = (kept: number): LogShape => [
    [one, kept],
    [epochOf(3, 'n1'), kept + 1],
  ];
  const weakened = { name: 'config', fields: { ...safe, sync: 'none', at: '1@n1/5' } };
  const restored = { name: 'disk-restored', fields: {} };
  const all = ['n1', 'n2', 'n3'];

  function findLimits(...steps: readonly Step[]) {
    const watch = new PromiseWatch();
    const ledger: EntryLedger = {};
    for (const step of steps) {
      if ('name' in step) watch.noteEvent({ tMs: 0, node: 'n1', ...step });
      else {
        for (const status of step) enterStatus(ledger, status);
        watch.note(step, ledger);
      }
    }
    return Object.values(ledger).map(({ atMost }) => atMost);
  }

  test.for<readonly [string, ...Step[]]>([
    ['all members agreed', round(4)],
    ['a promotion was not forced', round(4), { name: 'promote', fields: { epoch: '2@n3' } }],
    ['another event has `force`', round(4), { ...forced, name: 'failover' }],
    ['a member only got its vote', round(4), { name: 'members', fields: { change: 'voting', at: '1@n1/5' } }],
    ['an old answer has weaker settings', round(4), [replica(4, { settings: { sync: 'none' } })]],
    ['all have passed a weaker setting', weakened, round(5)],
    ['all agreed twice after a restored disk', restored, round(4), round(4)],
  ])('is the last one that the next leader kept, if %s', ([, ...steps]) => {
    expect(findLimits(...steps, failedOver)).toEqual([6, undefined]);
  });

  test.for<readonly [string, ...Step[]]>([
    ['no node led', round(4, { role: 'follower' })],
    ['the settings allowed a loss', round(4, { settings: { ...safe, sync: 'none' } })],
    ['a member was silent', round(4).slice(0, 2)],
    ['a member was joining', round(4, membersOf(all, ['n3']))],
    ['a member had older settings', round(4, {}, replica(4, { settingsAt: 1 }))],
    ['a member was in another epoch', round(4, { epoch: two })],
    ['a member had not reached a weaker setting', weakened, round(5, {}, replica(4))],
    ['it had not after a later loss of a disk either', weakened, restored, round(4), round(4)],
    [
      'a member had not reached a removal',
      { name: 'members', fields: { change: 'removed', at: '1@n1/5' } },
      round(4),
    ],
    ['a later entry has weaker settings', round(4), [replica(5, { settings: { ...safe, sync: 'none' } })]],
    [
      'a later entry has another failover',
      round(4),
      [replica(5, { settings: { sync: 'all', failover: 'naive' } })],
    ],
    ['a later entry has other members', round(4), [replica(5, membersOf([...all, 'n4']))]],
  ])('is not known if %s', ([, ...steps]) => {
    expect(findLimits(...steps, failedOver)).toEqual([undefined, undefined]);
  });

  test('is no lower than the position at which the promise began', () => {
    expect(findLimits(round(8), failedOver)).toEqual([8, undefined]);
  });

  test('is set as soon as one log has a later epoch; an epoch that was bypassed has none', () => {
    expect(findLimits(round(4), [replica(takenOver('n3', 6))], [replica(third(5))])).toEqual([
      5,
      0,
      undefined,
    ]);
  });

  test('is also set for a bypassed epoch that shows up late', () => {
    const late = [replica(third(5)), replica(takenOver('n3', 6))];
    expect(findLimits(round(4), round(third(5)), late)).toEqual([5, undefined, 0]);
  });

  test('does not follow an outdated log', () => {
    expect(findLimits(round(4), round(third(5)), [replica(takenOver('n3', 6))])[0]).toBe(5);
  });

  test('rises if a forced leader brings writes back', () => {
    expect(findLimits(round(4), failedOver, forced, round(third(8)))[0]).toBe(8);
  });
});
