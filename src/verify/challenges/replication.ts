/** The demands that nodes keep writes and pass them on. The weak claims allow nodes that do neither. */
import { formatDuration } from '../../lib/duration.ts';
import { count } from '../../lib/text.ts';
import { unknown, violated, type Finding } from '../checkers/checker.ts';
import { valuesSeen } from '../checkers/values/provenance.ts';
import type { Subject } from '../checkers/subject.ts';
import type { Operation } from '../history/operation.ts';
import { formatValue } from '../history/value.ts';
import { quietMs } from '../workloads/messages/message-workload.ts';
import type { Demand } from './demand.ts';
import { findWorst, isOk, minTries } from './progress.ts';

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
    return missed.length < minTries ? unknown(why) : violated(null, [why], chooseWitness(subject!, missed));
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
      if (missed.length < minTries) return unknown(`${why}, but only ${after}`);
      const firstMs = missed.reduce((min, [write]) => Math.min(min, write.endMs!), Infinity);
      // A node may send its writes only every few seconds.
      return reads.at(-1)!.startMs! - firstMs < quietMs
        ? unknown(
            `${why}, but a node has ${formatDuration(quietMs)} for that, so the run needs a longer --time-limit`,
          )
        : violated(null, [`${why}, although ${after}`], chooseWitness(subject!, missed));
    });
    const worst = findWorst(findings);
    if (worst.verdict !== 'valid' || operations.some((one) => isOk(one) && showsForeign(one))) return worst;
    return messages === 0
      ? exchangesMessages.judge(run, outOfTime)
      : unknown('no read shows a write that another node took; let each node serve or forward requests');
  },
};

type MissedWrite = readonly [write: Operation, read: Operation];

/** A read that shows any value may look right, so one that shows none comes first. */
function chooseWitness({ steps, kind }: Subject, missed: readonly MissedWrite[]): MissedWrite {
  const showsNothing = ([write, read]: MissedWrite): boolean =>
    steps[read.id]!.some(
      (step) =>
        step.kind === 'read' &&
        valuesSeen(step, kind).every((value) => value === null) &&
        steps[write.id]!.some((own) => own.kind !== 'read' && own.key === step.key),
    );
  return missed.findLast(showsNothing) ?? missed.at(-1)!;
}

/** For each read whose key had one of these writes before it: that write, and the read. */
function listMissedWrites(
  { steps }: Subject,
  reads: readonly Operation[],
  writes: readonly Operation[],
): readonly MissedWrite[] {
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
