/** Errors of nodes: refused operations, and operations with an unknown outcome. */
import {
  because,
  clusterFlag,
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
  'node-down': defineError<CauseFact | RequestFact | 'serverError' | 'isSlow'>({
    exit: refused,
    what: (facts) => `Node ${facts.node} ${facts.serverError ? 'gives an error' : 'cannot be reached'}.`,
    why: (facts) => sayServerError(facts) ?? because(facts, sayState(facts)),
    fix: (facts) =>
      facts.serverError
        ? 'Try again. If the error stays, remove its cause with a client of the database.'
        : endCause(facts, `Start it: \`replab start${clusterFlag(facts)} ${facts.node}\`.`),
  }),
  'login-refused': defineError({
    exit: refused,
    what: (facts) => `Node ${facts.node} refuses the login of replab.`,
    why: (facts) => detail(facts, 'The user or its password has changed.'),
    fix: 'Restore the old password with a client of the database. Or end the cluster, and start or attach it again.',
  }),
  'no-such-copy': defineError<'name' | 'names'>({
    exit: notFound,
    what: (facts) => `The disk of ${facts.node} has no copy called ${facts.name}.`,
    why: (facts) => `Its copies: ${facts.names || 'none'}.`,
    fix: (facts) => `Save one: \`replab disk${clusterFlag(facts)} ${facts.node} save ${facts.name}\`.`,
  }),
  'node-silent': defineError<CauseFact | 'isSlow' | 'state' | 'serverError'>({
    exit: refused,
    what: (facts) => `Node ${facts.node} does not answer.`,
    why: (facts) =>
      because(
        facts,
        facts.isSlow
          ? 'It took the login, but the read did not end in time.'
          : `Its process is ${facts.state ?? 'running'}, but it did not answer in time.`,
      ),
    fix: (facts) => endCause(facts, facts.isSlow ? 'Allow more time with `--timeout`.' : seeStatus(facts)),
  }),
  'still-silent': defineError<'within' | 'withinMs'>({
    exit: exitCodes.timeout,
    what: (facts) => detail(facts, 'A node has not answered.'),
    why: (facts) =>
      `It runs, and may only be busy. replab gave up after ${facts.within}, and has changed nothing.`,
    fix: (facts) => `Give it more time: ${suggestTimeout(facts)}. ${seeStatus(facts)}`,
  }),
  'no-such-shard': defineError<'shards'>({
    exit: notFound,
    what: (facts) => `There is no shard ${facts.shard}.`,
    why: (facts) => `The number of shards is ${facts.shards}, and the first one is shard 0.`,
    fix: 'Name one of them.',
  }),

  stopped: defineError<CauseFact>({
    exit: refused,
    what: (facts) => `${facts.node ?? 'This node'} does not serve clients any more.`,
    why: (facts) => (facts.detail ? `It ${facts.detail}.` : 'It cannot apply the next entry of its log.'),
    fix: (facts) =>
      endCause(
        facts,
        `Give it an empty disk, which it fills from the other nodes: \`replab kill${clusterFlag(facts)} ${facts.node} --wipe\`, then \`replab start${clusterFlag(facts)} ${facts.node}\`.`,
      ),
  }),
  'turn-failed': defineError<CauseFact | 'advice'>({
    exit: refused,
    what: (facts) => sayRefusing(facts) ?? 'The node could not execute this.',
    why: (facts) => because(facts, detail(facts, 'Its transaction failed and was rolled back.')),
    fix: (facts) => facts.advice ?? endCause(facts, seeEvents(facts)),
  }),
  'sql-error': defineError<'source' | 'line' | 'database'>({
    exit: refused,
    what: (facts) =>
      `${typeof facts.line === 'number' ? `${facts.source ? `${facts.source}, line` : 'Line'} ${facts.line}` : (facts.database ?? 'SQLite')}: ${facts.detail ?? 'the statement failed'}`.replace(
        /(?<![.?])$/,
        '.',
      ),
    why: 'No statement of the request has changed anything.',
    fix: (facts) =>
      typeof facts.line === 'number'
        ? 'Correct or remove that line, and send the text again.'
        : 'Correct the statement, and send it again.',
  }),
  'sql-not-allowed': defineError({
    exit: refused,
    what: 'This statement is not allowed.',
    why: (facts) => detail(facts, 'It could harm the writes of other clients.'),
    fix: '`replab help sql-tables` lists the limits of SQL.',
  }),
  'sql-time-limit': defineError({
    exit: refused,
    what: 'The node has ended the statement at its time limit.',
    why: (facts) => `${detail(facts, 'It ran too long.')} No statement of the request has changed anything.`,
    fix: 'Make it cheaper: look for a join without a condition, add an index, or use fewer rows. Or stop the cluster with its data kept, and start it with a higher `--sql-time-limit`.',
  }),
  'not-an-integer': defineError<'key'>({
    exit: refused,
    what: (facts) => `${facts.key ?? 'The value'} is not an integer.`,
    why: '`incr` works on signed 64-bit integers in decimal.',
    fix: (facts) =>
      `Use another key, or replace the value with a number: \`replab put${clusterFlag(facts)} ${wordOf(facts.key)} 0\`.`,
  }),
  'wrong-type': defineError<'key'>({
    exit: refused,
    what: (facts) => `${facts.key ?? 'The key'} is not a string.`,
    why: 'Redis has a value of another type there, such as a hash or a list. replab reads and changes only strings.',
    fix: (facts) =>
      `Use a Redis client for this key. \`replab url${clusterFlag(facts)}\` prints the address.`,
  }),
  overflow: defineError<'key'>({
    exit: refused,
    what: 'The result does not fit.',
    why: '`incr` works on signed 64-bit integers.',
    fix: (facts) =>
      `Give it a smaller number first: \`replab put${clusterFlag(facts)} ${wordOf(facts.key)} 0\`.`,
  }),
  contended: defineError<'key'>({
    exit: refused,
    what: (facts) => `Other clients changed ${facts.key} at every attempt.`,
    why: 'A compare-and-set writes only if the value has not changed since it was read. Nothing was written.',
    fix: 'Use more keys, fewer clients or a longer `--within`.',
  }),
  'too-large': defineError({
    exit: refused,
    what: 'The request is too large.',
    why: (facts) => detail(facts, 'The size of keys, values and entries is limited.'),
    fix: 'Divide it into smaller parts.',
  }),
  unsupported: defineError<'neededMode' | 'neededEngine' | 'database' | 'advice' | 'mode' | 'nodes'>({
    exit: refused,
    what: (facts) => detail(facts, 'This cluster cannot do that.'),
    why: (facts) => detail(facts, 'Its mode has no such operation.'),
    fix: (facts) => {
      if (typeof facts.neededMode === 'string' && !facts.advice)
        return replaceCluster(facts, `a ${facts.neededMode} cluster`, {
          engine: facts.neededEngine ?? false,
          mode: facts.neededMode,
        });
      if (facts.database && /NOPERM|permission denied/.test(String(facts.detail)))
        return 'Give the user this right. `replab help attaching` lists the rights that replab needs.';
      if (facts.database && !facts.advice) return '`replab help databases` says what real engines can do.';
      return (
        facts.advice ?? 'Change the request. `replab help --all` marks the commands that need a certain mode.'
      );
    },
  }),
  overloaded: defineError<'advice'>({
    exit: refused,
    what: (facts) => sayRefusing(facts) ?? `${facts.node ?? 'The node'} cannot serve another request now.`,
    why: (facts) => detail(facts, 'Its clients use all the connections or memory that it has for them.'),
    fix: (facts) => facts.advice ?? 'Try again with fewer clients, or with fewer large values at a time.',
  }),
  'cross-shard': defineError({
    exit: refused,
    what: 'The keys are in different shards.',
    why: 'Each shard has replicas of its own, so one command cannot use keys of several shards.',
    fix: 'Use one command for each key, or give the keys the same tag, as in cart:{alice}.',
  }),

  // Operations of clients: the outcome is not known.
  'not-replicated': defineError<
    CauseFact | RequestFact | 'holders' | 'copies' | 'at' | 'context' | 'isBelowQuorum'
  >({
    exit: unknown,
    what: (facts) =>
      facts.isBelowQuorum
        ? 'Too few replicas confirmed the write.'
        : 'The write was not acknowledged in time.',
    why: (facts) =>
      facts.isBelowQuorum ? `${facts.detail}. ${because(facts, '')}`.trim() : whereWritten(facts),
    fix: (facts) =>
      `The other replicas may still receive it. ${facts.isBelowQuorum ? '' : riskOfLoss(facts)}${adviseCheckFirst(facts)}`,
  }),
  recovered: defineError<CauseFact | 'sql' | 'key' | 'context'>({
    exit: unknown,
    what: 'The node recovered from a failure before the write was acknowledged.',
    why: (facts) =>
      because(facts, 'The node committed the write, but other replicas had not confirmed it yet.'),
    fix: adviseCheckFirst,
  }),
  'commit-failed': defineError<CauseFact | 'database' | 'sql' | 'key' | 'context' | 'advice'>({
    exit: unknown,
    what: (facts) => sayRefusing(facts) ?? 'The node failed while it committed the write.',
    why: (facts) =>
      facts.database && facts.detail
        ? `${facts.detail}.`
        : because(facts, 'The write may or may not be on its disk.'),
    fix: (facts) => (facts.advice ? `${facts.advice} ${adviseCheckFirst(facts)}` : adviseCheckFirst(facts)),
  }),
  'partly-done': defineError<'context' | 'source' | 'line'>({
    exit: unknown,
    what: (facts) =>
      `${facts.source ? `${facts.source}, line ${facts.line}` : 'The request failed halfway'}: ${facts.detail ?? 'a statement was refused'}`.replace(
        /(?<![.?])$/,
        '.',
      ),
    why: (facts) =>
      facts.source
        ? 'The file is not one transaction, so statements before that line may stay in effect.'
        : 'The server commits at each change of the schema, so the statements up to the last such change stay in effect.',
    fix: 'Look at the tables, and send only the statements that are missing.',
  }),
  'node-stopping': defineError<CauseFact | 'sql' | 'key' | 'context'>({
    exit: unknown,
    what: (facts) => `${facts.node ?? 'The node'} was stopped before the write was acknowledged.`,
    why: 'Other replicas may or may not have it.',
    fix: (facts) =>
      adviseCheckFirst(
        facts.node ? { ...facts, remedy: advise('start', facts.cluster ?? null, [facts.node]) } : facts,
      ),
  }),
  'no-answer': defineError<CauseFact | RequestFact | 'within'>({
    exit: unknown,
    what: (facts) => `${facts.node ?? 'The node'} did not answer within ${facts.within}.`,
    why: (facts) => because(facts, 'A fault may hold back the request or its answer.'),
    fix: adviseCheckFirst,
  }),
  'connection-lost': defineError<CauseFact | RequestFact | 'serverError'>({
    exit: unknown,
    what: (facts) => `The connection to ${facts.node ?? 'the node'} broke before it answered.`,
    why: (facts) =>
      sayServerError(facts) ?? because(facts, 'The node died or was cut off; it may have done the write.'),
    fix: adviseCheckFirst,
  }),
};
