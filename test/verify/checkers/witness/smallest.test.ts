import { expect, test } from 'vitest';
import { checkers } from '../../../../src/verify/checkers/checkers.ts';
import type { Checker } from '../../../../src/verify/checkers/checker.ts';
import { judgeHistory, reasonNotApplicable } from '../../../../src/verify/checkers/judge.ts';
import { subjectOf, type SubjectKind, type Subject } from '../../../../src/verify/checkers/subject.ts';
import { linearizable } from '../../../../src/verify/checkers/linearizability/linearizable.ts';
import { sequential } from '../../../../src/verify/checkers/linearizability/sequential.ts';
import { labelOf } from '../../../../src/verify/checkers/words.ts';
import type { Operation } from '../../../../src/verify/history/operation.ts';
import { readHistory } from '../../../../src/verify/history/read-history.ts';
import type { Value } from '../../../../src/verify/history/value.ts';
import { fc } from '../../../support/property.ts';
import { inRealTime, inSession, someOrderExplains } from '../brute.ts';
import { never } from '../session-suite.ts';
import { anyOf, oneOf, smallHistories, type Shape } from '../small-histories.ts';

/** These operations as a history of their own, in which what they saw was written at some time by somebody. */
function historyOf(some: readonly Operation[], kind: SubjectKind): Subject {
  const isCollection = kind === 'list' || kind === 'set';
  const shownBy = ({ f, input, output, outcome }: Operation): readonly Value[] => {
    if (outcome !== 'ok' || (f !== 'read' && f !== 'cas')) return [];
    const shown = f === 'cas' ? (input as readonly Value[])[0]! : output;
    return isCollection ? ((shown ?? []) as readonly Value[]) : shown === null ? [] : [shown];
  };
  const writtenBy = ({ f, input }: Operation): readonly Value[] =>
    f === 'read' ? [] : f === 'cas' ? [(input as readonly Value[])[1]!] : [input];
  const of = ({ key }: Operation, value: Value): string => JSON.stringify([key, value]);
  // A cas finds what another operation wrote, though it may write the same.
  const isWritten = (text: string, reader: Operation): boolean =>
    some.some((one) => one !== reader && writtenBy(one).some((value) => of(one, value) === text));
  const missing = [
    ...new Set(
      some.flatMap((one) =>
        shownBy(one)
          .map((value) => of(one, value))
          .filter((text) => !isWritten(text, one)),
      ),
    ),
  ];
  const f = kind === 'list' ? 'append' : kind === 'set' ? 'add' : 'write';
  const others = missing.map((text, i): Operation => {
    const [key, input] = JSON.parse(text) as [string | null, Value];
    const who = { process: 100 + i, session: `other ${i}`, node: null, final: false, line: 0 };
    const when = { start: i, end: Infinity, startMs: null, endMs: null };
    return { id: i, f, key, input, output: input, outcome: 'info', ...who, ...when };
  });
  const named = some.map((one, i) => ({
    ...one,
    id: missing.length + i,
    start: missing.length + one.start,
    end: missing.length + one.end,
  }));
  return subjectOf({ header: {}, operations: [...others, ...named], keyed: false }, { kind });
}

const register: Shape = { fs: { read: 4, write: 3 }, read: oneOf, nodes: ['n1', 'n2'] };
const list: Shape = {
  fs: { read: 4, append: 3 },
  unique: true,
  nodes: ['n1', 'n2'],
  read: (written, pick) =>
    pick % 5 === 0
      ? written.toReversed()
      : written.slice(pick % 4 === 0 ? 1 : 0, written.length - (pick % 3)),
};
const shapes: readonly (readonly [SubjectKind, Shape])[] = [
  ['register', register],
  ['register', { ...register, unique: true, keys: ['x', 'y'], read: anyOf }],
  ['cas-register', { ...register, fs: { read: 3, write: 2, cas: 3 } }],
  ['list', list],
  ['set', { ...list, fs: { read: 4, add: 3 } }],
];

async function violations(
  [kind, shape]: (typeof shapes)[number],
  checker: Checker,
  onViolated: (witness: readonly Operation[], all: readonly Operation[]) => void,
  numRuns: number,
): Promise<number> {
  let count = 0;
  await fc.assert(
    fc.property(smallHistories(shape), (history) => {
      const finding = judgeHistory(checker, subjectOf(history, { kind }), never);
      if (finding.verdict !== 'violated') return;
      count += 1;
      const { operations } = finding.witness;
      for (const operation of operations) expect(history.operations).toContain(operation);
      onViolated(operations, history.operations);
    }),
    { numRuns },
  );
  return count;
}

test.for(
  checkers.filter((checker) => checker.isSmall !== true).map((checker) => [checker.name, checker] as const),
)('%s: what is shown breaks the claim by itself', async ([, checker]) => {
  for (const shape of shapes) {
    const [kind] = shape;
    if (reasonNotApplicable(checker, historyOf([], kind)) !== null) continue;
    await violations(
      shape,
      checker,
      (witness) => {
        if (witness.some(({ outcome }) => outcome === 'fail') || witness.length < 2) return;
        const { verdict } = checker.check(historyOf(witness, kind), never);
        expect(verdict, JSON.stringify(witness)).toBe('violated');
      },
      150,
    );
  }
});

/** Reads of these say nothing of whose writes they saw: all others may have taken effect at any time. */
test.for([
  ['a counter that goes down', [...adds(300), '9 read 300', '9 read 299'], ['read → 300', 'read → 299']],
  ['more than was added', [...adds(9), '9 add -1', '9 read 9', '8 read 3'], ['add -1', 'read → 9']],
  ['a string', ['1 write a', '1 append b', '2 write q', '3 read ab', '3 read a'], ['read → ab', 'read → a']],
  ['a lock', ['1 acquire', '1 release', '2 acquire', '3 acquire'], ['acquire', 'acquire', 'acquire']],
] as const)('sequential, %s: the fewest operations', ([, lines, shown]) => {
  const events = lines.flatMap((line) => {
    const [process, f, text = 'null'] = line.split(' ');
    const value = /^(-?\d+|null)$/.test(text) ? (JSON.parse(text) as number | null) : text;
    const event = { process: Number(process), f, value };
    return [
      { ...event, type: 'invoke' },
      { ...event, type: 'ok' },
    ];
  });
  const history = readHistory(events.map((event) => `${JSON.stringify(event)}\n`).join(''));
  const finding = judgeHistory(sequential, subjectOf(history), never);
  const operations = finding.verdict === 'violated' ? finding.witness.operations : [];
  expect(operations.map(labelOf)).toEqual(shown);
});

test('linearizable: a cas that changes nothing is not shown in place of the write that it found', () => {
  const history = readHistory(`{:type :invoke :process 0 :f :write :value 3}
{:type :ok :process 0 :f :write :value 3}
{:type :invoke :process 1 :f :read :value nil}
{:type :invoke :process 0 :f :cas :value [3 3]}
{:type :ok :process 0 :f :cas :value [3 3]}
{:type :ok :process 1 :f :read :value nil}`);
  const finding = judgeHistory(linearizable, subjectOf(history), never);
  const operations = finding.verdict === 'violated' ? finding.witness.operations : [];
  expect(operations.map(({ f }) => f)).toEqual(['write', 'read']);
});

function adds(count: number): readonly string[] {
  return Array.from({ length: count }, (_, i) => `${i % 5} add 1`);
}

/** Every smaller choice of operations, each read with its write, has an order. */
test.for([
  ['linearizable', inRealTime],
  ['sequential', inSession],
] as const)('%s: no fewer operations are as impossible, by trying every order', async ([name, before]) => {
  const checker = checkers.find((one) => one.name === name)!;
  const impossible = (some: readonly Operation[], kind: SubjectKind): boolean =>
    !someOrderExplains(historyOf(some, kind), before);
  for (const shape of shapes) {
    const [kind] = shape;
    const count = await violations(
      shape,
      checker,
      (witness, all) => {
        if (witness.length < 2 || witness.some(({ outcome }) => outcome === 'fail')) return;
        expect(impossible(witness, kind)).toBe(true);
        // Several writes of one value can do what one at an unknown time cannot.
        if (shape[1].unique !== true) return;
        // The writes of what the others saw are named too, although the contradiction holds without them.
        const isSource = ({ f, key, input }: Operation): boolean =>
          f !== 'read' &&
          witness.some((one) => one.f === 'read' && one.key === key && [one.output].flat().includes(input));
        const core = witness.filter((one) => !isSource(one));
        const fewer = core.map((left) => witness.filter((one) => one !== left));
        const pairs = all.flatMap((a, i) => all.slice(i + 1).map((b) => [a, b]));
        const smaller = core.length === 3 ? pairs : fewer;
        for (const some of smaller.filter((one) => one.every(({ outcome }) => outcome !== 'fail'))) {
          expect(impossible(some, kind), JSON.stringify({ witness, some })).toBe(false);
        }
      },
      200,
    );
    expect(count).toBeGreaterThan(10);
  }
});
