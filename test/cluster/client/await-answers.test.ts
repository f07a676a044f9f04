import { expect, test } from 'vitest';
import { compile, judgeExpectation } from '../../../src/app/commands/checks/expect-judge.ts';
import type { ClusterConnection } from '../../../src/cluster/client/cluster-connection.ts';
import { KeyValueClient } from '../../../src/cluster/client/key-value.ts';
import { snapshotToSelect } from '../../../src/cluster/client/selectors.ts';
import { exitCodeOf, type ReplabError } from '../../../src/cluster/control/errors/errors.ts';
import { longLimitMs } from '../../support/limits.ts';
import { clusterAt } from './cluster-at.ts';
import { busy, node, sample, type NodeSample } from './sample.ts';

/** A cluster in which n1 leads, and one node is busy in the first round and answers from the second on. */
function busyOnce(id: string, fault?: string, silence: NodeSample = busy): ClusterConnection {
  const hit = { frames: 0, bytes: 0, counts: {} };
  const faults = fault ? [{ id: 'f1', kind: 'disk', text: fault, sinceMs: 0, untilMs: null, hit }] : [];
  let seq = 0;
  const snapshot = () => {
    seq += 1;
    const nodes = ['n1', 'n2', 'n3'].map((one) => node(one, one === id && seq === 1 ? silence : {}));
    return Promise.resolve(sample({ nodes, seq, faults }));
  };
  return { ...clusterAt({}, null), freshSnapshot: snapshot };
}

test.for([
  ['@leader', 'n1', 2],
  ['@minority/@majority', 'n1', 2],
  ['@followers', 'n3', 2],
  ['@leader', 'n3', 1],
  ['@follower.0', 'n1', 1],
  ['@follower.0', 'n3', 1],
  ['@follower.0', 'n2', 2],
  ['@follower.1', 'n3', 2],
  ['@follower.random', 'n2', 1],
  ['n1', 'n1', 1],
  ['@all', 'n1', 1],
] as const)('%s with a busy %s selects in round %i', async ([word, id, seq]) => {
  expect(await snapshotToSelect([word], busyOnce(id))).toMatchObject({ seq });
});

test.for([
  ['$count(nodes[role="leader"]) = 1', 'n1', true, 2],
  ['$count(leaders) = 0', 'n1', false, 2],
  ['$count(nodes[role="follower"]) = 2', 'n3', true, 2],
  ['$count(nodes[role="follower"]) = 1', 'n3', false, 2],
  ['nodes[id="n1"].role = "leader" and nodes[1].role = "follower"', 'n3', true, 1],
  ['nodes[2].role = "follower"', 'n3', true, 2],
  ['$count(nodes) = 3 and mode = "single-leader"', 'n1', true, 1],
  ['$count(nodes[state="running"]) = 3 and nodes[id="n2"].pid != 0', 'n2', true, 1],
  ['nodes[id="n3"].keys >= 0', 'n1', true, 1],
  ['nodes[id="n3"].behind = 0', 'n1', true, 2],
  ['nodes[id="n3"].lag.entries = 0', 'n1', true, 2],
  ['nodes[id="n3"].behind = 0', 'n2', true, 1],
  ['$count(leaders) = 0', 'n3', false, 1],
  ['$count(faults) = 1', 'n1', false, 1],
  ['nodes[id="n1"].busyMs > 0', 'n1', true, 1],
] as const)('%s with a busy %s is %s in round %i', async ([text, id, truth, round]) => {
  const judged = await judgeExpectation(compile(text, {}, 'single-leader'), busyOnce(id), 0, Infinity);
  expect(judged).toMatchObject({ verdict: { truth }, round });
});

test.for([
  ['@followers', 'n3', 1],
  ['@lagging', 'n3', 2],
  ['@follower.0', 'n2', 1],
  ['@follower.1', 'n3', 2],
  ['@leader', 'n1', 2],
  ['@minority', 'n1', 2],
] as const)('%s with a slow disk at %s selects in round %i', async ([word, id, seq]) => {
  expect(await snapshotToSelect([word], busyOnce(id, `disk ${id} slow 10s`))).toMatchObject({ seq });
});

// n3 has not answered for 3.2 s.
test.for([
  ['$count(nodes[role="leader"]) = 1', 'disk n3 slow 10s', true, 1, ['n3']],
  ['$count(nodes[role="leader"]) = 2', 'disk n3 slow 2s', false, 1, ['n3']],
  ['$count(nodes[role="follower"]) = 2', 'disk n3 slow 10s', true, 2, []],
  ['$count(leaders) = 1', 'disk n3 slow 10s', true, 1, []],
  ['$count(nodes[role="leader"]) = 1', 'disk n2 slow 10s', true, 2, []],
  ['$count(nodes[role="leader"]) = 1', 'disk n3 full', true, 2, []],
] as const)('%s under `%s` is %s in round %i', async ([text, fault, truth, round, slowed]) => {
  const judged = await judgeExpectation(
    compile(text, {}, 'single-leader'),
    busyOnce('n3', fault),
    0,
    Infinity,
  );
  expect(judged).toMatchObject({ verdict: { truth }, round, slowed });
});

test('a selector gives a slowed node the time for a short commit, and then warns that it is left out', async () => {
  const warnings: string[] = [];
  const select = async (silentSince: number) => {
    const cluster = busyOnce('n3', 'disk n3 slow 2s', { ...busy, silentSince });
    return (await snapshotToSelect(['@followers'], { ...cluster, warn: (text) => warnings.push(text) })).seq;
  };
  expect([await select(500), warnings]).toEqual([2, []]);
  expect([await select(-2200), warnings]).toEqual([
    1,
    [expect.stringMatching(/^n3 .* @followers leaves it out/)],
  ]);
});

test('a slowed leader in a short commit is no missing leader', async () => {
  const cluster = busyOnce('n1', 'disk n1 slow 2s', { ...busy, silentSince: 500 });
  const judged = await judgeExpectation(
    compile('$count(leaders) = 0', {}, 'single-leader'),
    cluster,
    0,
    Infinity,
  );
  expect(judged).toMatchObject({ verdict: { truth: false }, slowed: [] });
});

test('a slowed node gets the time of a commit also late in --within', async () => {
  const hit = { frames: 0, bytes: 0, counts: {} };
  const faults = [{ id: 'f1', kind: 'disk', text: 'disk n3 slow 10ms', sinceMs: 0, untilMs: null, hit }];
  const silentInRounds = [false, false, true, false];
  let seq = 0;
  const freshSnapshot = async () => {
    const n3 = node('n3', silentInRounds[seq] === true ? { ...busy, silentSince: 995 } : {});
    return sample({ nodes: [node('n1'), node('n2'), n3], faults, seq: (seq += 1) });
  };
  const expectation = compile('seq = 4 or $count(nodes[role="follower"]) = 1', {}, 'single-leader');
  const judged = await judgeExpectation(
    expectation,
    { ...clusterAt({}, null), freshSnapshot },
    longLimitMs,
    Infinity,
  );
  expect(judged).toMatchObject({ round: 4, slowed: [] });
});

test('the wait for a slowed node ends although the node answers now and then', async () => {
  const hit = { frames: 0, bytes: 0, counts: {} };
  const faults = [{ id: 'f1', kind: 'disk', text: 'disk n3 slow 50ms', sinceMs: 0, untilMs: null, hit }];
  const nodes = [node('n1'), node('n2'), node('n3', { ...busy, silentSince: 990 })];
  const cluster = { ...clusterAt({}, null), freshSnapshot: async () => sample({ nodes, faults }) };
  const expectation = compile('$count(nodes[role="leader"]) = 2', {}, 'single-leader');
  const judged = await judgeExpectation(expectation, cluster, 0, Infinity);
  expect(judged).toMatchObject({ verdict: { truth: false }, slowed: ['n3'] });
});

test('an expectation is not decided if the time ends before the node answers', async () => {
  const expectation = compile('$count(leaders) = 1', {}, 'single-leader');
  const { verdict } = await judgeExpectation(expectation, busyOnce('n1'), 0, 0);
  expect(verdict).toMatchObject({ truth: null, unknown: 'n1 has not answered for 3s' });
});

test('a write that has waited in vain for a busy leader times out, and certainly did not happen', async () => {
  const client = new KeyValueClient(clusterAt({ n1: null, n2: null }, 'n1', { n1: busy }));
  const error = (await client
    .write({ kind: 'put', key: 'x', value: '1' }, { at: null, withinMs: 0 })
    .catch((thrown: unknown) => thrown)) as ReplabError;
  expect(error).toMatchObject({ code: 'still-silent', definite: true, facts: { node: 'n1' } });
  expect(exitCodeOf(error)).toBe(5);
});
