/**
 * Requires that a user's nodes keep writes and pass them on, because the weak consistency properties allow nodes that
 * do neither. Example: nodes that never exchange a message give monotonic reads to each client that stays at one node.
 * They fail here, because no read at n1 ever shows a value that was written at n0 or n2.
 *
 * `subject.steps` has the reads and writes of single keys, for each operation.
 */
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

/** For counters, whose reads do not say whose additions they show: the nodes must at least send each other a message. */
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
    const showsOtherTransaction = ({ id }: Operation): boolean => {
      const steps = subject!.steps[id]!;
      const ownValues = new Set(steps.flatMap(({ kind, value }) => (kind === 'read' ? [] : [value])));
      return steps.some((step) =>
        valuesSeen(step, subject!.kind).some((value) => value !== null && !ownValues.has(value)),
      );
    };
    if (done.some(showsOtherTransaction)) return { verdict: 'valid', seen: done.length };
    const missed = listMissedWrites(subject!, done, done);
    const why = 'no read showed the write of another transaction';
    return missed.length < minTries ? unknown(why) : violated(null, [why], chooseWitness(subject!, missed));
  },
};

/** Each node that serves reads must show some value that a client has given to another node. */
export const replicates: Demand = {
  ...exchangesMessages,
  judge(run, outOfTime) {
    const subject = run.subject!;
    const writers = indexWriters(subject);
    const worst = findWorst(run.nodes.map((node) => judgeNode(subject, writers, node)));
    if (worst.verdict !== 'valid') return worst;

    // No node has missed a write, but at least one read must prove that replication happened.
    if (subject.operations.some((read) => isOk(read) && showsRemoteWrite(subject, writers, read)))
      return worst;
    return run.messages === 0
      ? exchangesMessages.judge(run, outOfTime)
      : unknown('no read shows a write that another node took; let each node serve or forward requests');
  },
};

/** By `key value`: the operation that wrote it. */
type Writers = ReadonlyMap<string, Operation>;

function indexWriters({ operations, steps }: Subject): Writers {
  const writers = new Map<string, Operation>();
  for (const operation of operations)
    for (const { kind, key, value } of steps[operation.id]!)
      if (kind !== 'read') writers.set(`${key} ${formatValue(value)}`, operation);
  return writers;
}

function showsRemoteWrite({ steps, kind }: Subject, writers: Writers, read: Operation): boolean {
  for (const step of steps[read.id]!) {
    for (const value of valuesSeen(step, kind)) {
      const writerNode = writers.get(`${step.key} ${formatValue(value)}`)?.node ?? null;
      if (writerNode !== null && writerNode !== read.node) return true;
    }
  }
  return false;
}

function judgeNode(subject: Subject, writers: Writers, node: string): Finding {
  const reads = subject.operations.filter((read) => read.node === node && isOk(read));
  if (reads.some((read) => showsRemoteWrite(subject, writers, read)))
    return { verdict: 'valid', seen: reads.length };

  const remoteWrites = [...writers.values()].filter((write) => isOk(write) && write.node !== node);
  const missed = listMissedWrites(subject, reads, remoteWrites);
  // The node may be the only one that takes writes, or it may send all readers away.
  if (missed.length === 0) return { verdict: 'valid', seen: 0 };
  const why = `no read at ${node} showed a write that another node had taken`;
  const after = `${count(missed.length, 'read')} came after such a write`;
  if (missed.length < minTries) return unknown(`${why}, but only ${after}`);

  // A node may send its writes only every few seconds, so they get `quietMs` to arrive.
  const firstWriteMs = missed.reduce((min, [write]) => Math.min(min, write.endMs!), Infinity);
  if (reads.at(-1)!.startMs! - firstWriteMs < quietMs)
    return unknown(
      `${why}, but a node has ${formatDuration(quietMs)} for that, so the run needs a longer --time-limit`,
    );
  return violated(null, [`${why}, although ${after}`], chooseWitness(subject, missed));
}

type MissedWrite = readonly [write: Operation, read: Operation];

/** Chooses the example for the verdict. It prefers a read that shows nothing, because any value may look right. */
function chooseWitness({ steps, kind }: Subject, missed: readonly MissedWrite[]): MissedWrite {
  const showsNothing = ([write, read]: MissedWrite): boolean =>
    steps[read.id]!.some(
      (step) =>
        step.kind === 'read' &&
        valuesSeen(step, kind).every((value) => value === null) &&
        steps[write.id]!.some((written) => written.kind !== 'read' && written.key === step.key),
    );
  return missed.findLast(showsNothing) ?? missed.at(-1)!;
}

/** For each read whose key had one of these writes before it: that write, and the read. */
function listMissedWrites(
  { steps }: Subject,
  reads: readonly Operation[],
  writes: readonly Operation[],
): readonly MissedWrite[] {
  // By key: the write that ended first. The latest writes come first here, and are overwritten.
  const firstWrites = new Map<string, Operation>();
  for (const write of writes.toSorted((a, b) => b.end - a.end))
    for (const { kind, key } of steps[write.id]!) if (kind !== 'read') firstWrites.set(key, write);

  const missed: MissedWrite[] = [];
  for (const read of reads) {
    const readSteps = steps[read.id]!.filter(({ kind }) => kind === 'read');
    const candidates = readSteps.map(({ key }) => firstWrites.get(key));
    const write = candidates.find((candidate) => candidate !== undefined && candidate.end < read.start);
    if (write !== undefined) missed.push([write, read]);
  }
  return missed;
}
