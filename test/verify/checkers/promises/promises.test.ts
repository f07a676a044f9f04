import { expect, test } from 'vitest';
import { checkers } from '../../../../src/verify/checkers/checkers.ts';
import { promisesOf } from '../../../../src/verify/checkers/promises/promises.ts';
import { happenedLine, type Happening, type ClusterSetup } from '../../../../src/verify/history/setup.ts';
import { readHistory } from '../../../../src/verify/history/read-history.ts';
import { writeHistory } from '../../history/write-history.ts';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const setup: ClusterSetup = {
  mode: 'single-leader',
  shards: 1,
  options: { sync: 'none', ack: 'durable' },
  writers: [['n1']],
  down: [],
  troubles: [],
  read: 'leader',
  guarantees: [],
};

/** `kill n2`, `promote n3 force`, `set 2`: as events. */
function happeningOf(text: string): Happening {
  const [name = '', node = '', how] = text.split(' ');
  if (name === 'set') return { name, node: 'n1', fields: { sync: node } };
  return { name, node, fields: how === 'force' ? { force: true } : {} };
}

function promisedWith(changes: Partial<ClusterSetup>, happened: readonly string[]): readonly string[] {
  const of = promisesOf({
    header: { nodes, setup: { ...setup, ...changes } },
    happened: happened.map(happeningOf),
  })!;
  return checkers.flatMap(({ name }) => (of(name).state === 'promised' ? [name] : []));
}

const inLogOrder = [
  ...['serializable', 'snapshot-isolation', 'read-committed'],
  ...['monotonic-writes', 'writes-follow-reads', 'consistent-prefix'],
];
const kept = ['lost-writes', 'lost-updates', 'convergence'];
const all = checkers.map(({ name }) => name);

test.for([
  ['reads at one leader: everything', {}, [], all],
  ['also while followers come and go', {}, ['killed n2', 'started n2', 'wiped n3'], all],
  ['at followers: what the order of the log gives', { read: 'any' }, [], [...inLogOrder, ...kept]],
  [
    'at one follower: time never goes backwards',
    { read: 'n2' },
    [],
    [...inLogOrder, ...kept, 'monotonic-reads'],
  ],
  [
    'a follower that begins again from an empty disk',
    { read: 'n2' },
    ['wiped n2'],
    ['serializable', 'snapshot-isolation', 'read-committed', ...kept],
  ],
  [
    'with shards nodes show no common order',
    { read: 'any', shards: 2, writers: [['n1'], ['n2']] },
    [],
    ['serializable', 'snapshot-isolation', 'read-committed', ...kept],
  ],
  [
    'what sessions were promised',
    { read: 'any', guarantees: ['read-your-writes', 'monotonic-reads'] },
    [],
    [
      'causal-convergence',
      'causal-memory',
      'causal',
      ...inLogOrder,
      'read-your-writes',
      'monotonic-reads',
      ...kept,
    ],
  ],
  [
    'writes that all followers applied',
    { read: 'any', options: { sync: 'all', ack: 'applied' } },
    [],
    [...inLogOrder, 'read-your-writes', ...kept, 'staleness'],
  ],
  ['a leader that runs hands over', {}, ['promote n2'], [...inLogOrder, ...kept]],
  ['one that is down does not', {}, ['killed n1', 'promote n2'], ['convergence']],
  ['by force', {}, ['promote n2 force'], ['convergence']],
  ['disks that forgot', {}, ['reset n1'], ['convergence']],
] as const)('promised are, by %s', ([, changes, happened, expected]) => {
  expect(promisedWith(changes, happened).toSorted()).toEqual([...expected].toSorted());
});

/** Five nodes, and the leader died: may acknowledged writes be lost? */
test.for([
  ['none', ['promote n2'], true],
  ['none', ['started n1'], false],
  ['none', ['wiped n1', 'started n1'], true],
  ['none', ['disk-restored n1'], true],
  ['1', ['wiped n1'], false],
  ['1', ['wiped n1', 'wiped n2'], true],
  ['n3', ['wiped n1', 'wiped n2'], false],
  ['n3', ['wiped n1', 'wiped n3'], true],
  ['1', ['promote n2'], false],
  ['1', ['killed n3', 'promote n2'], true],
  ['1', ['killed n3', 'started n3', 'promote n2'], false],
  ['2', ['killed n3', 'promote n2'], false],
  ['2', ['killed n3', 'wiped n4', 'promote n2'], true],
  ['2', ['set 1', 'killed n3', 'promote n2'], true],
  ['2', ['sync-degraded n1', 'promote n2'], true],
  ['majority', ['killed n3', 'promote n2'], false],
  ['majority', ['killed n3', 'paused n4', 'promote n2'], true],
  ['majority', ['promote n2 force'], true],
  ['n3', ['killed n4', 'killed n5', 'promote n3'], false],
  ['n3', ['killed n3', 'promote n2'], true],
  ['n3', ['promote n3 force'], false],
  ['all', ['killed n3', 'killed n4', 'promote n2 force'], false],
  ['all', ['wiped n2', 'promote n2 force'], true],
] as const)('--sync %s, then %s: may lose %s', ([sync, happened, mayLose]) => {
  const promised = promisedWith({ options: { sync } }, ['killed n1', ...happened]);
  expect(!promised.includes('lost-writes')).toBe(mayLose);
});

test('of counters that are read at followers the end is promised, and everything at the leader', () => {
  const inTheEnd = (read: string) =>
    promisesOf({ header: { nodes, setup: { ...setup, read } }, happened: [] })!('lost-updates').inTheEnd;
  expect([inTheEnd('leader'), inTheEnd('any')]).toEqual([undefined, true]);
});

test('what is not recorded is not known; foreign histories promise nothing', () => {
  const text = writeHistory([], { nodes, setup });
  const cutOff = promisesOf(readHistory(text))!;
  expect([cutOff('linearizable').state, cutOff('convergence').state]).toEqual(['unknown', 'promised']);
  const whole = readHistory(`${text}${JSON.stringify(happenedLine([happeningOf('promote n2')]))}\n`);
  expect(whole.happened).toEqual([happeningOf('promote n2')]);
  expect(promisesOf(whole)!('linearizable')).toMatchObject({
    state: 'allowed',
    why: expect.stringContaining('n2'),
  });
  expect(promisesOf(readHistory(writeHistory([], { nodes })))).toBeNull();
  expect(() => readHistory('{"schema":"replab.history/1","setup":{"mode":3}}')).toThrow(/setup is/);
});
