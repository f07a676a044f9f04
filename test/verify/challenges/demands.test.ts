import { describe, expect, test } from 'vitest';
import { listDemands } from '../../../src/verify/challenges/challenge.ts';
import { writtenValues, demandClaim, distinctIds, finalSum } from '../../../src/verify/challenges/claims.ts';
import {
  demandEachNode,
  overwrites,
  servesDuringFaults,
} from '../../../src/verify/challenges/course-demands.ts';
import type { ChallengeRun, Demand } from '../../../src/verify/challenges/demand.ts';
import { demandAvailability, demandRecovery, serves } from '../../../src/verify/challenges/progress.ts';
import { exchangesMessages, remembers, replicates } from '../../../src/verify/challenges/replication.ts';
import { noReturn, trueMismatches } from '../../../src/verify/challenges/single-values.ts';
import { judgeDemands } from '../../../src/verify/challenges/verdict.ts';
import { answersReads } from '../../../src/verify/challenges/waiting-reads.ts';
import { timeIsUp, unknown } from '../../../src/verify/checkers/checker.ts';
import { subjectOf, type SubjectKind } from '../../../src/verify/checkers/subject.ts';
import { findMessageWorkload } from '../../../src/verify/workloads/messages/message-workloads.ts';
import { lanes } from '../checkers/lanes.ts';

/** The operations follow each other, and the i-th begins at 2i ms. Each is a bar of `lanes`, with `x` or `?` after it unless it is ok. */
function runOf(
  kind: SubjectKind | null,
  labels: readonly string[],
  more: Partial<ChallengeRun> = {},
): ChallengeRun {
  const bars = labels.map((label) =>
    / [x?]$/.test(label) ? `|- ${label.slice(0, -1)}-${label.at(-1)}` : `|- ${label} -|`,
  );
  const rows = bars.map((bar, i) => `${i}:`.padEnd(5 + bars.slice(0, i).join(' ').length + i) + bar);
  const history = lanes([rows.join('\n')] as unknown as TemplateStringsArray);
  const { operations } = history;
  const timed = operations.filter(({ final }) => !final);
  return {
    nodes: ['n0', 'n1'],
    operations,
    timed,
    afterHeal: timed,
    subject: kind && subjectOf(history, { kind }),
    faults: [],
    scripted: [],
    scriptedFaults: [],
    hasErrorReply: ({ outcome }) => outcome === 'fail',
    hasTimedOut: ({ outcome }) => outcome === 'info',
    messages: 100,
    serviceRequests: 0,
    wasAnswered: ({ outcome }) => outcome !== 'info',
    wasServed: ({ outcome, f }) => outcome === 'ok' || (outcome === 'fail' && f === 'cas'),
    describeError: ({ node }) => `${node} said no`,
    ...more,
  };
}

const times = (length: number, label: string) => Array.from({ length }, () => label);
const judgeAll = (demands: readonly Demand[], run: ChallengeRun) => judgeDemands(demands, run, () => 0);
const judge = (demand: Demand, run: ChallengeRun) => judgeAll([demand], run)[0]!;
const [write, read] = ['write k=1 @n0', 'read k → 1 @n1'];

describe('progress', () => {
  test.for([
    ['a tenth of the requests', 'valid', serves, [write, ...times(9, `${write} x`)]],
    ['less than a tenth', 'violated', serves, [write, ...times(10, `${write} ?`)]],
    ['reads, but no write', 'violated', serves, [read, read, ...times(10, `${write} x`)]],
    ['writes, but no cas', 'violated', serves, [write, write, ...times(10, 'cas k 1=>2 @n0 ?')]],
    ['few tries of a kind', 'unknown', serves, [...times(10, read), `${write} x`]],
    ['few requests', 'unknown', serves, times(9, write)],
    ['one refusal', 'violated', demandAvailability(1), [write, `${read} x`]],
    ['a cas that found another value', 'valid', demandAvailability(1), [write, 'cas k 2=>3 @n0 x']],
    [
      'exactly the share',
      'valid',
      demandAvailability(0.28),
      [...times(7, write), ...times(18, `${write} x`)],
    ],
    ['a follower that refuses', 'valid', demandRecovery(false), [write, `${read} x`]],
    ['a silent node', 'violated', demandRecovery(false), [write, `${read} ?`]],
    [
      'a node that answers its final read',
      'valid',
      demandRecovery(true),
      [write, `${read} ?`, `${read} final`],
    ],
    ['only reads after the heal', 'violated', demandRecovery(false), [`${write} x`, read]],
    ['a refused final read', 'violated', demandRecovery(true), [write, `${read} final x`]],
    ['no write after the heal', 'unknown', demandRecovery(false), [read]],
    ['a value from another node', 'valid', replicates, [write, ...times(10, 'read k → nil @n1'), read]],
    ['few reads that miss a write', 'unknown', replicates, [write, 'read k → nil @n1']],
  ] as const)('%s: %s', ([, verdict, demand, labels]) => {
    expect(judge(demand, runOf('cas-register', labels)).verdict).toBe(verdict);
  });

  test.for([
    ['a cas that must have matched', 'violated', trueMismatches, ['write k=1 @n0', 'cas k 1=>2 @n0 x']],
    [
      'a cas after another write',
      'valid',
      trueMismatches,
      ['write k=1 @n0', 'write k=3 @n0', 'cas k 1=>2 @n0 x'],
    ],
    [
      'a cas after an unknown write',
      'valid',
      trueMismatches,
      ['write k=3 @n0 ?', 'write k=1 @n0', 'cas k 1=>2 @n0 x'],
    ],
    [
      'a cas after an unknown write that is over',
      'violated',
      trueMismatches,
      ['write k=3 @n0 ?', 'read k → 3 @n0', write, 'cas k 1=>2 @n0 x'],
    ],
    ['a write that its node ignores', 'violated', overwrites, [write, read, 'write k=2 @n1', read]],
    ['a write that loses to one of another node', 'valid', overwrites, [write, 'write k=2 @n1', read]],
    ['a value that comes back', 'violated', noReturn, [write, 'write k=2 @n0 ?', 'read k → 2 @n0', read]],
    ['a key that vanishes', 'violated', noReturn, [`${write} ?`, read, 'read k → nil @n0']],
    ['a write that shows late', 'valid', noReturn, [write, 'write k=2 @n0 ?', read, 'read k → 2 @n0']],
    ['a value from nowhere', 'violated', writtenValues, ['write k=1 @n0', 'read k → 7 @n0']],
    ['no node with all final reads', 'unknown', demandRecovery(false), [write, `${read} final x`]],
    ['a node that forgets', 'violated', remembers, [write, ...times(10, 'read k → nil @n0')]],
    ['a node that remembers', 'valid', remembers, [write, read]],
  ] as const)('%s: %s', ([, verdict, demand, labels]) => {
    expect(judge(demand, runOf('cas-register', labels)).verdict).toBe(verdict);
  });

  test('a counter that always shows 0 proves nothing, and without messages it fails', () => {
    const labels = [...times(10, 'incr 0 @n0'), 'read → 0 @n0 final', 'read → 0 @n1 final'];
    expect(judge(finalSum, runOf('counter', labels)).verdict).toBe('unknown');
    expect(judge(exchangesMessages, runOf('counter', labels, { messages: 0 })).verdict).toBe('violated');
  });

  test('a write at the node that is cut off shows no failover', () => {
    const faults = [{ line: 'isolate n0', fromMs: 0, toMs: 9 }];
    const run = runOf(null, [write, 'write k=2 @n1 x', 'write k=3 @n1 x'], { faults });
    expect(judge(servesDuringFaults, run).verdict).toBe('violated');
  });

  test.for([
    ['kill n1', 'valid'],
    ['isolate n1', 'violated'],
    ['link n0:n1 --delay 5s', 'violated'],
  ] as const)('a node that serves no read after `%s`: %s', ([line, verdict]) => {
    const run = runOf(null, ['read k → 1 @n0', `${read} x`, `${read} x`], {
      faults: [{ line, fromMs: 0, toMs: 9 }],
    });
    expect(judge(demandEachNode('read'), run).verdict).toBe(verdict);
  });

  test('a value that comes back is shown with the unfinished write that it hides', () => {
    const { sentence, operations } = judge(
      noReturn,
      runOf('register', [write, 'write k=2 @n0 ?', 'read k → 2 @n0', read]),
    );
    expect(sentence).toMatch(/; "write k=2 @n0.* was still unfinished\.$/);
    expect(operations).toHaveLength(4);
  });

  test('a node has 10 s to show a write of another one', () => {
    const run = runOf('cas-register', [
      write,
      ...times(10, 'read k → nil @n1'),
      'write k=2 @n1',
      'read k → 2 @n1',
    ]);
    expect(judge(replicates, run).verdict).toBe('unknown');
    Object.assign(run.operations.at(-1)!, { startMs: 10_100 });
    expect(judge(replicates, run)).toMatchObject({
      verdict: 'violated',
      operations: [{ input: 1 }, { output: null }],
    });
  });

  test('one node that serves alone has not shown that it replicates', () => {
    const labels = ['write k=1 @n0', 'read k → 1 @n0', 'read k → nil @n1 x'];
    const verdicts = [0, 100].map(
      (messages) => judge(replicates, runOf('cas-register', labels, { messages })).verdict,
    );
    expect(verdicts).toEqual(['violated', 'unknown']);
  });

  test('a failure is one sentence with the last error, and shows that operation', () => {
    const run = runOf(null, [write, ...times(10, `${read} x`)]);
    expect(judge(demandAvailability(0.55), run)).toMatchObject({
      sentence:
        'The nodes must serve 55% of the requests: 1 of 11 requests succeeded; in one such case, n1 said no.',
      operations: [run.operations.at(-1)],
    });
  });

  test("the example is the program's own error, also if a node is down at the end", () => {
    const run = runOf(null, [...times(5, `${write} x`), ...times(5, `${read} ?`)]);
    expect(judge(serves, run)).toMatchObject({
      sentence: expect.stringContaining('n0 said no'),
      operations: [run.operations[4]],
    });
  });

  test("the program's own error also explains a fault without progress, and a missing final read", () => {
    const faults = [{ line: 'kill n1', fromMs: 0, toMs: 20 }];
    const run = runOf(null, [`${write} ?`, `${write} ?`, `${write} x`, `${write} ?`], { faults });
    expect(judge(servesDuringFaults, run).operations).toEqual([run.operations[2]]);
    expect(judge(demandRecovery(true), runOf(null, [`${read} x`, `${read} final x`])).sentence).toContain(
      'n1 did not serve a final read; at an earlier read, n1 said no',
    );
  });

  test.for([
    ['served', ['', '', ''], 0, 'valid'],
    ['refused', [' x', ' x', ' x'], 0, 'valid'],
    ['unanswered', [' ?', ' ?', ' ?'], 0, 'violated'],
    ['unanswered twice', [' ?', ' ?', '', '', ''], 0, 'valid'],
    ['unanswered, but whose writes came late', [' ?', ' ?', ' ?'], 1000, 'unknown'],
  ] as const)('waiting reads that are %s', ([, endings, lagMs, verdict]) => {
    const run = runOf(
      null,
      endings.flatMap((ending, i) => [`write k=${i} @n0`, `read k → ${i} @n1${ending}`, `read k → ${i} @n1`]),
    );
    for (const [i, operation] of run.operations.entries())
      Object.assign(operation, i % 3 === 2 ? { endMs: operation.endMs! + lagMs } : { session: 'writer' });
    expect(judge(answersReads, { ...run, scripted: run.operations }).verdict).toBe(verdict);
  });

  test('the answers to one client do not decide the waiting reads of another', () => {
    const run = runOf(
      null,
      ['', '', '', ' ?'].flatMap((ending, i) => [`write k=${i} @n0`, `read k → ${i} @n1${ending}`]),
    );
    for (const [i, operation] of run.operations.entries())
      Object.assign(operation, { session: i < 6 ? 'served' : 'waiting' });
    expect(judge(answersReads, { ...run, scripted: run.operations }).verdict).toBe('unknown');
  });

  test('requests that got no answer long before a fault are no misses in it', () => {
    const faults = [{ line: 'kill n1', fromMs: 20, toMs: 30 }];
    expect(judge(servesDuringFaults, runOf(null, times(3, `${write} ?`), { faults })).verdict).toBe(
      'unknown',
    );
  });

  test('a write must begin and succeed during each fault', () => {
    const during = (fromMs: number, toMs: number) =>
      judge(
        servesDuringFaults,
        runOf(null, [write, `${write} x`, `${write} x`, write], {
          faults: [{ line: 'kill n1', fromMs, toMs }],
        }),
      );
    const verdicts = [during(1, 8), during(1, 7), during(3, 6), during(8, 9)].map(({ verdict }) => verdict);
    expect(verdicts).toEqual(['valid', 'violated', 'unknown', 'unknown']);
  });
});

describe('claims', () => {
  test('a lost element that an earlier read has shown is only missing from the final reads', () => {
    const run = runOf('set', ['add 1 @n0', 'read → [1] @n0', 'read → [] @n0 final']);
    expect(judge(demandClaim('lost-writes'), run).sentence).toContain('and no final read shows it');
  });

  test.for([
    [['generate a @n0', 'generate b @n1', 'generate a @n1 ?'], 'valid'],
    [['generate a @n0', 'generate b @n1', 'generate a @n1'], 'violated'],
    [['generate a @n0'], 'unknown'],
  ] as const)('ids %j: %s', ([labels, verdict]) => {
    expect(judge(distinctIds, runOf(null, labels)).verdict).toBe(verdict);
  });

  test('a counter may be behind, and must end with the acknowledged additions and any unknown ones', () => {
    const before = ['incr 3 @n0', 'incr -5 @n0 ?', 'incr 2 @n0 ?', 'incr 1 @n0 x', 'read → 0 @n1'];
    const judgeEnd = (sum: number) =>
      judge(finalSum, runOf('counter', [...before, `read → ${sum} @n1 final`]));
    const sums = [-3, -2, -1, 0, 1, 2, 3, 4, 5, 6];
    expect(sums.filter((sum) => judgeEnd(sum).verdict !== 'violated')).toEqual([-2, 0, 3, 5]);
    expect(judge(finalSum, runOf('counter', before)).verdict).toBe('unknown');
  });

  test.for([
    ['a read of an aborted write', 'read-committed', ['write x=1, write y=1 x', 'read x → 1, read y → nil']],
    [
      'a read of an overwritten write',
      'read-committed',
      ['write x=1, write x=2', 'read x → 1, read y → nil'],
    ],
    ['a value from nowhere', 'read-uncommitted', ['read x → 0, read y → nil']],
    ['half of a transaction', 'snapshot-isolation', ['write x=1, write y=1', 'read x → 1, read y → nil']],
    ['write skew', 'serializable', ['read x → nil, write y=1', 'read y → nil, write x=1']],
    ['a stale read', 'strict-serializable', ['write x=1, write y=1', 'read x → nil, read y → nil']],
  ] as const)('%s breaks %s, and nothing weaker', ([, name, labels]) => {
    const judged = judge(demandClaim('strict-serializable'), runOf('register', labels));
    expect(judged).toMatchObject({ name, verdict: 'violated' });
  });

  test('a cycle of writes breaks read-uncommitted', () => {
    const labels = ['append x 1, append y 1', 'append x 2, append y 2', 'read x → [1 2], read y → [2 1]'];
    expect(judge(demandClaim('read-uncommitted'), runOf('list', labels)).verdict).toBe('violated');
  });
});

describe('the verdict', () => {
  const demandsOf = (name: string) =>
    listDemands(findMessageWorkload(name)!, { isolation: 'serializable', availability: null });
  const listVerdicts = (name: string, run: ChallengeRun) =>
    judgeAll(demandsOf(name), run).map((one) => `${one.name} ${one.verdict}`);

  test('names the weakest promise, and ends there', () => {
    const run = runOf('cas-register', [write, ...times(8, read), 'read k → nil @n1']);
    expect(listVerdicts('lin-kv', run)).toEqual([
      'serves valid',
      'replicates valid',
      'recovers valid',
      'staleness violated',
    ]);
  });

  test.for([
    ['kill n1', [read], 'either lost it or applied older writes over it'],
    ['kill n1', ['read k → nil @n1'], 'lost it'],
    ['kill n1', ['read k → 2 @n1', read], null],
    ['kill n0', [read], null],
    ['isolate n1', [read], null],
  ] as const)('after `%s` and %j, blames a crash: %s', ([line, after, cause]) => {
    const run = runOf('register', [write, 'write k=2 @n0', 'read k → 2 @n1', ...after], {
      faults: [{ line, fromMs: 5.2, toMs: 5.8 }],
    });
    expect(judge(demandClaim('consistent-prefix'), run).sentence).toContain(
      cause === null ? 'out of their order' : `n1 had \`k\` = 2 before its crash, and ${cause};`,
    );
  });

  test('fails a set whose nodes each keep their own elements, although none is lost', () => {
    const labels = ['add 1 @n0', 'add 2 @n1', 'read → [1] @n0 final', 'read → [2] @n1 final'];
    expect(listVerdicts('g-set', runOf('set', labels)).slice(-2)).toEqual([
      'lost-writes valid',
      'convergence violated',
    ]);
    expect(judge(demandClaim('convergence'), runOf('set', labels)).sentence).toMatch(/: n1 lacks 1\.$/);
  });

  test('takes a weaker violation if the search for the stronger claim finds no end', () => {
    const endless = { ...demandClaim('linearizable'), judge: () => unknown(timeIsUp) };
    expect(judge(endless, runOf('cas-register', [write, 'read k → nil @n1'])).name).toBe('staleness');
    const { verdict, sentence } = judge(endless, runOf('cas-register', [write, read]));
    expect(verdict).toBe('unknown');
    expect(sentence).not.toContain('--budget');
  });
});
