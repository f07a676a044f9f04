import { describe, expect, test } from 'vitest';
import { snapshotShape } from '../../../src/model/snapshot-shape.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { ExpressionError, parse } from '../../../src/cluster/client/expectation/ast.ts';
import { findUnknownName } from '../../../src/cluster/client/expectation/check-names.ts';
import { compileExpectation } from '../../../src/cluster/client/expectation/expectation.ts';
import { misfitsOf } from '../../support/misfits.ts';
import { at, node, sample, silent } from './sample.ts';

const behind = sample({
  nodes: [node('n1'), node('n2'), node('n3', { replicas: [at(6)] })],
});
const n3Dead = sample({
  nodes: [node('n1'), node('n2'), node('n3', { ...silent, state: 'killed', pid: null })],
});

const compile = (text: string) => compileExpectation(text, {}, sample().mode);

async function truth(text: string, snapshot: Snapshot = sample()): Promise<boolean | null> {
  return (await compile(text).judge(snapshot)).truth;
}

test('the sample is a snapshot', () => {
  expect(misfitsOf(n3Dead, snapshotShape(n3Dead.mode))).toEqual([]);
});

describe('an expression that can never be judged is refused', () => {
  test.for([
    ['$count(leaderz) = 0', /no field "leaderz" here; the fields are schema, cluster/],
    ['nodes[id="n3"].lag.entrys >= 1', /no field "entrys" here; the fields are entries, bytes/],
    ['nodes[identity="n3"].keys > 1', /no field "identity"/],
    ['nodes.id.x = 1', /because the value before it is a string/],
    ['$count(nodes[state = "runing"]) = 0', /"runing" is not one of the possible values: starting, running/],
    ['nodes[state in ["killed", "dead"]].id = "n1"', /"dead" is not one of/],
    ['nodes[id="n1"].keys = "3"', /number with a string/],
    ['$count(nodes[role = "Leader"]) = 0', /"Leader" is not one of/],
    ['"divergence.state" != "equal"', /leave out the quotes/],
    ['nodes[0] = 1', /one side is an object/],
    ['**.keys > 1', /"\*\*" cannot be checked/],
    ['nodes.*.entries > 1', /"\*" cannot be checked/],
    ['nodes.%.seq > 1', /cannot be checked/],
    ['nodes@$n.keys > 1', /use a filter/],
    ['$eval("seqq") = 1', /no function \$eval/],
    ['$cuont(nodes) = 3', /no function \$cuont/],
    ['$merge(nodes).x = 1', /no function \$merge/],
    ['not(phase = "ready")', /begins with a dollar sign: \$not$/],
    ['cuont(nodes) = 3', /no function cuont/],
    ['$x > 1', /\$x is not defined/],
    ['nodes.keys', /compare it with something/],
    ['$count(nodes)', /compare it with something/],
    ['nodes[', /Expected/],
    ['', /Unexpected end/],
    ['{"a": 1}.b = 1', /no field "b" here; the fields are a/],
  ] as const)('%s', ([text, message]) => {
    expect(() => compile(text)).toThrow(ExpressionError);
    expect(() => compile(text)).toThrow(message);
  });
});

test.for([
  ['$count(nodes[id="n11" and role="leader"]) = 0', 'n11'],
  ['$count(leaders[id="node1"]) = 0', 'node1'],
  ['last.node != "N1"', 'N1'],
  ['nodes[0].id in ["n1", "leader"]', 'leader'],
  ['$not("n9" in nodes.suspects)', 'n9'],
  ['$exists(health.shards.compared.n9)', 'n9'],
  ['$count($filter(nodes, function($n) { $n.id = "n11" })) = 0', 'n11'],
  ['$count(faults[id="f2"]) = 0', 'f2'],
  ['$count(nodes[region="eur"]) = 0', 'eur'],
  ['$count(replicas[shard=7]) = 0', '7'],
  ['$count(replicas[shard in [0, 2]]) = 0', '2'],
  ['$exists(options.synk) = false', 'synk'],
  ['$exists(replicas[shard = $count(nodes) - 2])', undefined],
  ['$contains(options.sync, "n") and options.sync = "all" and $count(replicas[shard<7]) = 3', undefined],
  [
    'replicas[shard=1][2].keys = 5 and $count(replicas[shard=0]) = 3 and $count(replicas.shard) = 6',
    undefined,
  ],
  ['nodes[id="n2" and region="eu"].role = "leader" and faults.id = "f1"', undefined],
  ['last.value != "n7" and $count(last.rows[node="n8"]) = 0 and n9.found', undefined],
] as const)('in %s, the unknown name is %s', ([text, name]) => {
  const known = { node: ['n1', 'n2'], fault: ['f1'], region: ['eu'], shard: ['0', '1'], option: ['sync'] };
  expect(findUnknownName(parse(text), known)?.name).toBe(name);
});

test('a sum over a node that is down names the node', async () => {
  const { truth: value, unknown } = await compile('$sum(nodes.keys) = 0').judge(n3Dead);
  expect([value, unknown]).toEqual([null, expect.stringContaining('n3 is killed')]);
});

describe('judged', () => {
  test.for([
    ['nodes[id="n3"].lag.entries >= 1', true, false],
    ['$count(leaders) = 1', true, true],
    ['$count(leaders) = 0', false, false],
    ['nodes[id="n3"].lag.entries = 4 and $count(nodes) = 3', true, false],
    ['$not(nodes[id="n3"].lag.entries = 4)', false, true],
    ['(seq = 7) or (seq = 8)', true, true],
    ['( $n := nodes[id="n3"]; $n.lag.entries != 0 )', true, false],
    ['"n3" in nodes[lag.entries > 0].id', true, false],
    ['$count($filter(nodes, function($n) { $n.lag.entries > 0 })) = 1', true, false],
    ['$max(nodes.lag.entries) = 4', true, false],
    ['$sort(nodes, function($l, $r) { $l.keys > $r.keys })[0].id = "n1"', true, true],
    ['nodes^(>lag.entries)[0].id = "n3"', true, false],
    ['nodes.id = ["n1", "n2", "n3"]', true, true],
    ['options.sync = "1"', true, true],
    ['nodes[id="n1"].stopped = null', true, true],
    ['nodes[id="n1"].rewinding', false, false],
    ['$exists(nodes[id="n9"])', false, false],
    ['divergence.state = "equal"', false, true],
    ['nodes[id="n2"].received.index = nodes[id="n1"].received.index', true, true],
    ['$$.seq = 7', true, true],
    ['nodes[lag.entries = $$.seq].id = "n1"', null, null],
    ['nodes ~> $count() > 2', true, true],
  ] as const)('%s', async ([text, ofBehind, ofSample]) => {
    expect(await truth(text, behind)).toBe(ofBehind);
    expect(await truth(text)).toBe(ofSample);
  });
});

describe('what is not known is neither true nor false', () => {
  test.for([
    ['nodes[id="n3"].lag.entries >= 1', null],
    ['nodes[id="n3"].lag.entries = 0', null],
    ['nodes[id="n3"].lag.entries != 0', null],
    ['$not(nodes[id="n3"].lag.entries = 0)', null],
    ['( $n := nodes[id="n3"]; $n.lag.entries != 0 )', null],
    ['nodes[id="n9"].keys = 3', null],
    ['nodes[id="n3"].rewinding', null],
    ['$count(nodes[lag.entries < 1]) = 0', null],
    ['nodes.keys != 3', null],
    ['nodes[id="n3"].keys = 3 or seq = 7', true],
    ['nodes[id="n3"].keys = 3 and seq = 7', null],
    ['nodes[id="n3"].keys = 3 and seq = 8', false],
    ['nodes[id="n3"].role = null', true],
    ['nodes[id="n3"].role != null', false],
    ['nodes[id="n3"].state = "killed"', true],
    ['$count(nodes[role="follower"]) = 1', true],
  ] as const)('%s', async ([text, expected]) => {
    expect(await truth(text, n3Dead)).toBe(expected);
  });

  test('a list is not compared with one value: "differs" would always be true', async () => {
    const verdict = await compile('nodes.state != "killed"').judge(sample());
    expect(verdict).toMatchObject({
      truth: null,
      unknown: 'nodes.state gives 3 values; filter one, or $count them',
    });
  });
});

test('the operands are shown as typed, with what was seen last', async () => {
  const text = 'nodes[id="n3"].lag.entries >= 1 and ( $count(leaders) = 1 )';
  const verdict = await compile(text).judge(behind);
  expect(verdict.operands).toEqual([
    { text: 'nodes[id="n3"].lag.entries', value: 4 },
    { text: '$count(leaders)', value: 1 },
  ]);
});

test('an unknown operand is named', async () => {
  const verdict = await compile('nodes[id="n3"].lag.entries = 0').judge(n3Dead);
  expect(verdict.unknown).toBe('nodes[id="n3"].lag.entries is not known');
});
