/**
 * Recognizes the records that a job queue keeps of its attempts, so that a sweep does not report a correct retry:
 *
 *     clean run           jobs: state = done, attempts = 1
 *     run with a fault    jobs: state = done, attempts = 2, last_error = 'connection lost'
 *
 * Neither difference counts. Only the names of tables and fields can tell such a record from other data.
 */
import type { DataDifference } from './differences.ts';
import type { MaskedItem } from './masks.ts';

const queueNames = /job|queue|outbox|(?:^|\.)tasks?(?:$|:)/i;
const attemptNames = /(?:^|\.)(?:num_?)?(?:attempts?|(?:re)?tries|retry)(?:_?(?:count|made|number))?$/i;
const errorNames = /(?:error|exception|backtrace|fail(?:ed|ure)_?reason)(?:_?(?:message|msg|class|text))?$/i;
const workerNames = /^(?:worker(?:_?id)?|locked_?by)$/i;
const leaseNames = /^(?:lock|lease|claim|reserved|run|next|retry|available)\w*(?:at|until|after|token)$/i;
/** Most tables have such fields, so they are no sign of a queue. */
const stateNames =
  /^(?:stat(?:e|us)|(?:delayed|retried|attempted|scheduled|started|finished|failed|updated)(?:_?at)?)$/i;

/** Whether a table or key holds jobs: by its name, or because it records attempts together with an error or a lease. */
export function isJobQueue(owner: string, fields: readonly string[]): boolean {
  // The lockout of a login has `attempts` and `locked_until` too.
  const signs = fields.filter((field) => isRetryField(field) && !/^lock\w*(?:at|until)$/i.test(field));
  return queueNames.test(owner) || (fields.some((field) => attemptNames.test(field)) && signs.length > 1);
}

/** Whether a field has a name under which queues record a job's attempts, their errors, its worker or its lease. */
export function isRetryField(field: string): boolean {
  return [attemptNames, errorNames, workerNames, leaseNames].some((names) => names.test(field));
}

export function isJobField(field: string): boolean {
  return isRetryField(field) || stateNames.test(field);
}

/**
 * Whether a difference only records a further attempt of a job. `isErased`: the comparison runs just before a test
 * fixture erases the data. Other rows need more signs: two fields that are typical of a job, and for a changed error
 * field also a changed count of attempts.
 */
export function isJobRetryRecord(difference: DataDifference, isErased: boolean): boolean {
  if (difference.kind !== 'changed' || difference.found.length === 0) return false;

  const { field, expected, one: job, clean } = difference;
  const fields = [
    ...new Set([...job.item.fields.map(([name]) => name), ...job.leaves.map((leaf) => leaf.field)]),
  ];
  if (!isJobQueue(job.item.owner, fields) || (!isErased && fields.filter(isJobField).length < 2))
    return false;

  // Another worker may have finished the job. But if the clean run leaves no worker, the job is still locked.
  if (workerNames.test(field)) return expected.length > 0;

  // The count may differ by 1 either way, because some queues count the remaining attempts down.
  const showsRetry = (name: string): boolean =>
    attemptNames.test(name) && Math.abs(readCount(job, name) - readCount(clean, name)) === 1;
  return showsRetry(field) || (errorNames.test(field) && (isErased || fields.some(showsRetry)));
}

function readCount({ leaves }: MaskedItem, field: string): number {
  return Number(leaves.find((leaf) => leaf.field === field)?.value ?? 0);
}
