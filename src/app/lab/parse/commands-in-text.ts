/**
 * Finds commands that a Markdown script has only as text. They would not run, so the script would pass without its checks:
 *
 *     2. Check the value:
 *        ```sh
 *        expect 'last.value = "1"'        a block in a list is part of the text
 *        ```
 *     3. Then run `wait caught-up`.       a whole check in prose
 *
 * The names of commands are also ordinary words ("Wait for n2"), and words of other languages (`log = []`). So a line of prose
 * counts only if it cannot be a sentence, and a line in a block of another language only if replab would accept it as it stands.
 * A check always counts, and so does a command after a prompt or `replab`. A block that is marked `text` is never read.
 */
import { closestWord } from '../../../lib/closest-word.ts';
import { quoteStart } from '../../../lib/controls.ts';
import { splitWords } from '../../../lib/shell-words.ts';
import { conditions } from '../../../modes/conditions.ts';
import { commandNames } from '../../commands/commands.ts';
import { blocksOf, type Section } from '../lab.ts';
import { lineRefusal } from './line-refusal.ts';

export interface CommandInText {
  readonly line: number;
  readonly text: string;
  /** The words of a line that may be code in another language. It is a command only if they are a valid command line. */
  readonly doubtfulWords?: readonly string[];
}

export function adviseOnCommandInText({ text }: CommandInText): string {
  return `The command in ${quoteStart(text)} is only text, and does not run. Put it in a \` \`\`\`replab \` block of a section of its own, outside lists and quotations. To only show it, use a \` \`\`\`text \` block, or reword the sentence.`;
}

/** The marks of quotations, list items and their boxes. */
const lineMarks = /^(?:[\s>]|[-*+] |\d+[.)] |\[[ xX]\] )*/;

/** All that may stand before the name of a command: `$ `, `c1> `, `! `, `npx replab `, `bin/replab -c db `. */
const programPrefix =
  /^(?:.*?[\s/\\])??replab(?:@\S+)? +(?:(?:-c|--cluster|--timeout|--seed) +\S+ +|-\S+ +)*/i;
const promptPrefix = /^(?:\S*[$%>] +)?(?:! +)?/;
const negation = /^(?:[$%] +)?! /;

/** `expect` with an expression in quotes. After a subject or "would", it is English if it has no field or function: You would expect "x = 1". */
const quotedExpect =
  /\bexpect +(?:--\S+ +\S+ +)*(?:['‘](?=[^'"]*?(?:[=<>$]|\w\.\w))|["“](?=[^'"]*?(?:\$\w|[a-z]\.[a-z]|\w\[))|(?<!\b(?:I|you|we|they|would|might|may|to) expect +)["“](?=[^'"]*?[=<>]))(?:.*['"’”])?/i;

const waitForm = String.raw`wait +(?:${Object.keys(conditions).join('|')})(?: +(?:n\d|@|leader|follower)[\w-]*)*`;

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

/** The first sure command of each paragraph, list or block, and the doubtful ones before it. */
export function findCommandsInText(sections: readonly Section[]): readonly CommandInText[] {
  const running = blocksOf({ sections }).flatMap(({ commands }) => commands.map(({ text }) => text));
  const found: CommandInText[] = [];
  for (const { kind, heading, line, parts } of sections) {
    if (kind === 'prose' && mentionsCheck(heading ?? '', running)) found.push({ line, text: heading! });
    for (const part of parts) {
      if (part.kind !== 'text') continue;
      // The text of a task may show the commands that a student needs.
      if (kind === 'task' && !/(```|~~~) *replab\b/i.test(part.markdown)) continue;
      found.push(...listCommands(part.markdown, part.line, running));
    }
  }
  return found;
}

function listCommands(
  markdown: string,
  firstLine: number,
  running: readonly string[],
): readonly CommandInText[] {
  const doubtful: CommandInText[] = [];
  let block: { readonly fence: string; readonly language: string } | null = null;
  for (const [offset, marked] of markdown.split('\n').entries()) {
    const text = marked.replace(lineMarks, '').trimEnd();
    const here = { line: firstLine + offset, text };
    const [, fence, language] = /^(`{3,}|~{3,}) *([^\s`]*)[^`]*$/.exec(text) ?? [];
    if (block === null) {
      const opensParagraph = offset === 0 && text === marked.trim();
      if (fence !== undefined) block = { fence, language: language!.toLowerCase() };
      else if (isCommandInProse(text, opensParagraph) || mentionsCheck(text, running))
        return [...doubtful, here];
      else doubtful.push(...findListedCommand(here, marked));
    } else if (fence?.startsWith(block.fence) === true) {
      block = null;
    } else if (closestWord(block.language, ['replab']) !== null) {
      // Such a block is in a list, or its language is misspelled. Each line is meant to run, even one with a typo.
      if (/^[^#]/.test(text)) return [...doubtful, here];
    } else if (block.language !== 'text' && readCommand(text) !== null) {
      if (isSureInBlock(text)) return [...doubtful, here];
      const doubtfulWords = splitFirstCommand(text);
      if (doubtfulWords !== null) doubtful.push({ ...here, doubtfulWords });
    }
  }
  return doubtful;
}

/** Whether a line that begins with the name of a command can be nothing else, even if it has a typo. */
function isSureInBlock(line: string): boolean {
  return readCommand(line) !== line || isCheck(line) || /^up( -|$)/.test(line);
}

/**
 * A line of prose without the marks of a sentence may be a command if it is a numbered step, is in backticks, or has a node, a number
 * or an option: `1. failover`, `- kill n2`. A plain `- failover` may be one of a list of topics.
 */
function findListedCommand(here: CommandInText, marked: string): readonly CommandInText[] {
  const bare = unwrapCode(here.text);
  const hasSign = /^\s*\d+[.)] |^\s*[-*+] `| (?:n?\d|@\w|--\w|leader|follower)/.test(marked);
  const looksLikeOne = hasSign && readCommand(bare) === bare && !isSentence(bare);
  const doubtfulWords = looksLikeOne ? splitFirstCommand(bare) : null;
  return doubtfulWords === null ? [] : [{ ...here, doubtfulWords }];
}

function unwrapCode(line: string): string {
  return line.replace(/^([`*_]+)([^`]*)\1\.?$/, '$2');
}

function isSentence(command: string): boolean {
  const unquoted = command.replaceAll(/'[^']*'|"[^"]*"| #.*/g, '');
  return /^[A-Z]|[,.:;?!]( |$)|[*`([]| (the|an|and|with|to|of|for|is|it|by)\b/.test(unquoted);
}

/** The words before `&&`, `|`, `>` or `;`. Null for a line that shows another language by its case or its syntax: `GET x`, `set x = 1`. */
function splitFirstCommand(line: string): readonly string[] | null {
  const split = splitWords(line.replace(/(?: &&| \|\|?| >>?|;) +\S.*/, ''));
  if (split.type !== 'words' || /^[A-Z]|^[^'"]* = |^\S+ \[/.test(line)) return null;
  return split.words.map(({ text }) => text);
}

/** Whether the whole line is a command. A sentence may wrap before any word, so most commands count only on a first line. */
function isCommandInProse(line: string, opensParagraph: boolean): boolean {
  const bare = unwrapCode(line);
  const command = readCommand(bare);
  if (command === null) return false;

  const before = bare.slice(0, -command.length);
  const isCalled = /^(?:[$%] +)?(?:! +)?(?:npx +(?:-\S+ +)*)?\S*replab /.test(before);
  if (isCheck(bare)) return true;
  // A sentence may have the word replab before the name of a command.
  if (programPrefix.test(bare) && !isCalled) return false;

  return (opensParagraph || isCalled || /^[$%] /.test(before)) && !isSentence(command);
}

/** Whether a sentence has a whole check in it, other than one that the script runs. */
function mentionsCheck(line: string, running: readonly string[]): boolean {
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
function isCheck(line: string): boolean {
  const command = readCommand(line);
  // `Check` or `Diff` alone is a word, as in a list of steps.
  if (command === null || /^[A-Z]\w*$/.test(line)) return false;
  return negation.test(line) || wholeCheck.test(command) || quotedExpect.exec(command)?.index === 0;
}

/** The line from the name of its command on. Null without one, or if it is meant for the reader, as `replab lab run FILE` is. */
function readCommand(line: string): string | null {
  for (const prefix of [promptPrefix, programPrefix]) {
    const command = line.replace(prefix, '');
    const words = command.toLowerCase().split(/\s+/);
    if (commandNames.some((name) => name === words[0]) && lineRefusal(words) === null) return command;
  }
  return null;
}
