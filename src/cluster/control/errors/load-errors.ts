/**
 * Errors of `replab load`, and of the histories that it records.
 * Each entry is `defineError<names of its facts>(exit code, what happened, why, the fix)`. The facts `f` are the values
 * that the error was thrown with. `c(f)` is ` -c CLUSTER`. `detail(f, text)` is the thrown reason, or else `text`.
 */
import { c, defineError, detail } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';

const { usage, notFound, refused, internal } = exitCodes;

export const loadErrors = {
  'several-histories': defineError<'names' | 'first'>(
    usage,
    (f) => `${f.cluster} has several histories.`,
    (f) => `The command does not name one of them: ${f.names}.`,
    (f) => `Name one: \`replab check${c(f)} ${f.first}\`.`,
  ),
  'no-such-history': defineError<'id' | 'names'>(
    notFound,
    (f) => (f.id ? `${f.cluster} has no history called ${f.id}.` : `${f.cluster} has no history.`),
    (f) =>
      f.names
        ? `It has ${f.names}.`
        : '`replab load` records one, and commands such as `put` and `get` record the history `manual`.',
    (f) => `Record one: \`replab load${c(f)} register --for 2s\`.`,
  ),
  'no-such-run': defineError<'exists' | 'run' | 'names' | 'advice'>(
    notFound,
    (f) => (f.exists ? `${f.run} contains no recorded run.` : `There is no run called ${f.run}.`),
    (f) =>
      `A run is a cluster, a load such as l1, or the folder that a lab has kept. \`down\` deletes the run of a cluster, unless it has --keep. ${f.names ? `For example, there is ${f.names}.` : 'There is none now.'}`,
    (f) =>
      f.advice ??
      '`replab ls` lists the clusters. For a lab, add --report FILE or --keep to the command that runs it.',
  ),
  'several-loads': defineError<'names' | 'first'>(
    usage,
    (f) => `${f.cluster} has several loads.`,
    (f) => `The command does not name one of them: ${f.names}.`,
    (f) => `Name one: \`replab load${c(f)} stop ${f.first}\`.`,
  ),
  'no-such-load': defineError<'id' | 'names'>(
    notFound,
    (f) => (f.id ? `${f.cluster} has no load called ${f.id}.` : `No load is running on ${f.cluster}.`),
    (f) => (f.names ? `These loads are running: ${f.names}.` : 'All loads have ended, or none was started.'),
    (f) => `\`replab load${c(f)} ls\` lists all loads, also those that have ended.`,
  ),
  'load-running': defineError<'id'>(
    refused,
    (f) => `Load ${f.id} is still running.`,
    'Its history is complete only when it has ended.',
    (f) => `Stop it first: \`replab load${c(f)} stop ${f.id}\`.`,
  ),
  'load-lost': defineError<'id'>(
    notFound,
    (f) => `Load ${f.id} was killed, so it has no result.`,
    'A load computes its result when it ends.',
    (f) => `Its history is kept. Check it: \`replab check${c(f)} ${f.id}\`.`,
  ),
  'load-failed': defineError<'workload'>(
    internal,
    'The process of the load did not start.',
    (f) => detail(f, 'It ended before its first operation.'),
    (f) => `See the log, or run the load in the foreground: \`replab load${c(f)} ${f.workload}\`.`,
  ),
  'too-many-clients': defineError<'clients' | 'openFiles' | 'most' | 'needed'>(
    refused,
    (f) => `The cluster cannot serve ${f.clients} clients at a time.`,
    (f) =>
      `The cluster was started with a limit of ${f.openFiles} open files, which is enough for ${f.most} clients; ${f.clients} clients need ${f.needed}.`,
    (f) =>
      `Use at most \`--clients ${f.most}\`. Or end the cluster, raise the limit (\`ulimit -n ${f.needed}\`), and start the cluster again.`,
  ),
};
