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

const queueNames = /job|queue|task|outbox/i;
const retryNames = /attempt|retr[iy]|(?<![a-z])tries/i;
const errorNames = /err(?:or|_)|exception|backtrace|fail(?:ed|ure)_?reason/i;
const leaseNames =
  /^(?:lock|lease|claim|reserved|worker|run_?a|next_?run|available|scheduled|started|updated)/i;

/** Whether a table or key holds jobs: by its name, or because it records both attempts and errors. */
export function isJobQueue(owner: string, fields: readonly string[]): boolean {
  const others = fields.filter((field) => !retryNames.test(field));
  return (
    queueNames.test(owner) || (others.length < fields.length && others.some((field) => /error/i.test(field)))
  );
}

/** In such a field, a queue records the attempts of a job, their errors, its lease or its state. */
export function isRetryField(field: string): boolean {
  return [retryNames, errorNames, leaseNames, /^stat(?:e|us)$/i].some((names) => names.test(field));
}

/** A job has the record of a further attempt. If its row stays, a lone counter is not enough to show that it is a job. */
export function isJobRetryRecord(difference: DataDifference, isErased: boolean): boolean {
  if (difference.kind !== 'changed' || difference.found.length === 0) return false;
  const { field, one: job } = difference;
  const fields = [
    ...new Set([...job.item.fields.map(([name]) => name), ...job.leaves.map((leaf) => leaf.field)]),
  ];
  // A count of errors is the program's own data, and a lease that the clean run has released shows a stuck job.
  const isRecord = retryNames.test(field) || (errorNames.test(field) && !hasRisen(difference));
  return (
    isRecord && isJobQueue(job.item.owner, fields) && (isErased || fields.filter(isRetryField).length > 1)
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
