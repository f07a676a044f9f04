/** The demands that the nodes do any work. A history in which nothing happens breaks no claim. */
import { count } from '../../lib/text.ts';
import { unknown, violated, type Finding } from '../checkers/checker.ts';
import { valuesSeen } from '../checkers/provenance.ts';
import type { Operation } from '../history/operation.ts';
import { formatValue, isList } from '../history/value.ts';
import type { ChallengeRun, Demand } from './demand.ts';

/** With fewer tries than this, a lack of successes may be bad luck. */
const leastTries = 10;
const leastShare = 0.1;

function isOk({ outcome }: Operation): boolean {
  return outcome === 'ok';
}

export function isChange({ f, input }: Operation): boolean {
  return f === 'txn' ? isList(input) && input.some((step) => isList(step) && step[0] !== 'r') : f !== 'read';
}

/** `failed` are operations that did not succeed. The last one stands for all. */
export function blame(run: ChallengeRun, why: string, failed: readonly Operation[]): Finding {
  const last = failed.at(-1)!;
  return violated(null, [`${why}; in the last such case, ${run.describeError(last)}`], [last]);
}

function requireShare(
  run: ChallengeRun,
  operations: readonly Operation[],
  share: number,
  of: string,
  isDone: (operation: Operation) => boolean = isOk,
): Finding {
  const done = operations.filter(isDone).length;
  if (done > 0 && done / operations.length >= share) return { verdict: 'valid', seen: done };
  const why = `${done} of ${operations.length} ${of} succeeded`;
  if (operations.length === 0 || (share < 1 && operations.length < leastTries)) return unknown(`only ${why}`);
  return blame(
    run,
    why,
    operations.filter((one) => !isDone(one)),
  );
}

/** `findings` is not empty. */
export function findWorst(findings: readonly Finding[]): Finding {
  const find = (wanted: Finding['verdict']): Finding | undefined =>
    findings.find(({ verdict }) => verdict === wanted);
  return find('violated') ?? find('unknown') ?? findings[0]!;
}

/** A tenth of all requests must be served, or half of one node's share if that is less, and one of each kind. */
export const serves: Demand = {
  name: 'serves',
  broken: 'The nodes serve too few requests',
  judge(run) {
    if (run.timed.length < leastTries)
      return unknown(
        `the clients made ${count(run.timed.length, 'request')}, and a verdict needs ${leastTries}`,
      );
    const wasServed = (one: Operation): boolean => run.wasServed(one);
    const kinds = Map.groupBy(run.timed, (one) =>
      one.f === 'txn' && !isChange(one) ? 'read-only txn' : one.f,
    );
    return findWorst([
      requireShare(run, run.timed, Math.min(leastShare, 0.5 / run.nodes.length), 'requests', wasServed),
      ...[...kinds].map(([f, own]) => requireShare(run, own, 0, `requests of the kind \`${f}\``, wasServed)),
    ]);
  },
};

/** `share` is from 0 to 1. */
export function demandAvailability(share: number): Demand {
  return {
    name: 'availability',
    broken: `The nodes must serve ${share === 1 ? 'every request' : `${Number((share * 100).toFixed(6))}% of the requests`}`,
    judge: (run) => requireShare(run, run.timed, share, 'requests', (one) => run.wasServed(one)),
  };
}

/** A follower may send clients away, so each node must only answer. With `readsEverywhere`, it must also serve reads. */
export function demandRecovery(readsEverywhere: boolean): Demand {
  return {
    name: 'recovers',
    broken: 'The nodes do not serve at the end, without any fault',
    judge(run) {
      const { afterHeal, operations, nodes } = run;
      const changes = afterHeal.filter(isChange);
      if (changes.length === 0) return unknown('no client tried a write after the faults');
      if (!changes.some(isOk))
        return blame(
          run,
          `none of ${count(changes.length, run.subject === null ? 'request' : 'write')} succeeded`,
          changes,
        );
      for (const node of nodes) {
        const asked = afterHeal.filter((one) => one.node === node);
        // Two requests that get no answer use up the time of the test, so a final read counts too.
        const hasRead = operations.some((one) => one.final && one.node === node && isOk(one));
        if (asked.length > 0 && !hasRead && !asked.some((one) => run.wasAnswered(one)))
          return blame(run, `${node} neither served nor refused a request`, asked);
      }
      const unread = operations.find((one) => readsEverywhere && one.final && !isOk(one));
      if (unread !== undefined)
        return violated(null, [`${unread.node} did not serve a final read`], [unread]);
      const finals = Map.groupBy(
        operations.filter(({ final }) => final),
        ({ node }) => node,
      );
      // Only the final reads may show that a key is lost.
      return finals.size === 0 || finals.values().some((own) => own.every(isOk))
        ? { verdict: 'valid', seen: afterHeal.length }
        : unknown('no node served all final reads; the answer for a missing key is the error 20');
    },
  };
}

/** The reads of a counter do not say whose additions they show. */
export const exchangesMessages: Demand = {
  name: 'replicates',
  broken: 'The nodes do not replicate',
  judge: ({ messages, nodes }) =>
    messages === 0
      ? violated(null, ['they sent each other no message'], [])
      : { verdict: 'valid', seen: nodes.length },
};

/** The weak levels of isolation allow a node that forgets each transaction at its end. */
export const remembers: Demand = {
  name: 'remembers',
  broken: 'The nodes keep no data',
  judge({ subject, operations }) {
    const done = operations.filter(isOk);
    const showsOther = ({ id }: Operation): boolean => {
      const steps = subject!.steps[id]!;
      const own = new Set(steps.flatMap(({ kind, value }) => (kind === 'read' ? [] : [value])));
      return steps.some((step) =>
        valuesSeen(step, subject!.kind).some((value) => value !== null && !own.has(value)),
      );
    };
    if (done.some(showsOther)) return { verdict: 'valid', seen: done.length };
    const missed = listMissedWrites(subject!, done, done);
    const why = 'no read showed the write of another transaction';
    return missed.length < leastTries ? unknown(why) : violated(null, [why], missed.at(-1)!);
  },
};

/** Each node that serves reads must show some value that a client has given to another node. */
export const replicates: Demand = {
  ...exchangesMessages,
  judge(run, outOfTime) {
    const { subject, nodes, messages } = run;
    const { operations, steps, kind } = subject!;
    const writers = new Map<string, Operation>();
    for (const one of operations)
      for (const step of steps[one.id]!)
        if (step.kind !== 'read') writers.set(`${step.key} ${formatValue(step.value)}`, one);
    const showsForeign = (read: Operation): boolean =>
      steps[read.id]!.some((step) =>
        valuesSeen(step, kind).some(
          (value) => (writers.get(`${step.key} ${formatValue(value)}`)?.node ?? read.node) !== read.node,
        ),
      );
    const findings = nodes.map((node): Finding => {
      const reads = operations.filter((one) => one.node === node && isOk(one));
      if (reads.some(showsForeign)) return { verdict: 'valid', seen: reads.length };
      const missed = listMissedWrites(
        subject!,
        reads,
        [...writers.values()].filter((one) => isOk(one) && one.node !== node),
      );
      // The node may be the only one that takes writes, or it may send all readers away.
      if (missed.length === 0) return { verdict: 'valid', seen: 0 };
      const why = `no read at ${node} showed a write that another node had taken`;
      const after = `${count(missed.length, 'read')} came after such a write`;
      return missed.length < leastTries
        ? unknown(`${why}, but only ${after}`)
        : violated(null, [`${why}, although ${after}`], missed.at(-1)!);
    });
    const worst = findWorst(findings);
    if (worst.verdict === 'violated' || operations.some((one) => isOk(one) && showsForeign(one)))
      return worst;
    if (messages === 0) return exchangesMessages.judge(run, outOfTime);
    return worst.verdict === 'unknown'
      ? worst
      : unknown('no read shows a write that another node took; let each node serve or forward requests');
  },
};

/** For each read whose key had one of these writes before it: that write, and the read. */
function listMissedWrites(
  { steps }: NonNullable<ChallengeRun['subject']>,
  reads: readonly Operation[],
  writes: readonly Operation[],
): readonly (readonly [write: Operation, read: Operation])[] {
  const firsts = new Map<string, Operation>();
  for (const write of writes.toSorted((a, b) => b.end - a.end))
    for (const { kind, key } of steps[write.id]!) if (kind !== 'read') firsts.set(key, write);
  return reads.flatMap((read) => {
    const earlier = steps[read.id]!.flatMap(({ kind, key }) =>
      kind === 'read' ? (firsts.get(key) ?? []) : [],
    );
    const write = earlier.find(({ end }) => end < read.start);
    return write === undefined ? [] : [[write, read] as const];
  });
}
