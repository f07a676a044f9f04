import { describe, expect, test } from 'vitest';
import { ExpressionError } from '../../../src/cluster/client/expectation/ast.ts';
import { compileExpectation, type Beside } from '../../../src/cluster/client/expectation/expectation.ts';
import { sample } from './sample.ts';

const beside: Beside = {
  r1: {
    schema: 'replab.get/1',
    value: '2',
    found: true,
    at: { index: 7 },
    note: null,
    exit: 0,
    outcome: 'ok',
  },
  last: { schema: 'replab.get/1', value: null, found: false, key: 'x' },
  ls: {
    clusters: [
      { name: 'a', pid: 5, tags: [], faults: [] },
      { name: 'b', pid: null, spec: { nodes: ['n1'] }, faults: [{ id: 'f1' }] },
    ],
    exit: 0,
    outcome: 'ok',
  },
};

async function truth(text: string, snapshot = sample()): Promise<boolean | null> {
  return (await compileExpectation(text, beside, sample().mode).judge(snapshot)).truth;
}

describe('documents beside the snapshot', () => {
  test.for([
    ['r1.value = "2"', true],
    ['r1.value != "2"', false],
    ['r1.at.index = nodes[id="n1"].received.index - 3', true],
    ['r1.outcome = "refused"', false],
    ['r1.note = null', true],
    ['r1.note = "x"', null],
    ['last.value = "2"', false],
    ['r1.value = last.value', false],
    ['last.value in ["1", "2"]', false],
    ['last.value != "2"', null],
    ['$not((r1.found and last.value = "2"))', null],
    ['last.value = last.value', null],
    ['last.value = r1.note', null],
    ['$count(ls.clusters) = 2', true],
    ['ls.clusters[name="a"].pid = 5', true],
    ['ls.clusters[name="b"].pid = 5', null],
    ['"n1" in ls.clusters[name="b"].spec.nodes', true],
    ['$count(ls.clusters.tags) = 0', true],
    ['ls.clusters.faults.id = "f1"', true],
  ] as const)('%s is %j', async ([text, expected]) => {
    expect(await truth(text)).toBe(expected);
  });

  test.for([
    ['$count(r1.valeu) = 0', /no field "valeu" here; the fields are schema, value, found/],
    [
      'r2.value = "2"',
      /no field "r2" here; the fields are .*divergence, health, failovers, votesNeeded, leaders, lost, nodes, r1, last, ls/,
    ],
    ['r1.value = 2', /compares a string with a number, which is never true: write "2"/],
    ['value = "2"', /write last\.value/],
    ['r1.value = banana', /write "banana"/],
    ['r1.value == "2"', /there is no operator ==/],
    ['r1.outcome = "refusd"', /"refusd" is not one of the possible values: ok, violated/],
    ['$count(r1.note.text) = 0', /the value before it is a null/],
    ['$count(ls.clusters.nmae) = 0', /no field "nmae"/],
    ['$count(ls.clusters.tags.x) = 0', /cannot be checked/],
  ] as const)('%s is refused', ([text, message]) => {
    expect(() => compileExpectation(text, beside, sample().mode)).toThrow(ExpressionError);
    expect(() => compileExpectation(text, beside, sample().mode)).toThrow(message);
  });

  test('without a cluster there is no snapshot to ask', async () => {
    const alone = { last: { changed: true } };
    expect((await compileExpectation('last.changed', alone).judge(null)).truth).toBe(true);
    expect(() => compileExpectation('$count(nodes) = 0', alone)).toThrow(
      /no field "nodes" here; the fields are last/,
    );
  });
});
