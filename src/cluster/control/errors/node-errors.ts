/**
 * Errors of nodes: refused operations, and operations with an unknown outcome.
 * Each entry is `defineError<names of its facts>(exit code, what happened, why, the fix)`. The facts `f` are the values
 * that the error was thrown with. `c(f)` is ` -c CLUSTER`. `detail(f, text)` is the thrown reason, or else `text`.
 * Likewise, `because` gives a diagnosed cause, such as "n1 is paused", and `endCause` the command that ends that cause.
 */
import {
  because,
  c,
  defineError,
  detail,
  endCause,
  riskOfLoss,
  afterRemedy,
  seeEvents,
  seeStatus,
  suggestTimeout,
  whereWritten,
  wordOf,
  replaceCluster,
} from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';
import { advise, formatAdvice } from '../../../lib/advice.ts';
import type { DefinitionFacts, CauseFact, RequestFact } from './facts.ts';

const { notFound, refused, unknown } = exitCodes;

/** Advice after an unknown outcome: end the cause first, because a read would fail for the same reason as the write. */
export function adviseCheckFirst(facts: DefinitionFacts<'remedy' | 'sql' | 'key'>): string {
  const formatCheck = (command: string, ...words: string[]): string =>
    afterRemedy(facts, `\`${formatAdvice(advise(command, facts.cluster ?? null, words))}\``);
  if (facts.sql === true)
    return `A second transaction could change the rows again. Before you repeat it, read them with a SELECT or look for its entry: ${formatCheck('log')}.`;
  if (typeof facts.key !== 'string') return `Check before you repeat it: ${formatCheck('status')}.`;
  return `Read the key before you repeat the write: ${formatCheck('get', wordOf(facts.key))}.`;
}

/** A driver gives advice if its server rejects all writes until an operator acts. */
function sayRefusing({ node, advice }: DefinitionFacts<'advice'>): string | null {
  return advice ? `${node ?? 'The node'} refuses writes.` : null;
}

function sayServerError({ serverError }: DefinitionFacts<'serverError'>): string | null {
  return typeof serverError === 'string' ? `The error: ${serverError}.` : null;
}

/** The state comes from a snapshot before the request, so `running` is out of date. */
function sayState({ state }: DefinitionFacts<'state'>): string {
  if (state === 'running') return 'It has just ended, or has stopped answering.';
  return `It is ${state ?? 'not running, or a fault cuts it off'}.`;
}

export const nodeErrors = {
  // Nodes and leadership.
  'node-down': defineError<CauseFact | RequestFact | 'serverError' | 'isSlow'>(
    refused,
    (f) => `Node ${f.node} ${f.serverError ? 'gives an error' : 'cannot be reached'}.`,
    (f) => sayServerError(f) ?? because(f, sayState(f)),
    (f) =>
      f.serverError
        ? 'Try again. If the error stays, remove its cause with a client of the database.'
        : endCause(f, `Start it: \`replab start${c(f)} ${f.node}\`.`),
  ),
  'login-refused': defineError(
    refused,
    (f) => `Node ${f.node} refuses the login of replab.`,
    (f) => detail(f, 'The user or its password has changed.'),
    'Restore the old password with a client of the database. Or end the cluster, and start or attach it again.',
  ),
  'no-such-copy': defineError<'name' | 'names'>(
    notFound,
    (f) => `The disk of ${f.node} has no copy called ${f.name}.`,
    (f) => `Its copies: ${f.names || 'none'}.`,
    (f) => `Save one: \`replab disk${c(f)} ${f.node} save ${f.name}\`.`,
  ),
  'node-silent': defineError<CauseFact | 'isSlow' | 'state' | 'serverError'>(
    refused,
    (f) => `Node ${f.node} does not answer.`,
    (f) =>
      because(
        f,
        f.isSlow
          ? 'It took the login, but the read did not end in time.'
          : `Its process is ${f.state ?? 'running'}, but it did not answer in time.`,
      ),
    (f) => endCause(f, f.isSlow ? 'Allow more time with `--timeout`.' : seeStatus(f)),
  ),
  'still-silent': defineError<'within' | 'withinMs'>(
    exitCodes.timeout,
    (f) => detail(f, 'A node has not answered.'),
    (f) => `It runs, and may only be busy. replab gave up after ${f.within}, and has changed nothing.`,
    (f) => `Give it more time: ${suggestTimeout(f)}. ${seeStatus(f)}`,
  ),
  'no-such-shard': defineError<'shards'>(
    notFound,
    (f) => `There is no shard ${f.shard}.`,
    (f) => `The number of shards is ${f.shards}, and the first one is shard 0.`,
    'Name one of them.',
  ),

  stopped: defineError<CauseFact>(
    refused,
    (f) => `${f.node ?? 'This node'} does not serve clients any more.`,
    (f) => (f.detail ? `It ${f.detail}.` : 'It cannot apply the next entry of its log.'),
    (f) =>
      endCause(
        f,
        `Give it an empty disk, which it fills from the other nodes: \`replab kill${c(f)} ${f.node} --wipe\`, then \`replab start${c(f)} ${f.node}\`.`,
      ),
  ),
  'turn-failed': defineError<CauseFact | 'advice'>(
    refused,
    (f) => sayRefusing(f) ?? 'The node could not execute this.',
    (f) => because(f, detail(f, 'Its transaction failed and was rolled back.')),
    (f) => f.advice ?? endCause(f, seeEvents(f)),
  ),
  'sql-error': defineError<'source' | 'line' | 'database'>(
    refused,
    (f) =>
      `${typeof f.line === 'number' ? `${f.source ? `${f.source}, line` : 'Line'} ${f.line}` : (f.database ?? 'SQLite')}: ${f.detail ?? 'the statement failed'}`.replace(
        /(?<![.?])$/,
        '.',
      ),
    'No statement of the request has changed anything.',
    (f) =>
      typeof f.line === 'number'
        ? 'Correct or remove that line, and send the text again.'
        : 'Correct the statement, and send it again.',
  ),
  'sql-not-allowed': defineError(
    refused,
    'This statement is not allowed.',
    (f) => detail(f, 'It could harm the writes of other clients.'),
    '`replab help sql-tables` lists the limits of SQL.',
  ),
  'sql-time-limit': defineError(
    refused,
    'The node has ended the statement at its time limit.',
    (f) => `${detail(f, 'It ran too long.')} No statement of the request has changed anything.`,
    'Make it cheaper: look for a join without a condition, add an index, or use fewer rows. Or stop the cluster with its data kept, and start it with a higher `--sql-time-limit`.',
  ),
  'not-an-integer': defineError<'key'>(
    refused,
    (f) => `${f.key ?? 'The value'} is not an integer.`,
    '`incr` works on signed 64-bit integers in decimal.',
    (f) => `Use another key, or replace the value with a number: \`replab put${c(f)} ${wordOf(f.key)} 0\`.`,
  ),
  'wrong-type': defineError<'key'>(
    refused,
    (f) => `${f.key ?? 'The key'} is not a string.`,
    'Redis has a value of another type there, such as a hash or a list. replab reads and changes only strings.',
    (f) => `Use a Redis client for this key. \`replab url${c(f)}\` prints the address.`,
  ),
  overflow: defineError<'key'>(
    refused,
    'The result does not fit.',
    '`incr` works on signed 64-bit integers.',
    (f) => `Give it a smaller number first: \`replab put${c(f)} ${wordOf(f.key)} 0\`.`,
  ),
  contended: defineError<'key'>(
    refused,
    (f) => `Other clients changed ${f.key} at every attempt.`,
    'A compare-and-set writes only if the value has not changed since it was read. Nothing was written.',
    'Use more keys, fewer clients or a longer `--within`.',
  ),
  'too-large': defineError(
    refused,
    'The request is too large.',
    (f) => detail(f, 'The size of keys, values and entries is limited.'),
    'Divide it into smaller parts.',
  ),
  unsupported: defineError<'neededMode' | 'neededEngine' | 'database' | 'advice' | 'mode' | 'nodes'>(
    refused,
    (f) => detail(f, 'This cluster cannot do that.'),
    (f) => detail(f, 'Its mode has no such operation.'),
    (f) => {
      if (typeof f.neededMode === 'string' && !f.advice)
        return replaceCluster(f, `a ${f.neededMode} cluster`, {
          engine: f.neededEngine ?? false,
          mode: f.neededMode,
        });
      if (f.database && /NOPERM|permission denied/.test(String(f.detail)))
        return 'Give the user this right. `replab help attaching` lists the rights that replab needs.';
      if (f.database && !f.advice) return '`replab help databases` says what real engines can do.';
      return (
        f.advice ?? 'Change the request. `replab help --all` marks the commands that need a certain mode.'
      );
    },
  ),
  overloaded: defineError<'advice'>(
    refused,
    (f) => sayRefusing(f) ?? `${f.node ?? 'The node'} cannot serve another request now.`,
    (f) => detail(f, 'Its clients use all the connections or memory that it has for them.'),
    (f) => f.advice ?? 'Try again with fewer clients, or with fewer large values at a time.',
  ),
  'cross-shard': defineError(
    refused,
    'The keys are in different shards.',
    'Each shard has replicas of its own, so one command cannot use keys of several shards.',
    'Use one command for each key, or give the keys the same tag, as in cart:{alice}.',
  ),

  // Operations of clients: the outcome is not known.
  'not-replicated': defineError<
    CauseFact | RequestFact | 'holders' | 'copies' | 'at' | 'context' | 'isBelowQuorum'
  >(
    unknown,
    (f) =>
      f.isBelowQuorum ? 'Too few replicas confirmed the write.' : 'The write was not acknowledged in time.',
    (f) => (f.isBelowQuorum ? `${f.detail}. ${because(f, '')}`.trim() : whereWritten(f)),
    (f) =>
      `The other replicas may still receive it. ${f.isBelowQuorum ? '' : riskOfLoss(f)}${adviseCheckFirst(f)}`,
  ),
  recovered: defineError<CauseFact | 'sql' | 'key' | 'context'>(
    unknown,
    'The node recovered from a failure before the write was acknowledged.',
    (f) => because(f, 'The node committed the write, but other replicas had not confirmed it yet.'),
    adviseCheckFirst,
  ),
  'commit-failed': defineError<CauseFact | 'database' | 'sql' | 'key' | 'context' | 'advice'>(
    unknown,
    (f) => sayRefusing(f) ?? 'The node failed while it committed the write.',
    (f) => (f.database && f.detail ? `${f.detail}.` : because(f, 'The write may or may not be on its disk.')),
    (f) => (f.advice ? `${f.advice} ${adviseCheckFirst(f)}` : adviseCheckFirst(f)),
  ),
  'partly-done': defineError<'context' | 'source' | 'line'>(
    unknown,
    (f) =>
      `${f.source ? `${f.source}, line ${f.line}` : 'The request failed halfway'}: ${f.detail ?? 'a statement was refused'}`.replace(
        /(?<![.?])$/,
        '.',
      ),
    (f) =>
      f.source
        ? 'The file is not one transaction, so statements before that line may stay in effect.'
        : 'The server commits at each change of the schema, so the statements up to the last such change stay in effect.',
    'Look at the tables, and send only the statements that are missing.',
  ),
  'node-stopping': defineError<CauseFact | 'sql' | 'key' | 'context'>(
    unknown,
    (f) => `${f.node ?? 'The node'} was stopped before the write was acknowledged.`,
    'Other replicas may or may not have it.',
    (f) => adviseCheckFirst(f.node ? { ...f, remedy: advise('start', f.cluster ?? null, [f.node]) } : f),
  ),
  'no-answer': defineError<CauseFact | RequestFact | 'within'>(
    unknown,
    (f) => `${f.node ?? 'The node'} did not answer within ${f.within}.`,
    (f) => because(f, 'A fault may hold back the request or its answer.'),
    adviseCheckFirst,
  ),
  'connection-lost': defineError<CauseFact | RequestFact | 'serverError'>(
    unknown,
    (f) => `The connection to ${f.node ?? 'the node'} broke before it answered.`,
    (f) => sayServerError(f) ?? because(f, 'The node died or was cut off; it may have done the write.'),
    adviseCheckFirst,
  ),
};
