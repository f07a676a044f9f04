/** A correct program may keep records of its recovery, as job queues do. They must not pass for a double write. */
import type { DataDifference, FieldChange } from './differences.ts';
import type { MaskedLeaf } from './masks.ts';

const attemptNames =
  /(?:^|[\W_])(?:attempts?|(?:re)?tries|retry|revision|version)(?:_?(?:count|made|number))?$/i;

/** A number has risen, and its name says that it counts attempts. */
export function isAttemptCount(difference: DataDifference): boolean {
  return hasRisen(difference) && attemptNames.test(difference.field);
}

/** Such a count that the clean run never raised. It counts only the repetitions, so no write of that run can be in it. */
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
