import { expect, test } from 'vitest';
import { formatGtidSet } from '../../../../src/replication/log/gtid-set.ts';
import { epochView } from '../../../../src/replication/log/position-view.ts';
import type { Lineage } from '../../../../src/replication/single-leader/servers/lineage.ts';
import { countSyncFollowers } from '../../../../src/replication/single-leader/servers/options.ts';
import {
  findErrant,
  judgeServer,
  listHeirs,
} from '../../../../src/replication/single-leader/servers/servers.ts';
import type { ServerStatus } from '../../../../src/replication/single-leader/servers/status.ts';
import { epochOf } from '../statuses.ts';
import { follower, leader, successor } from './probes.ts';

const lineage: Lineage = [
  { branch: 'a', epoch: epochView(epochOf(1, 'n1')), parent: null },
  { branch: 'b', epoch: epochView(epochOf(2, 'n2')), parent: { branch: 'a', offset: 90 } },
  { branch: 'c', epoch: epochView(epochOf(3, 'n3')), parent: { branch: 'a', offset: 90 } },
];
const on = (branch: string | null, received = 100) => ({ ...follower, branch, received });

test.for([
  ['yes', on('b'), on('a', 90)],
  ['forked', on('b'), on('a', 91)],
  ['not-yet', on('a', 90), on('b')],
  ['forked', on('a', 91), on('b')],
  ['forked', on('c', 90), on('b')],
  ['unrelated', on('a'), on('x')],
  ['yes', on('a'), on(null)],
  ['not-yet', on(null), on('a')],
  ['yes', on('log#2'), on('log#3')],
  ['not-yet', on('log#3', 99), on('log#2')],
  ['unrelated', on('log#2'), on('other#2')],
] as const)('whether a log contains another: %s, row %#', ([containment, holder, other]) => {
  expect(judgeServer(lineage, holder, other)).toBe(containment);
});

test('heirs are sorted by epoch, offset and number, and must be able to lead', () => {
  const statuses: readonly ServerStatus[] = [
    on('a', 99),
    on('a'),
    on('a'),
    on('b', 95),
    successor,
    on(null),
    { ...follower, cannotLead: true },
    { ...follower, copy: { bytes: 0, totalBytes: 0 } },
    { ...follower, stopped: 'halted' },
  ];
  const servers = statuses.map((status, i) => ({ id: `n${i + 1}`, status })).toReversed();
  expect(listHeirs(servers, lineage).map(({ id }) => id)).toEqual(['n4', 'n2', 'n3', 'n1']);
});

const [own, other] = ['a', 'b'].map((digit) => digit.repeat(36)) as [string, string];
const having = (all: string) => ({ gtids: { all, uuid: own } });

test.for<readonly [what: string, holder: ServerStatus, fields: object, errant: string | null]>([
  [
    'a transaction of another server',
    { ...leader, ...having(`${own}:1-5`) },
    having(`${other}:1`),
    `${other}:1`,
  ],
  [
    'none that the leader wrote after its answer',
    { ...leader, ...having(`${own}:1-5`) },
    having(`${own}:1-6`),
    null,
  ],
  ['none against a follower', { ...follower, ...having(`${own}:1-5`) }, having(`${other}:1`), null],
  ['none if the leader has no GTIDs', leader, having(`${other}:1`), null],
  ['none if the follower has no GTIDs', { ...leader, ...having(`${own}:1-5`) }, {}, null],
])('errant is %s', ([, holder, fields, errant]) => {
  const found = findErrant(holder, { ...follower, ...fields });
  expect(found && formatGtidSet(found)).toBe(errant);
});

test.for(Object.entries({ none: 0, 3: 3, n2: 1, majority: 2, all: 4 }))(
  'with five nodes, sync %s needs %i followers',
  ([sync, followers]) => {
    expect(countSyncFollowers({ sync }, ['n1', 'n2', 'n3', 'n4', 'n5'])).toBe(followers);
  },
);

test('a circle of parents does not keep the comparison from ending', () => {
  const circle = [{ ...lineage[0]!, parent: { branch: 'b', offset: 95 } }, lineage[1]!];
  expect(judgeServer(circle, on('b'), on('a', 90))).toBe('yes');
});
