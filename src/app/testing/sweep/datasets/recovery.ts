/**
 * Recognizes the records that a correct program keeps of its recovery from a fault, so that a sweep does not take them
 * for a double write. Each function takes a value in which the run with the fault differs from the clean run:
 *
 *     field         clean run    run with the fault
 *     attempts      1            2                     `isAttemptCount`: no proof of a double write
 *     retries       0            1                     `isRetryCount`: no difference at all
 *     stalled       not set      1                     `isNewCount`: the program has noticed the fault
 */
import type { DataDifference, FieldChange } from './differences.ts';
import type { MaskedLeaf } from './masks.ts';

const attemptNames =
  /(?:^|[\W_])(?:attempts?|(?:re)?tries|retry|revision|version)(?:_?(?:count|made|number))?$/i;

/** A number has risen, and its name says that it counts attempts. */
export function isAttemptCount(difference: DataDifference): boolean {
  return hasRisen(difference) && attemptNames.test(difference.field);
}

/** A count of attempts that the clean run never raised. It counts only repetitions, so it cannot hold a write of that run. */
export function isRetryCount(difference: DataDifference): boolean {
  return (
    hasRisen(difference) &&
    isAttemptCount(difference) &&
    difference.expected.every(({ value }) => value === '0')
  );
}

/** A counter that the clean run lacks, such as the number of times that a job has stalled. */
export function isNewCount(difference: DataDifference): boolean {
  return hasRisen(difference) && difference.expected.length === 0 && difference.found[0]!.value === '1';
}

/**
 * Whether a correct retry may set a timestamp that the clean run leaves alone, as an upsert does with `updated_at`. But
 * `paid_at` in a second row counts. `written`: the fields to which the clean run gives new values.
 */
export function mayRetryStamp({ name, field }: MaskedLeaf, written: ReadonlySet<string>): boolean {
  return /updated|modified/i.test(field) || !written.has(name);
}

function hasRisen(difference: DataDifference): difference is FieldChange {
  if (difference.kind !== 'changed') return false;
  const { found, expected } = difference;
  return found.length === 1 && Number(found[0]!.value) > Number(expected[0]?.value ?? 0);
}
