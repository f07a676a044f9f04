/**
 * Errors about the user's programs that replab starts.
 * Each entry is `defineError<names of its facts>(exit code, what happened, why, the fix)`. The facts `f` are the values
 * that the error was thrown with. `c(f)` is ` -c CLUSTER`. `detail(f, text)` is the thrown reason, or else `text`.
 */
import { c, defineError, detail } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';
import type { DefinitionFacts } from './facts.ts';

function quoteOutput(facts: DefinitionFacts): string {
  return facts.detail ? `It printed "${facts.detail}".` : 'It printed nothing.';
}

function seeLogs(facts: DefinitionFacts): string {
  return `\`replab logs${c(facts)} ${facts.node}\` shows its standard error.`;
}

const seeProtocol = '`replab help own-nodes` describes the messages.';

export const programErrors = {
  'no-such-program': defineError<'program'>(
    exitCodes.notInstalled,
    (f) => `The program ${JSON.stringify(f.program)} cannot start.`,
    (f) => detail(f, 'No folder of the PATH has it.'),
    "Install it, or give its path. For a line of the shell, put `sh -c` before it: `-- sh -c 'make && make test'`.",
  ),
  'program-broke': defineError<'output'>(
    exitCodes.refused,
    (f) => `The program of ${f.node} did not start: ${f.detail}.`,
    (f) => (f.output ? 'Its standard error ends with these lines.' : 'It printed nothing on standard error.'),
    `Correct the program. ${seeProtocol}`,
  ),
  'program-refused': defineError(
    exitCodes.refused,
    (f) => `${f.node} answered with ${f.detail}.`,
    'After an error with this code, the operation has not happened.',
    seeLogs,
  ),
  'program-unsure': defineError<'context'>(
    exitCodes.unknown,
    (f) => `${f.node} answered with ${f.detail}.`,
    'After an error with this code, the operation may or may not have happened.',
    seeLogs,
  ),
  'program-mistake': defineError<'context'>(
    exitCodes.unknown,
    (f) => `${f.node} gave no valid answer: ${f.detail}.`,
    'The operation may or may not have happened.',
    (f) => `${seeLogs(f)} ${seeProtocol}`,
  ),
  'init-failed': defineError<'source' | 'line' | 'isBuiltIn' | 'advice'>(
    exitCodes.refused,
    (f) => `${f.source}, line ${f.line}: ${f.detail ?? 'the statement failed'}`.replace(/(?<![.?])$/, '.'),
    'The file of --init did not load, so the cluster is down.',
    (f) =>
      f.advice ??
      (f.isBuiltIn === true
        ? 'The built-in nodes run the SQL of SQLite. For another database, name its engine, such as --engine postgres. Or correct that line.'
        : "Correct that line, and start again. Or load the file with the database's own client, in --setup."),
  ),
  'baseline-incomplete': defineError(
    exitCodes.refused,
    'The data of --init and --setup did not reach all nodes.',
    (f) => `${f.detail}.`,
    'A set-up must leave all nodes running and connected. With logical replication on PostgreSQL, create the tables with --init, which does so at each node. The cluster is down.',
  ),
  'no-upstream': defineError<'address'>(
    exitCodes.refused,
    (f) => `No database accepts connections at ${f.address}.`,
    'With --upstream, replab starts no database.',
    'Start your database, and let it listen at that address. A container has to publish its port.',
  ),
  'serve-failed': defineError<'reason' | 'advice' | 'unreached'>(
    exitCodes.refused,
    (f) =>
      `${f.unreached ? `The server made no connection to the ${f.unreached}. ` : ''}The command of --serve ${f.reason}.`,
    quoteOutput,
    (f) => f.advice ?? 'Correct the command.',
  ),
  'server-not-kept': defineError<'reason'>(
    exitCodes.refused,
    (f) => `replab has closed all connections to save or reset the data, and ${f.reason}.`,
    quoteOutput,
    'Let the server connect again, or leave out --keep-server.',
  ),
  'before-each-failed': defineError<'reason'>(
    exitCodes.refused,
    (f) => `The command of --before-each ${f.reason}.`,
    quoteOutput,
    'Correct the command. It also runs before the first run, when there is nothing to clean up.',
  ),
  'reader-failed': defineError<'reason'>(
    exitCodes.inconclusive,
    'It is not decided whether the traps have fired at the right commits.',
    (f) => `Commits may have passed unseen, because ${f.reason}.`,
    "Report this bug to the maintainer, and send the supervisor's log.",
  ),
  'setup-failed': defineError<'exitCode'>(
    exitCodes.refused,
    (f) => `The command of --setup ended with exit ${f.exitCode}.`,
    'Its own output, above on standard error, may say why.',
    'Correct the command, and start again. The cluster is down.',
  ),
  'wrong-database': defineError<'advice'>(
    exitCodes.refused,
    'Your program may use your own database instead of the cluster.',
    (f) => f.detail || 'It does not get the address of the cluster.',
    (f) => f.advice ?? 'Map its variables with --env.',
  ),
};
