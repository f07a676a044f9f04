import { describe, expect, test } from 'vitest';
import { diskOf, type NodeId } from '../../../src/replication/node-id.ts';
import type { SingleLeaderStatus } from '../../../src/replication/single-leader/status.ts';
import {
  judgeAcknowledged,
  lostOf,
  type Disks,
  type DiskReport,
} from '../../../src/replication/single-leader/observer/losses.ts';
import {
  recordEvent,
  enterStatus,
  type EntryLedger,
} from '../../../src/replication/single-leader/observer/entry-ledger.ts';
import type { SeenEvent } from '../../../src/replication/events/event.ts';
import { epochOf, statusOf, type LogShape } from './statuses.ts';

const [one, two] = [epochOf(1, 'n1'), epochOf(2, 'n3')];
const three: Disks['nodes'] = ['n1', 'n2', 'n3'].map((id) => ({ id, disk: diskOf(id) }));

/** `10`: entries 1 to 10 of the first epoch; `10+4`: four of the second after them. */
function heard(
  node: NodeId,
  log: string,
  over: Partial<SingleLeaderStatus> = {},
  answers = true,
): DiskReport {
  const [first = 0, more = 0] = log.split('+').map(Number);
  const shape: LogShape =
    more === 0
      ? [[one, first]]
      : [
          [one, first],
          [two, first + more],
        ];
  return {
    node,
    disk: diskOf(node),
    answers,
    replicas: [statusOf(shape, { settings: { sync: 'none' }, ...over })],
  };
}

const gaveUp = (from: number, to: number, acknowledged: boolean | null) => ({
  discarded: [{ epoch: one, from, to, acknowledged }],
});
const semiSync = { role: 'leader', settings: { sync: '1' } } as const;
const upTo = (index: number) => ({ acknowledged: [{ epoch: one, index }] });

function countLost(logs: readonly DiskReport[], ...events: readonly Pick<SeenEvent, 'name' | 'fields'>[]) {
  const ledger: EntryLedger = {};
  for (const { replicas } of logs) enterStatus(ledger, replicas[0]!);
  for (const event of events) recordEvent(ledger, { tMs: 0, node: 'n1', ...event });
  return lostOf(logs, { nodes: three, replaced: [], ledgers: [ledger] });
}

const wentOn = [heard('n2', '5+3'), heard('n3', '5+3', { role: 'leader' })];

describe('writes that the cluster has gone on without', () => {
  test.for<readonly [what: string, logs: readonly DiskReport[], lost: object]>([
    [
      'none',
      [heard('n1', '10', { role: 'leader' }), heard('n2', '10'), heard('n3', '7')],
      { acknowledged: 0, perhaps: 0, unseen: [] },
    ],
    [
      'given up by two nodes, they count once; what one knows of them counts for both',
      [
        heard('n1', '5+3', gaveUp(6, 20, null)),
        heard('n2', '5+3', { ...gaveUp(6, 18, null), ...upTo(15) }),
        heard('n3', '5+3', { role: 'leader' }),
      ],
      { acknowledged: 10, perhaps: 5, unseen: [] },
    ],
    [
      'what was never acknowledged is no loss',
      [heard('n1', '5+3', gaveUp(6, 9, false)), heard('n2', '5+3'), heard('n3', '5+3', { role: 'leader' })],
      { acknowledged: 0, perhaps: 0, unseen: [] },
    ],
    [
      'given up by one, and still in the log of another',
      [heard('n1', '9', { role: 'leader' }), heard('n2', '9', gaveUp(6, 9, true)), heard('n3', '5')],
      { acknowledged: 0, perhaps: 0, unseen: [] },
    ],
    [
      'a leader that died may have acknowledged more than was seen',
      [heard('n1', '10', { role: 'leader', ...upTo(10) }, false), heard('n2', '10'), heard('n3', '10')],
      { acknowledged: null, perhaps: null, unseen: ['n1'] },
    ],
    [
      'when another has gone on without what it had, that is lost; its first entry and its settings are no writes',
      [
        heard('n1', '10', { role: 'leader', settingsAt: 7, ...upTo(9) }, false),
        heard('n2', '5+3'),
        heard('n3', '5+3', { role: 'leader' }),
      ],
      { acknowledged: 3, perhaps: 1, unseen: ['n1'] },
    ],
    [
      'a follower that is down has nothing that its leader has not',
      [heard('n1', '10', { role: 'leader' }), heard('n2', '8', {}, false), heard('n3', '10')],
      { acknowledged: 0, perhaps: 0, unseen: [] },
    ],
    [
      'a disk that was wiped had writes that no other had',
      [
        heard('n1', '10', { role: 'leader', ...upTo(10) }, false),
        { ...heard('n1', '6+1'), disk: diskOf('n1', 2) },
        heard('n2', '6+1'),
        heard('n3', '6+1', { role: 'leader' }),
      ],
      { acknowledged: 4, perhaps: null, unseen: ['n1'] },
    ],
    [
      'a leader of an old epoch has yet to give up what it has',
      [
        heard('n1', '9', { role: 'leader', ...upTo(9) }),
        heard('n2', '5'),
        heard('n3', '5+1', { role: 'leader' }),
      ],
      { acknowledged: 4, complete: true, atRisk: [{ node: 'n1', shard: 0, entries: 4 }] },
    ],
    [
      'writes that were trimmed before the rest was discarded',
      [heard('n1', '5+3', gaveUp(99, 105, true)), ...wentOn],
      { acknowledged: 100, complete: true, unreadable: [{ first: '1@n1/6', count: 93 }] },
    ],
    [
      'a follower knows of writes that the leader made after its own answer',
      [heard('n1', '9', { role: 'leader' }), heard('n2', '9', upTo(12)), heard('n3', '9')],
      { acknowledged: 0 },
    ],
    [
      'given up, and no node that answers knows whether they were acknowledged',
      [heard('n1', '5+3', gaveUp(6, 8, null)), heard('n2', '5+3'), heard('n3', '5+3', { role: 'leader' })],
      { acknowledged: null, perhaps: 3, unseen: [] },
    ],
    [
      'under sync 1, a dead leader has not acknowledged the writes that only it has',
      [heard('n1', '10', semiSync, false), heard('n2', '5+3'), heard('n3', '5+3', { role: 'leader' })],
      { acknowledged: 0, perhaps: 0, unseen: [] },
    ],
    [
      'but a silent follower may have them too',
      [
        heard('n1', '10', semiSync, false),
        heard('n2', '5', {}, false),
        heard('n3', '5+3', { role: 'leader' }),
      ],
      { acknowledged: null, perhaps: 5, unseen: ['n1'] },
    ],
    [
      'and the setting says nothing about writes before its entry',
      [
        heard('n1', '10', { ...semiSync, settingsAt: 8 }, false),
        heard('n2', '5+3'),
        heard('n3', '5+3', { role: 'leader' }),
      ],
      { acknowledged: null, perhaps: 2, unseen: ['n1'] },
    ],
    [
      'a follower that is down may have more than the answering logs',
      [heard('n1', '8'), heard('n2', '10', {}, false), heard('n3', '8')],
      { acknowledged: null, perhaps: null, unseen: ['n2'], former: [] },
    ],
    [
      'a log shows the values only of writes that it has not trimmed',
      [heard('n1', '9', { base: { epoch: one, index: 6 }, ...upTo(9) }), ...wentOn],
      { acknowledged: 4, unreadable: [{ disk: 'n1', first: '1@n1/6', count: 1, acknowledged: true }] },
    ],
    [
      'discarded writes count although no log shows the start of their epoch',
      [
        heard('n1', '5+3', { discarded: [{ epoch: epochOf(1, 'n2'), from: 7, to: 8, acknowledged: true }] }),
        ...wentOn,
      ],
      { acknowledged: 2, complete: true, timedOut: [], upTo: [], atMost: [] },
    ],
    [
      'the first entry of an epoch is no write',
      [
        heard('n1', '5+3', { epochs: [{ epoch: two, firstIndex: 1 }] }),
        heard('n2', '4', upTo(4)),
        heard('n3', '1'),
      ],
      { acknowledged: 2 },
    ],
    [
      'when all nodes answer, writes that none of them has are lost without a later epoch',
      [
        heard('n1', '10', { role: 'leader', ...upTo(10) }, false),
        { ...heard('n1', '6'), disk: diskOf('n1', 2) },
        heard('n2', '6'),
        heard('n3', '6'),
      ],
      { acknowledged: 4 },
    ],
    [
      'the last acknowledged write counts',
      [heard('n1', '6', upTo(6), false), ...wentOn],
      { acknowledged: 1, perhaps: null, complete: false },
    ],
    [
      'a known loss is a lower bound while a disk is unseen',
      [heard('n1', '5+3', gaveUp(6, 8, true)), heard('n3', '5+3', { role: 'leader' })],
      { acknowledged: 3, perhaps: null, complete: false, unseen: ['n2'] },
    ],
    [
      'writes that no disk has shown, before discarded ones, may have been acknowledged',
      [heard('n1', '5+3', gaveUp(9, 9, false)), ...wentOn],
      { acknowledged: null, perhaps: 3, unreadable: [{ first: '1@n1/6', count: 3, acknowledged: null }] },
    ],
    [
      'a node that was never heard',
      [heard('n1', '3'), heard('n2', '3')],
      { acknowledged: null, unseen: ['n3'] },
    ],
  ])('%s', ([, logs, lost]) => {
    expect(countLost(logs)).toMatchObject(lost);
  });

  test('changes of settings and members are not writes', () => {
    const logs = [heard('n1', '9', { role: 'leader', settingsAt: 9, ...upTo(9) }, false), ...wentOn];
    const events = [
      { name: 'config', fields: { at: '1@n1/6' } },
      { name: 'members', fields: { at: '1@n1/8' } },
    ];
    expect(countLost(logs, ...events).unreadable).toMatchObject([{ first: '1@n1/7', count: 1 }]);
  });

  test('a write that timed out and was never acknowledged is no loss', () => {
    const event = { name: 'write-unknown', fields: { at: '1@n1/7', code: 'not-replicated' } };
    const lost = countLost([heard('n1', '5+3', gaveUp(6, 8, false)), ...wentOn], event);
    expect(lost).toMatchObject({ perhaps: 0, timedOut: [] });
  });

  test('a write that timed out is not known to be acknowledged, although the rule covered it later', () => {
    const event = { name: 'write-unknown', fields: { at: '1@n1/7', code: 'not-replicated' } };
    const lost = countLost([heard('n1', '5+3', gaveUp(6, 8, true)), ...wentOn], event);
    expect(lost).toMatchObject({
      acknowledged: 2,
      perhaps: 1,
      complete: false,
      timedOut: [{ first: '1@n1/7', count: 1 }],
    });
  });
});

test('a write that its leader did not acknowledge stays in doubt if a later leader could have', () => {
  const epoch = { number: 1, disk: diskOf('n1') };
  const leader = { disk: epoch.disk, acknowledged: false };
  const other = { disk: diskOf('n2') };
  expect(judgeAcknowledged(epoch, [leader], [])).toBe(false);
  expect(judgeAcknowledged(epoch, [{ ...leader, needs: 2 }, other], [])).toBeNull();
  expect(judgeAcknowledged(epoch, [{ ...leader, needs: 3 }, other], [])).toBe(false);
});

test.for([
  [
    'a disk knows that it was',
    [
      { disk: one.disk, acknowledged: false },
      { disk: 2, acknowledged: true },
    ],
    true,
  ],
  ['only its leader had it, and does not know', [{ disk: one.disk, acknowledged: null }], null],
  ['only a follower says how many copies it needed', [{ disk: diskOf('n2'), needs: 3 }], null],
] as const)('whether a lost write was acknowledged, if %s', ([, witnesses, judged]) => {
  expect(judgeAcknowledged(one, witnesses, [])).toBe(judged);
});

describe('if the settings rule out acknowledgements after an index', () => {
  const dead = heard('n1', '10', { role: 'leader' }, false);
  const unconfirmed = heard('n3', '5+3', { role: 'leader', established: false });

  test.for<readonly [what: string, atMost: number, logs: readonly DiskReport[], lost: object]>([
    [
      'a later leader with that index makes the old disk needless',
      5,
      [dead, ...wentOn],
      { perhaps: 0, unseen: [] },
    ],
    ['a later leader without it does not', 6, [dead, ...wentOn], { perhaps: 1, unseen: ['n1'] }],
    [
      'nor does a silent one',
      5,
      [dead, wentOn[0]!, { ...wentOn[1]!, answers: false }],
      { unseen: ['n1', 'n3'] },
    ],
    ['nor does one that is not established', 5, [dead, wentOn[0]!, unconfirmed], { unseen: ['n1'] }],
    [
      'nor does the leader of the same epoch',
      5,
      [heard('n1', '5', { role: 'leader' }), heard('n2', '10', {}, false), heard('n3', '5')],
      { unseen: ['n2'] },
    ],
  ])('%s', ([, atMost, logs, lost]) => {
    const ledger: EntryLedger = {};
    for (const { replicas } of logs) enterStatus(ledger, replicas[0]!);
    ledger['1@n1']!.atMost = atMost;
    expect(lostOf(logs, { nodes: three, replaced: [], ledgers: [ledger] })).toMatchObject({
      ...lost,
      atMost: [`1@n1/${atMost}`],
    });
  });
});
