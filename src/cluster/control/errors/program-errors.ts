/** Errors about the user's programs that replab starts. */
import { clusterFlag, defineError, detail } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';
import type { DefinitionFacts } from './facts.ts';

function quoteOutput(facts: DefinitionFacts): string {
  return facts.detail ? `It printed "${facts.detail}".` : 'It printed nothing.';
}

function seeLogs(facts: DefinitionFacts): string {
  return `\`replab logs${clusterFlag(facts)} ${facts.node}\` shows its standard error.`;
}

const seeProtocol = '`replab help own-nodes` describes the messages.';

export const programErrors = {
  'no-such-program': defineError<'program'>({
    exit: exitCodes.notInstalled,
    what: (facts) => `The program ${JSON.stringify(facts.program)} cannot start.`,
    why: (facts) => detail(facts, 'No folder of the PATH has it.'),
    fix: "Install it, or give its path. For a line of the shell, put `sh -c` before it: `-- sh -c 'make && make test'`.",
  }),
  'program-broke': defineError<'output'>({
    exit: exitCodes.refused,
    what: (facts) => `The program of ${facts.node} did not start: ${facts.detail}.`,
    why: (facts) =>
      facts.output ? 'Its standard error ends with these lines.' : 'It printed nothing on standard error.',
    fix: `Correct the program. ${seeProtocol}`,
  }),
  'program-refused': defineError({
    exit: exitCodes.refused,
    what: (facts) => `${facts.node} answered with ${facts.detail}.`,
    why: 'After an error with this code, the operation has not happened.',
    fix: seeLogs,
  }),
  'program-unsure': defineError<'context'>({
    exit: exitCodes.unknown,
    what: (facts) => `${facts.node} answered with ${facts.detail}.`,
    why: 'After an error with this code, the operation may or may not have happened.',
    fix: seeLogs,
  }),
  'program-mistake': defineError<'context'>({
    exit: exitCodes.unknown,
    what: (facts) => `${facts.node} gave no valid answer: ${facts.detail}.`,
    why: 'The operation may or may not have happened.',
    fix: (facts) => `${seeLogs(facts)} ${seeProtocol}`,
  }),
  'init-failed': defineError<'source' | 'line' | 'isBuiltIn' | 'advice'>({
    exit: exitCodes.refused,
    what: (facts) =>
      `${facts.source}, line ${facts.line}: ${facts.detail ?? 'the statement failed'}`.replace(
        /(?<![.?])$/,
        '.',
      ),
    why: 'The file of --init did not load, so the cluster is down.',
    fix: (facts) =>
      facts.advice ??
      (facts.isBuiltIn === true
        ? 'The built-in nodes run the SQL of SQLite. For another database, name its engine, such as --engine postgres. Or correct that line.'
        : "Correct that line, and start again. Or load the file with the database's own client, in --setup."),
  }),
  'baseline-incomplete': defineError({
    exit: exitCodes.refused,
    what: 'The data of --init and --setup did not reach all nodes.',
    why: (facts) => `${facts.detail}.`,
    fix: 'A set-up must leave all nodes running and connected. With logical replication on PostgreSQL, create the tables with --init, which does so at each node. The cluster is down.',
  }),
  'no-upstream': defineError<'address'>({
    exit: exitCodes.refused,
    what: (facts) => `No database accepts connections at ${facts.address}.`,
    why: 'With --upstream, replab starts no database.',
    fix: 'Start your database, and let it listen at that address. A container has to publish its port.',
  }),
  'serve-failed': defineError<'reason' | 'advice' | 'unreached'>({
    exit: exitCodes.refused,
    what: (facts) =>
      `${facts.unreached ? `The server made no connection to the ${facts.unreached}. ` : ''}The command of --serve ${facts.reason}.`,
    why: quoteOutput,
    fix: (facts) => facts.advice ?? 'Correct the command.',
  }),
  'server-not-kept': defineError<'reason'>({
    exit: exitCodes.refused,
    what: (facts) => `replab has closed all connections to save or reset the data, and ${facts.reason}.`,
    why: quoteOutput,
    fix: 'Let the server connect again, or leave out --keep-server.',
  }),
  'before-each-failed': defineError<'reason'>({
    exit: exitCodes.refused,
    what: (facts) => `The command of --before-each ${facts.reason}.`,
    why: quoteOutput,
    fix: 'Correct the command. It also runs before the first run, when there is nothing to clean up.',
  }),
  'reader-failed': defineError<'reason'>({
    exit: exitCodes.inconclusive,
    what: 'It is not decided whether the traps have fired at the right commits.',
    why: (facts) => `Commits may have passed unseen, because ${facts.reason}.`,
    fix: "Report this bug to the maintainer, and send the supervisor's log.",
  }),
  'setup-failed': defineError<'exitCode'>({
    exit: exitCodes.refused,
    what: (facts) => `The command of --setup ended with exit ${facts.exitCode}.`,
    why: 'Its own output, above on standard error, may say why.',
    fix: 'Correct the command, and start again. The cluster is down.',
  }),
  'wrong-database': defineError<'advice'>({
    exit: exitCodes.refused,
    what: 'Your program may use your own database instead of the cluster.',
    why: (facts) => facts.detail || 'It does not get the address of the cluster.',
    fix: (facts) => facts.advice ?? 'Map its variables with --env.',
  }),
};
