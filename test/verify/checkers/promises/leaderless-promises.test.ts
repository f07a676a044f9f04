import { expect, test } from 'vitest';
import { checkHistory, type CheckReport } from '../../../../src/verify/checkers/check-report.ts';
import { readHistory } from '../../../../src/verify/history/read-history.ts';
import { checkText } from '../../../../src/app/commands/checks/check-text.ts';
import { plain } from '../../../../src/lib/style.ts';
import { checkers } from '../../../../src/verify/checkers/checkers.ts';
import { endsPromises, promisesOf } from '../../../../src/verify/checkers/promises/promises.ts';
import type { History } from '../../../../src/verify/history/operation.ts';
import { happenedLine, type ClusterSetup, type Happening } from '../../../../src/verify/history/setup.ts';
import { lanes } from '../lanes.ts';
import { writeHistory } from '../../history/write-history.ts';

const nodes = ['n1', 'n2', 'n3'];

function setupWith(options: ClusterSetup['options'], guarantees: readonly string[] = []): ClusterSetup {
  const cluster = { mode: 'leaderless', shards: 1, options, writers: [nodes], down: [], troubles: [] };
  return { ...cluster, read: 'any', guarantees };
}

/** `wiped n2`: as an event. */
function happeningOf(text: string): Happening {
  const [name = '', node = null] = text.split(' ');
  if (name === 'set') return { name, node: null, fields: Object.fromEntries([node!.split('=')]) };
  return { name, node, fields: {} };
}

const sound = { n: '3', w: '2', r: '2', versions: 'dotted' };
const seen = ['read-your-writes', 'staleness'];

test.for([
  ['r + w above n', 'register', sound, [], [...seen, 'lost-writes']],
  ['r + w not above n', 'register', { ...sound, r: '1' }, [], ['lost-writes']],
  ['defaults', 'register', {}, [], [...seen, 'lost-writes']],
  [
    'reads that repair before they answer',
    'register',
    { ...sound, 'read-repair': 'sync' },
    [],
    [...seen, 'monotonic-reads', 'lost-writes'],
  ],
  [
    'reads of all replicas',
    'register',
    { ...sound, w: '1', r: 'all' },
    [],
    [...seen, 'monotonic-reads', 'lost-writes'],
  ],
  ['the newest time wins', 'register', { ...sound, versions: 'lww' }, [], []],
  ['sets, whose elements are written once', 'set', { ...sound, versions: 'lww' }, [], ['lost-writes']],
  ['nodes that come and go', 'register', sound, ['killed n1', 'started n1'], [...seen, 'lost-writes']],
  ['one disk is lost', 'register', sound, ['wiped n1', 'started n1'], ['lost-writes']],
  [
    'one disk is lost, and its node stays down',
    'register',
    sound,
    ['killed n1', 'wiped n1'],
    ['lost-writes'],
  ],
  ['one disk is lost, and another node is down', 'register', sound, ['wiped n1', 'killed n2'], []],
  [
    'one disk is lost, and all have every write',
    'register',
    { ...sound, w: 'all' },
    ['wiped n1'],
    [...seen, 'lost-writes'],
  ],
  ['two disks are lost', 'register', sound, ['wiped n1', 'disk-restored n2'], []],
  ['a lower w for some time', 'register', sound, ['set w=1', 'set w=2'], ['lost-writes']],
  ['plain vectors', 'register', { ...sound, versions: 'vectors' }, [], []],
  [
    'sloppy writes without a spare node',
    'register',
    { ...sound, sloppy: 'on' },
    [],
    [...seen, 'lost-writes'],
  ],
  ['sloppy writes', 'register', { n: '2', r: '1' }, ['set sloppy=on'], ['lost-writes']],
  ['expired hints', 'register', { n: '2', r: '1', sloppy: 'on' }, ['hints-expired n3'], []],
  ['local quorums', 'register', { n: 'a:3,b:3', w: 'local-quorum', r: 'local-quorum' }, [], ['lost-writes']],
  [
    'writes in each region',
    'register',
    { n: 'a:3,b:3', w: 'each-quorum', r: 'local-quorum' },
    [],
    [...seen, 'lost-writes'],
  ],
  ['the cluster begins anew', 'register', sound, ['reset'], []],
] as const)('promised with %s', ([, model, options, happened, expected]) => {
  const events = happened.map(happeningOf);
  for (const event of events) expect(endsPromises('leaderless', event)).toBe(true);
  const of = promisesOf({ header: { nodes, model, setup: setupWith(options) }, happened: events })!;
  const promised = checkers.flatMap(({ name }) => (of(name).state === 'promised' ? [name] : []));
  expect(promised.toSorted()).toEqual([...expected].toSorted());
});

test('guarantees hold on small quorums too, unless the newest time wins', () => {
  const promisedWith = (versions: string): readonly string[] => {
    const setup = setupWith({ n: '3', w: '1', r: '1', versions }, seen);
    const of = promisesOf({ header: { nodes, model: 'register', setup }, happened: [] })!;
    return checkers.flatMap(({ name }) => (of(name).state === 'promised' ? [name] : []));
  };
  expect(promisedWith('dotted')).toEqual(['read-your-writes', 'lost-writes']);
  expect(promisedWith('lww')).toEqual([]);
});

function checked({ operations }: History, options: ClusterSetup['options']): CheckReport {
  const header = { nodes, model: 'multi-value-register', setup: setupWith(options) };
  const text = `${writeHistory(operations, header)}${JSON.stringify(happenedLine([]))}\n`;
  const how = { file: 'l1', kind: null, initial: undefined, budgetMs: 5000, exported: false };
  return checkHistory(
    readHistory(text),
    { ...how, claims: null },
    () => 0,
    () => {},
  ).report;
}

const right = lanes`
  a: |- write x=1 @n1 -|                       |- read x → 1|2 @n1 -| |- read x → 1|2 @n1 final -|
  b: |- write x=2 @n2 -| |- read x → 1|2 @n2 -|                       |- read x → 1|2 @n2 final -|
  c:                                                                  |- read x → 1|2 @n3 final -|`;
const old = lanes`
  a: |- write x=1 @n1 -| |- write x=2 @n1 -| |- read x → 1 @n1 -| |- read x → 2 @n1 final -|
  b:                                                              |- read x → 2 @n2 final -|
  c:                                                              |- read x → 2 @n3 final -|`;
const back = lanes`
  a: |- write x=1 @n1 -| |- write x=2 @n1 ----------------------| |- read x → 2 @n1 final -|
  b:                      |- read x → 2 @n2 -| |- read x → 1 @n2 -| |- read x → 2 @n2 final -|
  c:                                                                |- read x → 2 @n3 final -|`;
const lost = lanes`
  a: |- write x=1 @n1 -| |- write x=2 @n1 -| |- read x → 1 @n1 final -|
  b:                                         |- read x → 1 @n2 final -|
  c:                                         |- read x → 1 @n3 final -|`;

test.for([
  ['staleness', old, sound, { ...sound, r: '1' }],
  ['read-your-writes', old, sound, { ...sound, w: '1' }],
  ['monotonic-reads', back, { ...sound, 'read-repair': 'sync' }, sound],
  ['lost-writes', lost, sound, { ...sound, versions: 'lww' }],
] as const)('%s: kept, broken, and not promised', ([name, wrong, promising, other]) => {
  const verdictOf = (history: History, options: ClusterSetup['options']): readonly unknown[] => {
    const claim = checked(history, options).claims.find((one) => one.name === name)!;
    return [claim.verdict, claim.promise?.state];
  };
  expect(verdictOf(right, promising)).toEqual(['valid', 'promised']);
  expect(verdictOf(wrong, promising)).toEqual(['violated', 'promised']);
  expect(verdictOf(wrong, other)).toEqual(['violated', 'allowed']);
  expect(checked(wrong, promising).verdict).toBe('violated');
  expect(checked(right, promising).verdict).toBe('valid');
});

const unseen = lanes`
  a: |- write x=1 @n1 -|                       |- read x → 2 @n1 final -|
  b:                     |- write x=2 @n2 -|   |- read x → 2 @n2 final -|
  c:                                           |- read x → 2 @n3 final -|`;
const afterUnknown = lanes`
  a:                      |- write x=1 @n1 -|                       |- read x → 3 @n1 final -|
  b: |- write x=2 @n2 -?                       |- write x=3 @n2 -|  |- read x → 3 @n2 final -|
  c:                                                                |- read x → 3 @n3 final -|`;
const replaced = lanes`
  a: |- write x=1 @n1 -|                                            |- read x → 2 @n1 final -|
  b:                      |- read x → 1 @n2 -| |- write x=2 @n2 -|  |- read x → 2 @n2 final -|
  c:                                                                |- read x → 2 @n3 final -|`;

test('a write replaces no value that its session has not seen, neither its first write nor one after an unknown one', () => {
  const lostIn = (history: History): unknown =>
    checked(history, sound).claims.find(({ name }) => name === 'lost-writes');
  const violation = { verdict: 'violated', promise: { state: 'promised' }, figures: { lost: 1 } };
  expect(lostIn(unseen)).toMatchObject(violation);
  expect(lostIn(afterUnknown)).toMatchObject(violation);
  // The loss of the value that was replaced would not show, so it proves nothing.
  expect(lostIn(replaced)).toMatchObject({ verdict: 'valid', seen: 1, of: 'write that had to stay' });
});

const short = lanes`
  a: |- write x=1 @n1 -| |- write y=1 @n1 -?`;

test.for([
  ['violates no claim', right, 'valid', 'The exit code is 0, because the history violates none of them.'],
  ['violates one', old, 'unknown', 'The exit code is 2, because violations are allowed then'],
  ['decides none', short, 'unknown', 'The exit code is 2, because the history decides none of them.'],
] as const)('a load that was promised nothing and %s', ([, history, verdict, reason]) => {
  const report = checked(history, { ...sound, versions: 'lww' });
  expect(report.verdict).toBe(verdict);
  expect(checkText(report, plain)).toContain(`The cluster promised none of these claims. ${reason}`);
  expect(checkText(checked(history, sound), plain)).not.toContain('promised none');
});

test('a database server promises no fresh reads, whatever w and r are', () => {
  const setup = { ...setupWith({ n: '3', w: 'all', r: 'all' }), engine: 'couchdb' };
  const promise = promisesOf({ header: { setup, nodes, model: 'multi-value-register' }, happened: [] })!;
  const promised = checkers.map(({ name }) => name).filter((name) => promise(name).state === 'promised');
  expect(promised).toEqual(['lost-writes']);
});
