/**
 * Lost writes: each acknowledged write must be there in the end, unless a later write has overwritten it.
 *
 *     add 1   add 2   final read → [2]             violated: 1 is lost
 *     write x=1   write x=2   final read x → 1     violated: 2 is lost
 *
 * If the history has the positions of its writes and the final logs of the nodes, those decide, and otherwise the reads
 * do. This file counts the elements of sets and lists, and `register-tally.ts` the writes of registers.
 */
import type { Survival } from '../../../replication/log/survival.ts';
import type { Operation } from '../../history/operation.ts';
import { formatValue, type Value } from '../../history/value.ts';
import { nameAlike, unknown, violated, type Checker, type Finding } from '../checker.ts';
import { copyName } from '../values/copies.ts';
import { ElementOutcomes, type ElementOutcome, type ElementReads } from './element-outcomes.ts';
import { logPositionsOf, type LogPositions } from './log-positions.ts';
import { isCollection, findUnwrittenRead } from '../values/provenance.ts';
import {
  createRegisterTally,
  describeLostPosition,
  zeroOfRegister,
  type WriteTally,
  type TallyCounts,
} from './register-tally.ts';
import { byKey, elementsOf, type SubjectKind, type Subject, type TakenStep } from '../subject.ts';
import { describeOperation, ofKey } from '../words.ts';

export const lostWrites: Checker = {
  name: 'lost-writes',
  claim:
    'At the end, every acknowledged write exists exactly once or was overwritten, and no value exists that was never written (the replication logs show this if the history contains them, otherwise the final reads, or the last reads if none are marked as final).',
  source: 'Jepsen’s set, set-full and total-queue checkers; their words for what became of an element',
  takes: ['register', 'cas-register', 'multi-value-register', 'set', 'list'],
  transactions: true,
  isSmall: true,
  minimum: { count: 1, of: 'write acknowledged' },
  check(subject) {
    const unwritten = findUnwrittenRead(subject);
    if (unwritten !== null) return unwritten;

    const isOfElements = isCollection(subject.kind);
    const logPositions = logPositionsOf(subject);
    const registerTally = isOfElements ? null : createRegisterTally(subject, logPositions);
    const tallies = [...byKey(subject)].map(([key, keySteps]) =>
      registerTally === null
        ? tallyElements(key, keySteps, subject, logPositions)
        : registerTally(key, keySteps),
    );
    const figures = sum(isOfElements ? zeroOfCollection : zeroOfRegister, tallies);

    const first = tallies.find(({ finding }) => finding !== null)?.finding;
    if (first?.verdict === 'violated') {
      const lost = tallies.flatMap((tally) => tally.lost).toSorted((a, b) => a.end - b.end);
      return { ...first, figures, lost };
    }

    // A key that is never read again is not known to be kept.
    if (figures.neverRead > 0) {
      const reason = isOfElements
        ? `no ${subject.marksFinal ? 'final read' : 'read'} began after ${figures.neverRead} of ${figures.acknowledged} acknowledged writes`
        : `some key has no ${subject.marksFinal ? 'final read' : 'read that began after its last write had ended'}: what it holds in the end is not known`;
      return { ...unknown(reason), figures };
    }
    if (figures.undecided > 0) {
      return { ...unknown(undecidedText(figures, logPositions!)), figures };
    }

    // With last write wins, a cluster can acknowledge a write and drop it. That looks like a write that was overwritten,
    // so the claim is `valid` only if some read shows each acknowledged value.
    const unread = subject.dropsWrites && !isOfElements ? countUnread(subject) : 0;
    if (unread > 0) {
      const reason = `no read shows ${unread} of ${figures.acknowledged} acknowledged writes, and the cluster keeps only one of several concurrent writes: they may have been overwritten, or dropped`;
      return { ...unknown(reason), figures: { ...figures, neverRead: unread } };
    }

    const seen = tallies.reduce((total, { judged }) => total + judged, 0);
    const of = subject.kind === 'multi-value-register' ? { of: 'write that had to stay' } : {};
    return { verdict: 'valid', seen, ...of, figures };
  },
};

/**
 * `survivors`: acknowledged, and present at the end. `recovered`: unknown, but present. `stale`: missing from a read,
 * but present in a later one. `neverRead`: no read began after it was acknowledged. `undecided`: only a node that did
 * not answer, or whose log is from an older epoch, can have it.
 */
const zeroOfCollection = {
  total: 0,
  acknowledged: 0,
  survivors: 0,
  lost: 0,
  recovered: 0,
  duplicated: 0,
  stale: 0,
  neverRead: 0,
  undecided: 0,
};

/** Counts the acknowledged writes of registers whose values no read shows. */
function countUnread(subject: Subject): number {
  return [...byKey(subject).values()].flatMap((keySteps) => {
    const done = keySteps.filter(({ operation }) => operation.outcome === 'ok');
    const shown = new Set(
      done.flatMap(({ step }) => (step.kind === 'read' ? [formatValue(step.value)] : [])),
    );
    return done.filter(({ step }) => !shown.has(formatValue(step.value)));
  }).length;
}

function undecidedText({ undecided, acknowledged }: TallyCounts, { silent }: LogPositions): string {
  const where =
    silent.length === 0
      ? 'only a node whose log is from an older epoch has them (`replab lost` lists them as stranded)'
      : `${silent.join(', ')} did not answer, and may have them`;
  return `${undecided} of ${acknowledged} acknowledged writes are in no other log: ${where}`;
}

function sum(zeros: TallyCounts, all: readonly WriteTally[]): TallyCounts {
  const total: Record<string, number> = { ...zeros };
  for (const { figures } of all) {
    for (const [name, count] of Object.entries(figures)) total[name] = (total[name] ?? 0) + count;
  }
  return total as TallyCounts;
}

function tallyElements(
  key: string,
  keySteps: readonly TakenStep[],
  { kind, marksFinal }: Subject,
  logPositions: LogPositions | null,
): WriteTally {
  const writes = Map.groupBy(
    keySteps.filter(({ step }) => step.kind !== 'read'),
    ({ step }) => formatValue(step.value),
  );
  const allReads = keySteps.filter(({ step }) => step.kind === 'read');
  const decidingReads = marksFinal ? allReads.filter(({ operation }) => operation.final) : allReads;
  const reads = decidingReads.map(({ operation, step }) => ({ read: operation, ...nameCopies(step.value) }));
  const figures = { ...zeroOfCollection };
  const lost: Operation[] = [];
  let finding: Finding | null = null;

  const maxCount = (element: string): number => (kind === 'set' ? 1 : (writes.get(element)?.length ?? 1));
  for (const { read, counts } of reads) {
    const duplicate = [...counts].find(([element, count]) => count > maxCount(element));
    if (duplicate === undefined) continue;
    const [element, count] = duplicate;
    const why = `${describeOperation(read)} shows ${element} ${count} times, and it can be there ${maxCount(element)} times at most`;
    figures.duplicated += 1;
    finding ??= violated('duplicate element', [why], [read]);
  }

  const outcomes = new ElementOutcomes(reads);
  for (const [element, attempts] of writes) {
    const copies = copiesOf(element, attempts, kind, logPositions);
    for (const [i, { copy, write }] of copies.entries()) {
      const shown = outcomes.seen.get(copy);
      figures.total += 1;
      if (write === null) {
        if (shown !== undefined) figures.recovered += 1;
        continue;
      }
      figures.acknowledged += 1;

      const survival = logPositions?.survivalOf(write) ?? null;
      // The log of a node may contain a write that a final read at this node does not show.
      const contradictingRead =
        survival === 'kept' && shown === undefined
          ? reads.find(({ read }) => read.final && logPositions!.mustShow(read, write))?.read
          : undefined;
      const outcome = elementOutcomeOf(survival, contradictingRead, () =>
        marksFinal ? outcomes.byFinalReads(write, shown) : outcomes.byAllReads(write, shown, copy),
      );
      figures[outcome] += 1;
      if (outcome === 'stale') figures.survivors += 1;
      if (outcome !== 'lost') continue;

      lost.push(write);
      if (finding !== null) continue;
      const writesSoFar = copies.slice(0, i + 1).map((earlier) => earlier.write!);
      finding =
        survival === 'lost'
          ? describeLostPosition(write, logPositions!)
          : describeLostElement(key, copy, writesSoFar, shown, contradictingRead ?? outcomes.lastRead!);
    }
  }
  return { figures, lost, judged: figures.acknowledged, finding };
}

/** The elements of a read, with a name for each copy: `[7 7]` has `7` and `7 (copy 2)`. `counts` is by element. */
function nameCopies(value: Value): {
  readonly copies: readonly string[];
  readonly counts: ReadonlyMap<string, number>;
} {
  const counts = new Map<string, number>();
  const copies: string[] = [];
  for (const element of elementsOf(value).map(formatValue)) {
    const number = (counts.get(element) ?? 0) + 1;
    counts.set(element, number);
    copies.push(copyName(element, number));
  }
  return { copies, counts };
}

/**
 * Decides by the logs if they are known. A write that they contain is kept, unless a final read that has to show it
 * does not.
 */
function elementOutcomeOf(
  survival: Survival | null,
  contradictingRead: Operation | undefined,
  byReads: () => ElementOutcome,
): ElementOutcome {
  if (survival === null) return byReads();
  if (survival !== 'kept') return survival;
  return contradictingRead === undefined ? 'survivors' : 'lost';
}

/**
 * A list has an element as often as it was appended, and equal elements cannot be distinguished. So each acknowledged
 * append accounts for one more copy, first those that the logs still contain. A set has an element once.
 */
function copiesOf(
  element: string,
  attempts: readonly TakenStep[],
  kind: SubjectKind,
  logPositions: LogPositions | null,
): readonly { readonly copy: string; readonly write: Operation | null }[] {
  const rank = (write: Operation): number => (logPositions?.survivalOf(write) === 'kept' ? 0 : 1);
  const acknowledged = attempts
    .map(({ operation }) => operation)
    .filter(({ outcome }) => outcome === 'ok')
    .toSorted((a, b) => rank(a) - rank(b) || a.end - b.end);
  const count = kind === 'set' ? 1 : attempts.length;
  return Array.from({ length: count }, (_, i) => ({
    copy: copyName(element, i + 1),
    write: acknowledged[i] ?? null,
  }));
}

function describeLostElement(
  key: string,
  element: string,
  /** The writes of this copy and of those before it. */
  writes: readonly Operation[],
  shown: ElementReads | undefined,
  lastRead: Operation,
): Finding {
  const write = writes.at(-1)!;
  // If a history has final reads, `shown` comes from them alone.
  const was =
    shown === undefined
      ? `and no ${lastRead.final ? 'final read' : 'read'} shows it`
      : `${describeOperation(shown.last)} still showed it`;
  return violated(
    'lost write',
    [
      `${element}${ofKey(key)} was acknowledged (${describeOperation(write)}), ${was}; ${describeOperation(lastRead)}, which began after that, does not`,
    ],
    [write, ...nameAlike(writes), ...(shown === undefined ? [] : [shown.last]), lastRead],
  );
}
