import { expect, test } from 'vitest';
import type { Finding } from '../../../../src/verify/checkers/checker.ts';
import { checkers } from '../../../../src/verify/checkers/checkers.ts';
import { judgeHistory } from '../../../../src/verify/checkers/judge.ts';
import { snapshotIsolation } from '../../../../src/verify/checkers/isolation/snapshot-isolation.ts';
import { labelOf } from '../../../../src/verify/checkers/words.ts';
import { judgeReads } from '../../../../src/verify/checkers/staleness/staleness.ts';
import { subjectOf } from '../../../../src/verify/checkers/subject.ts';
import { readHistory } from '../../../../src/verify/history/read-history.ts';
import { fc } from '../../../support/property.ts';
import { lanes } from '../lanes.ts';
import { never } from '../session-suite.ts';

test('a read is stale if it does not show the last write, even if its value is written again later', async () => {
  const step = fc.record({ isWrite: fc.boolean(), pick: fc.nat(20) });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 1, maxLength: 25 }), (steps) => {
      const written: (number | null)[] = [null];
      let stale = 0;
      const lines = steps.flatMap(({ isWrite, pick }) => {
        const value = isWrite ? [null, 1, 2][pick % 3]! : written[pick % written.length]!;
        if (isWrite) written.push(value);
        else if (value !== written.at(-1)) stale += 1;
        const line = { process: 0, f: isWrite ? 'write' : 'read', key: 'x' };
        return [
          { ...line, type: 'invoke', value: isWrite ? value : null },
          { ...line, type: 'ok', value },
        ].map((one) => JSON.stringify(one));
      });
      const reads = judgeReads(subjectOf(readHistory(lines.join('\n')), { kind: 'register' }), () => false)!;
      expect(reads.filter(({ missed }) => missed > 0)).toHaveLength(stale);
    }),
  );
});

/** Operations of one session at one node, one after the other: `w1` writes, `a1` appends, `r1` reads, `r` reads nil. */
function judge(name: string, script: string, header: object = {}): Finding {
  const events = script.split(' ').flatMap((word) => {
    const f = { w: 'write', a: 'append', r: 'read', d: 'delete' }[word[0]!];
    const event = {
      process: 0,
      session: 'ann',
      node: 'n1',
      f,
      key: 'x',
      value: JSON.parse(word.slice(1) || 'null') as unknown,
    };
    return ['invoke', 'ok'].map((type) => ({ type, ...event }));
  });
  const text = [{ schema: 'replab.history/1', ...header }, ...events]
    .map((one) => JSON.stringify(one))
    .join('\n');
  return judgeHistory(
    checkers.find((one) => one.name === name)!,
    subjectOf(readHistory(text)),
    never,
  );
}

const claims = [
  'read-your-writes',
  'monotonic-reads',
  'monotonic-writes',
  'writes-follow-reads',
  'consistent-prefix',
  'causal',
  'causal-convergence',
  'staleness',
];

test.for([
  ['a key is gone after its delete', 'r w1 r1 d r', 'valid'],
  ['a value returns with its second write', 'w1 r1 w2 r2 w1 r1', 'valid'],
  ['a later delete explains no read', 'r w1 r1 r d', 'violated'],
  ['nor does a later write', 'w1 r1 w2 r2 r1 w1 w2', 'violated'],
  ['a deleted value does not return', 'r w1 r1 d r r1', 'violated'],
  ['only the earlier reads show which write a read saw', 'w1 r1 w2 r2 w1 r1 w2 r2 r1', 'violated'],
  ['a list keeps both copies', 'a1 a1 r[1,1] a2 r[1,1,2] r[1,2]', 'violated'],
] as const)('%s', ([, script, verdict]) => {
  expect(claims.filter((name) => judge(name, script).verdict !== verdict)).toEqual([]);
});

test.for(['w1 r d', 'w1 w2 r1 w1', 'w1 d r1 w1', 'w1 w1 d r1'])(
  'with siblings, %s misses a write of its own',
  (script) => {
    expect(judge('read-your-writes', script, { siblings: true }).verdict).toBe('violated');
  },
);

const witnessIn = (finding: Finding): readonly string[] =>
  finding.verdict === 'violated' ? finding.witness.operations.map(labelOf) : [];

test.for(['linearizable', 'causal', 'read-your-writes', 'staleness', 'lost-writes'])(
  '%s: the witness shows that a delete came too early',
  (name) => {
    expect(witnessIn(judge(name, 'd w1 r'))).toEqual(['delete x @n1', 'write x=1 @n1', 'read x → nil @n1']);
  },
);

test('the witness of a long fork has both writers, and not those of older elements', () => {
  const history = lanes`
    1: |- append x 0 -||- append x 1 -||- read x → [0 1], read y → [] -|
    2:                 |- append y 2 -||- read x → [0], read y → [2] -|`;
  const finding = judgeHistory(snapshotIsolation, subjectOf(history), never);
  expect(witnessIn(finding)).toEqual(history.operations.slice(1).map(labelOf));
});

test('one repeated element does not hide a violation in a long history', () => {
  const script = `a1 a1 ${'r[1,1] '.repeat(500)}a2 a3 r[1,1,3]`;
  expect(judge('consistent-prefix', script).verdict).toBe('violated');
});
