/** A queue records each attempt in its job, so a correct retry changes the job. Only names can tell such a record from other data. */
import type { DataDifference } from './differences.ts';
import type { MaskedItem } from './masks.ts';

const queueNames = /job|queue|outbox|(?:^|\.)tasks?(?:$|:)/i;
const attemptNames = /(?:^|\.)(?:num_?)?(?:attempts?|(?:re)?tries|retry)(?:_?(?:count|made|number))?$/i;
const errorNames = /(?:error|exception|backtrace|fail(?:ed|ure)_?reason)(?:_?(?:message|msg|class|text))?$/i;
const workerNames = /^(?:worker(?:_?id)?|locked_?by)$/i;
const leaseNames = /^(?:lock|lease|claim|reserved|run|next|retry|available)\w*(?:at|until|after|token)$/i;
/** Most tables have such fields. */
const stateNames =
  /^(?:stat(?:e|us)|(?:delayed|retried|attempted|scheduled|started|finished|failed|updated)(?:_?at)?)$/i;

/** Whether a table or key holds jobs: by its name, or because it records attempts together with an error or a lease. */
export function isJobQueue(owner: string, fields: readonly string[]): boolean {
  // The lockout of a login has `attempts` and `locked_until` too.
  const signs = fields.filter((field) => isRetryField(field) && !/^lock\w*(?:at|until)$/i.test(field));
  return queueNames.test(owner) || (fields.some((field) => attemptNames.test(field)) && signs.length > 1);
}

/** In such a field, a queue records the attempts of a job, their errors, or its lease. */
export function isRetryField(field: string): boolean {
  return [attemptNames, errorNames, workerNames, leaseNames].some((names) => names.test(field));
}

export function isJobField(field: string): boolean {
  return isRetryField(field) || stateNames.test(field);
}

/** A job has the record of a further attempt. A row that stays needs more signs than one that is about to be erased. */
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
  // Some queues count the remaining attempts down.
  const showsRetry = (name: string): boolean =>
    attemptNames.test(name) && Math.abs(readCount(job, name) - readCount(clean, name)) === 1;
  return showsRetry(field) || (errorNames.test(field) && (isErased || fields.some(showsRetry)));
}

function readCount({ leaves }: MaskedItem, field: string): number {
  return Number(leaves.find((leaf) => leaf.field === field)?.value ?? 0);
}
