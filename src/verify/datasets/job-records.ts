/** A queue records each attempt in its job, so a correct retry changes the job. Only names can tell such a record from other data. */
import type { DataDifference } from './differences.ts';

const queueNames = /job|queue|task|outbox/i;
const attemptNames = /(?:^|\.)(?:num_?)?(?:attempts?|(?:re)?tries|retry)(?:_?(?:count|made|number))?$/i;
const errorNames = /(?:error|exception|backtrace|fail(?:ed|ure)_?reason)(?:_?(?:message|msg|class|text))?$/i;
const workerNames = /^(?:worker(?:_?id)?|(?:locked|claimed|reserved)_?by)$/i;
const leaseNames =
  /^(?:stat(?:e|us)|locked|delayed|retried|started|finished)$|^(?:lock|lease|claim|reserved|run|next|retry|attempted|available|scheduled|started|failed|updated)\w*(?:at|on|until|after|token)$/i;

/** Whether a table or key holds jobs: by its name, or because it records both attempts and errors. */
export function isJobQueue(owner: string, fields: readonly string[]): boolean {
  return (
    queueNames.test(owner) ||
    [attemptNames, errorNames].every((names) => fields.some((field) => names.test(field)))
  );
}

/** In such a field, a queue records the attempts of a job, their errors, its lease or its state. */
export function isRetryField(field: string): boolean {
  return [attemptNames, errorNames, workerNames, leaseNames].some((names) => names.test(field));
}

/** A job has the record of a further attempt. If its row stays, a lone counter is not enough to show that it is a job. */
export function isJobRetryRecord(difference: DataDifference, isErased: boolean): boolean {
  if (difference.kind !== 'changed' || difference.found.length === 0) return false;
  const { field, found, expected, one: job } = difference;
  const fields = [
    ...new Set([...job.item.fields.map(([name]) => name), ...job.leaves.map((leaf) => leaf.field)]),
  ];
  const number = Number(found[0]!.value);
  // Another worker may have finished the job. But if the clean run leaves no worker, the job is still locked.
  const isOtherWorker = workerNames.test(field) && expected.length > 0;
  const isRecord = Number.isNaN(number)
    ? errorNames.test(field)
    : attemptNames.test(field) && number === Number(expected[0]?.value ?? 0) + 1;
  return (
    (isRecord || isOtherWorker) &&
    isJobQueue(job.item.owner, fields) &&
    (isErased || fields.filter(isRetryField).length > 1)
  );
}
