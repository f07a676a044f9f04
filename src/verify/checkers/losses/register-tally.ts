import type { Operation } from '../../history/operation.ts';
import { formatValue, valuesIn } from '../../history/value.ts';
import { nameAlike, violated, type Finding } from '../checker.ts';
import { Deletions } from '../values/deletions.ts';
import type { LogPositions } from './log-positions.ts';
import { Replacements } from '../values/replacements.ts';
import type { Subject, TakenStep } from '../subject.ts';
import { valueVersionsOf, type ValueVersions, type ValueVersion } from '../values/versions.ts';
import { keyIs, describeOperation } from '../words.ts';

/** The figures of registers, whose values are overwritten. */
export const zeroOfRegister = { total: 0, acknowledged: 0, lost: 0, neverRead: 0, undecided: 0 };

export interface WriteTally extends Missing {
  readonly figures: TallyCounts;
}

export type TallyCounts = typeof zeroOfRegister & Readonly<Record<string, number>>;

interface Known {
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
): (key: string, taken: readonly TakenStep[]) => WriteTally {
  const replacements = subject.kind === 'multi-value-register' ? new Replacements(subject) : null;
  const deletions = new Deletions(subject);
  const known = { versions: valueVersionsOf(subject), logPositions, replacements, deletions };
  return (key, taken) => registerTally(key, taken, subject, known);
}

function registerTally(
  key: string,
  taken: readonly TakenStep[],
  { marksFinal }: Subject,
  known: Known,
): WriteTally {
  const { logPositions } = known;
  const writes = taken.filter(({ step }) => step.kind !== 'read').map(({ operation }) => operation);
  const acknowledged = writes.filter(({ outcome }) => outcome === 'ok');
  const reads = taken.filter(({ step }) => step.kind === 'read');
  const lastEnd = acknowledged.reduce((last, { end }) => Math.max(last, end), -1);
  const ends = reads.filter(({ operation }) =>
    marksFinal || logPositions !== null ? operation.final : operation.start > lastEnd,
  );
  const older = findMissingWrites(key, ends, acknowledged, known);
  const survivals = acknowledged.map((write) => logPositions?.survivalOf(write) ?? null);
  const gone = acknowledged.filter((_, i) => survivals[i] === 'lost');
  const lost = new Set([...gone, ...(older?.lost ?? [])]);
  // Without logs, a write that was lost and then overwritten looks like one that was only overwritten.
  const isBlind = logPositions === null && known.replacements === null && older !== null;
  const last = new Set(ends.map(({ step }) => formatValue(step.value)));
  const shown = taken.findLast(
    ({ step }) => step.kind !== 'read' && last.has(formatValue(step.value)),
  )?.operation;
  const overwritten = isBlind
    ? acknowledged.filter((write) => write !== shown && !lost.has(write)).length
    : 0;
  const figures = {
    total: writes.length,
    acknowledged: acknowledged.length,
    lost: lost.size,
    neverRead: older === null && logPositions === null ? acknowledged.length : 0,
    undecided: acknowledged.filter((write, i) => survivals[i] === 'undecided' && !lost.has(write)).length,
    ...(overwritten > 0 && { overwritten }),
  };
  const [first] = gone;
  return {
    figures,
    lost: [...lost],
    judged: older?.judged ?? acknowledged.length,
    finding: first === undefined ? (older?.finding ?? null) : describeLostPosition(first, logPositions!),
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
  ends: readonly TakenStep[],
  acknowledged: readonly Operation[],
  { versions, logPositions, replacements, deletions }: Known,
): Missing | null {
  if (acknowledged.length === 0) return { lost: [], judged: 0, finding: null };
  const reads = ends
    .map(({ operation, step }) => ({ operation, version: versions.of(key, step.value, operation, step) }))
    .toSorted((a, b) => b.version.until - a.version.until);
  const [last] = reads;
  if (last === undefined) return null;
  const { operation, version } = last;
  const shown = new Set(ends.flatMap(({ step }) => valuesIn(step.value).map(formatValue)));
  /** Null: the loss of this write would not show. */
  const isMissing = (write: Operation): boolean | null => {
    const isOld = deletions.isBehind(version, operation, write);
    const isOldInAll =
      isOld === true && reads.every((read) => deletions.isBehind(read.version, read.operation, write));
    if (replacements?.from(write) === Infinity) return isOldInAll || !shown.has(formatValue(write.input));
    const mayBeReplaced = replacements !== null && write.input !== null;
    return isOldInAll || (isOld === null || mayBeReplaced ? null : false);
  };
  const judged = acknowledged
    .filter(
      (write) =>
        write.end < operation.start && (logPositions === null || logPositions.mustShow(operation, write)),
    )
    .map((write) => ({ write, isMissing: isMissing(write) }));
  const lost = judged.flatMap((one) => (one.isMissing === true ? [one.write] : []));
  // If each value may have been replaced by another one, these reads still have to show one of them.
  const hasOne = acknowledged.some((write) => deletions.isBehind(version, operation, write) !== null);
  const count = Math.max(judged.filter((one) => one.isMissing !== null).length, hasOne ? 1 : 0);
  const [first] = lost;
  const finding = first === undefined ? null : describeMissing(first, last);
  return { lost, judged: replacements === null ? acknowledged.length : count, finding };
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
