/**
 * Recognizes a command or a check in one line of text, by its form alone. A *check* is a command that can fail a script.
 *
 *     $ npx replab kill n2                   the command `kill n2`
 *     ! put x 1                              a check
 *     Then run `wait caught-up` again.       mentions a check
 *     `wait caught-up` blocks until …        explains a command, and mentions no check
 */
import { conditions } from '../../../modes/conditions.ts';
import { clusterCommands } from '../../commands/commands.ts';
import { lineRefusal } from './line-refusal.ts';

/** All that may stand before the name of a command: `$ `, `c1> `, `! `, `npx replab `, `bin/replab -c db `. */
export const programPrefix =
  /^(?:.*?[\s/\\])??replab(?:@\S+)? +(?:(?:-c|--cluster|--timeout|--seed) +\S+ +|-\S+ +)*/i;
const promptPrefix = /^(?:\S*[$%>] +)?(?:! +)?/;
const negation = /^(?:[$%] +)?! /;

/** `expect` with an expression in quotes. After a subject or "would", it is English if it has no field or function: You would expect "x = 1". */
const quotedExpect =
  /\bexpect +(?:--\S+ +\S+ +)*(?:['‘](?=[^'"]*?(?:[=<>$]|\w\.\w))|["“](?=[^'"]*?(?:\$\w|[a-z]\.[a-z]|\w\[))|(?<!\b(?:I|you|we|they|would|might|may|to) expect +)["“](?=[^'"]*?[=<>]))(?:.*['"’”])?/i;

/** `wait writes` with a limit cannot fail, so it is no check. */
const waitForm = String.raw`wait +(?:${Object.keys(conditions).join('|')}|writes(?! +\d))(?: +(?:n\d|@|leader|follower)[\w-]*)*`;

/** The other checks, from their name to the end of the line. */
const checkForms = [
  String.raw`expect +(?:true|false|\S+ *[=<>!]=? *\S+(?: +(?:and|or) .*[=<>].*)?|\w+\.\w\S*)`,
  String.raw`expect-exit +\d.*`,
  String.raw`${waitForm}\S*`,
  String.raw`check(?: +(?:manual|l\d+))?`,
  String.raw`diff(?: +n\d\S*)*`,
];
const wholeCheck = new RegExp(`^(?:${checkForms.join('|')})(?: +(?:--?[a-z]|#).*)?$`, 'i');

/** Checks that are no English, and so need no backticks to be found in a sentence. */
const plainCheck = new RegExp(
  String.raw`(?:! )?\b(?:${waitForm}|expect-exit \d+|diff(?: +n\d+)+|(?:diff|check)(?= --)|check (?:manual|l\d+)|(?<=[Rr]un replab )(?:diff|check))\b`,
  'g',
);

/** Whether a sentence has a whole check in it, other than one that the script runs. */
export function mentionsCheck(line: string, running: readonly string[]): boolean {
  const prose = line.replaceAll(/`[^`]*`/g, '…');
  const mentions = [
    ...listChecksInCode(line),
    ...(prose.match(plainCheck) ?? []),
    ...(quotedExpect.exec(prose) ?? []),
  ];
  // A citation may leave out options, such as `--timeout`.
  return mentions.some((check) => !running.some((text) => `${text} -`.startsWith(`${check} -`)));
}

/** The checks in backticks, except those that the line explains ("`wait caught-up` blocks until …") or asks about. */
function listChecksInCode(line: string): readonly string[] {
  const checks: string[] = [];
  for (const { groups } of line.matchAll(/(?<run>\brun |: )?`(?<span>[^`]+)`(?=(?<after>.*))/gi)) {
    const { run, span = '', after = '' } = groups!;
    const isExplained =
      /^[ |]+(?:[a-z]{2,}s|is|would|will|can)\b|^[^.]*\?/.test(after) && !/\bexpect/.test(span);
    // `diff` alone is the name of a command.
    const isOnlyNamed = !span.includes(' ') || isExplained;
    if (isCheck(span) && (run !== undefined || !isOnlyNamed))
      checks.push(`${negation.test(span) ? '! ' : ''}${readCommand(span)!}`);
  }
  return checks;
}

/** `! put x 1` is a check too. */
export function isCheck(line: string): boolean {
  const command = readCommand(line);
  // `Check` or `Diff` alone is a word, as in a list of steps.
  if (command === null || /^[A-Z]\w*$/.test(line)) return false;
  return negation.test(line) || wholeCheck.test(command) || quotedExpect.exec(command)?.index === 0;
}

/** Their tables lie above the parser, or in the other product. A test compares this with the table of all commands. */
const commandsOfProducts = ['challenge', 'playground', 'init'];

function isScriptCommand(name: string): boolean {
  return Object.hasOwn(clusterCommands, name) || commandsOfProducts.includes(name);
}

/** The line from the name of its command on. Null without one, or if it is meant for the reader, as `replab lab run FILE` is. */
export function readCommand(line: string): string | null {
  for (const prefix of [promptPrefix, programPrefix]) {
    const command = line.replace(prefix, '');
    const words = command.toLowerCase().split(/\s+/);
    if (isScriptCommand(words[0]!) && lineRefusal(words) === null) return command;
  }
  return null;
}
