/**
 * Counts the lost writes of one register, for the claim `lost-writes`.
 *
 *     write x=1   write x=2   final read x → 1    2 is lost, because the key ends with an older value
 *     write x=1   write x=2   final read x → 2    nothing is known to be lost: 1 counts as `overwritten`
 *
 * The second history could hide the loss of 1, which only the logs of the nodes can show. In a multi-value register,
 * the final reads must also show each acknowledged value that no write may have replaced.
 */
import type { Operation } from '../../history/operation.ts';
import { formatValue, valuesIn } from '../../history/value.ts';
import { nameAlike, violated, type Finding } from '../checker.ts';
import { Deletions } from '../values/deletions.ts';
import type { LogPositions } from './log-positions.ts';
import { Replacements } from '../values/replacements.ts';
import type { Subject, TakenStep } from '../subject.ts';
import { valueVersionsOf, type ValueVersions, type ValueVersion } from '../values/versions.ts';
import { keyIs, describeOperation } from '../words.ts';

/** The figures of registers. `neverRead`: no read shows how the key ended. `undecided`: the logs cannot tell. */
export const zeroOfRegister = { total: 0, acknowledged: 0, lost: 0, neverRead: 0, undecided: 0 };

export interface WriteTally extends Missing {
  readonly figures: TallyCounts;
}

export type TallyCounts = typeof zeroOfRegister & Readonly<Record<string, number>>;

interface TallyContext {
  readonly versions: ValueVersions;
  readonly logPositions: LogPositions | null;
  /** Only multi-value registers have it. */
  readonly replacements: Replacements | null;
  readonly deletions: Deletions;
}

/** Returns a function that counts the writes of a register, and how many of them were lost. */
export function createRegisterTally(
  subject: Subject,
  logPositions: LogPositions | null,
): (key: string, keySteps: readonly TakenStep[]) => WriteTally {
  const replacements = subject.kind === 'multi-value-register' ? new Replacements(subject) : null;
  const deletions = new Deletions(subject);
  const context = { versions: valueVersionsOf(subject), logPositions, replacements, deletions };
  return (key, keySteps) => registerTally(key, keySteps, subject, context);
}

function registerTally(
  key: string,
  keySteps: readonly TakenStep[],
  { marksFinal, mayLoseSiblings }: Subject,
  context: TallyContext,
): WriteTally {
  const { logPositions } = context;
  const writes = keySteps.filter(({ step }) => step.kind !== 'read').map(({ operation }) => operation);
  const acknowledged = writes.filter(({ outcome }) => outcome === 'ok');
  const reads = keySteps.filter(({ step }) => step.kind === 'read');
  const lastEnd = acknowledged.reduce((last, { end }) => Math.max(last, end), -1);
  // The reads that show how the key ended: the final ones, or in other histories those after the last write.
  const lastReads = reads.filter(({ operation }) =>
    marksFinal || logPositions !== null ? operation.final : operation.start > lastEnd,
  );

  const byReads = findMissingWrites(key, lastReads, acknowledged, context);
  const survivals = acknowledged.map((write) => logPositions?.survivalOf(write) ?? null);
  const lostByLogs = acknowledged.filter((_, i) => survivals[i] === 'lost');
  const lost = new Set([...lostByLogs, ...(byReads?.lost ?? [])]);

  // Without logs, a write that was lost and then overwritten looks like one that was only overwritten.
  let overwritten = 0;
  if (logPositions === null && context.replacements === null && byReads !== null) {
    const lastValues = new Set(lastReads.map(({ step }) => formatValue(step.value)));
    const shown = keySteps.findLast(
      ({ step }) => step.kind !== 'read' && lastValues.has(formatValue(step.value)),
    );
    overwritten = acknowledged.filter((write) => write !== shown?.operation && !lost.has(write)).length;
  }
  // The same holds for a sibling that a later write may have replaced.
  if (mayLoseSiblings && byReads !== null) overwritten = acknowledged.length - byReads.judged;

  const figures = {
    total: writes.length,
    acknowledged: acknowledged.length,
    lost: lost.size,
    neverRead: byReads === null && logPositions === null ? acknowledged.length : 0,
    undecided: acknowledged.filter((write, i) => survivals[i] === 'undecided' && !lost.has(write)).length,
    ...(overwritten > 0 && { overwritten }),
  };
  const [firstLost] = lostByLogs;
  return {
    figures,
    lost: [...lost],
    judged: byReads?.judged ?? acknowledged.length,
    finding:
      firstLost === undefined ? (byReads?.finding ?? null) : describeLostPosition(firstLost, logPositions!),
  };
}

/** The result of a comparison of the last reads of a key with its acknowledged writes. */
interface Missing {
  readonly lost: readonly Operation[];
  /** The number of writes whose loss these reads would show. */
  readonly judged: number;
  readonly finding: Finding | null;
}

/**
 * Finds acknowledged writes that are newer than the value in the last reads, or that these reads of a multi-value
 * register have to show beside it. Null: there are no such reads.
 */
function findMissingWrites(
  key: string,
  lastReads: readonly TakenStep[],
  acknowledged: readonly Operation[],
  { versions, logPositions, replacements, deletions }: TallyContext,
): Missing | null {
  if (acknowledged.length === 0) return { lost: [], judged: 0, finding: null };
  const reads = lastReads
    .map(({ operation, step }) => ({ operation, version: versions.of(key, step.value, operation, step) }))
    .toSorted((a, b) => b.version.until - a.version.until);
  const [newest] = reads;
  if (newest === undefined) return null;
  const { operation, version } = newest;
  const shown = new Set(lastReads.flatMap(({ step }) => valuesIn(step.value).map(formatValue)));

  /** Whether the last reads lack a write. Null: they could look the same if it were lost. */
  const isMissing = (write: Operation): boolean | null => {
    const isOlder = deletions.isBehind(version, operation, write);
    // Nodes may differ, so a write is lost only if every last read shows an older value.
    if (isOlder === true && reads.every((read) => deletions.isBehind(read.version, read.operation, write)))
      return true;
    // In a multi-value register, a value that no write may have replaced must be among the siblings.
    const hasToStay = replacements?.from(write) === Infinity;
    if (hasToStay) return !shown.has(formatValue(write.input));
    const mayBeReplaced = replacements !== null && write.input !== null;
    return isOlder === null || mayBeReplaced ? null : false;
  };

  const lost: Operation[] = [];
  let judgedCount = 0;
  for (const write of acknowledged) {
    if (write.end >= operation.start || logPositions?.mustShow(operation, write) === false) continue;
    const result = isMissing(write);
    if (result !== null) judgedCount += 1;
    if (result === true) lost.push(write);
  }

  const finding = lost.length === 0 ? null : describeMissing(lost[0]!, newest);
  if (replacements === null) return { lost, judged: acknowledged.length, finding };
  // Even if each sibling may have been replaced by another one, these reads still have to show one of them.
  const mustShowOne = acknowledged.some((write) => deletions.isBehind(version, operation, write) !== null);
  return { lost, judged: Math.max(judgedCount, mustShowOne ? 1 : 0), finding };
}

function describeMissing(
  write: Operation,
  { operation, version }: { readonly operation: Operation; readonly version: ValueVersion },
): Finding {
  const end = `in the end ${keyIs(version.key, version.value)} (${describeOperation(operation)})`;
  if (version.until >= write.start) {
    const gone =
      write.input === null
        ? `${end}, and ${describeOperation(write)}, which was acknowledged, had removed one of these values`
        : `${end}, without the value of ${describeOperation(write)}, which was acknowledged and which no session replaced`;
    return violated('lost write', [gone], [...nameAlike(version.writers), write, operation]);
  }
  const why = `${end}, which is older than ${describeOperation(write)}, and that was acknowledged`;
  return violated('lost write', [why], [...nameAlike(version.writers), write, operation]);
}

export function describeLostPosition(write: Operation, { silent }: LogPositions): Finding {
  const where =
    silent.length === 0
      ? 'no log contains that position any more'
      : `no log that answered contains that position (${silent.join(', ')} did not answer, and gives it up when it returns)`;
  return violated(
    'lost write',
    [`${describeOperation(write)} was acknowledged at ${write.at}, and ${where}`],
    [write],
  );
}
