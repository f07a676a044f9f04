import { expect, test } from 'vitest';
import { diskOf } from '../../../src/replication/node-id.ts';
import type { ModeOptions } from '../../../src/replication/protocol.ts';
import { SingleLeaderObserver } from '../../../src/replication/single-leader/observer/observer.ts';
import type { SingleLeaderStatus } from '../../../src/replication/single-leader/status.ts';
import type { SeenEvent } from '../../../src/replication/events/event.ts';
import { epochOf, statusOf } from './statuses.ts';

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
