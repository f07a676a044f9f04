/**
 * Finds commands that a Markdown script has only as text. They would not run, so the script would pass without its checks:
 *
 *     2. Check the value:
 *        ```sh
 *        expect 'last.value = "1"'        a block in a list is part of the text
 *        ```
 *     3. Then run `wait caught-up`.       a whole check in prose
 *
 * In a block that is not marked `text`, each line that begins with a command counts. In prose, the names of commands are
 * also ordinary words ("Start the cluster", "Wait for n2"), so a line counts only if it cannot be a sentence.
 */
import { splitWords } from '../../../lib/shell-words.ts';
import { conditions } from '../../../modes/conditions.ts';
import { commandNames } from '../../commands/commands.ts';
import { blocksOf, type Section } from '../lab.ts';
import { lineRefusal } from './line-refusal.ts';

export const commandInTextAdvice =
  'This command is only text, and does not run. Put it in a ` ```replab ` block of a section of its own, outside lists and quotations. To only show it, use a ` ```text ` block.';

/** The marks of quotations, list items and their boxes. */
const lineMarks = /^(?:[\s>]|[-*+] |\d+[.)] |\[[ xX]\] )*/;

/** All that may stand before the name of a command: `$ `, `c1> `, `! `, `npx replab `, `bin/replab -c db `. */
const programPrefix =
  /^(?:.*?[\s/\\])??replab(?:@\S+)? +(?:(?:-c|--cluster|--timeout|--seed) +\S+ +|-\S+ +)*/i;
const promptPrefix = /^(?:\S*[$%>] +)?(?:! +)?/;

/** `expect` with an expression in quotes, which no sentence has by chance. */
const quotedExpect = /\bexpect +(?:--\S+ +\S+ +)*['"‘“](?=[^'"]*?(?:[=<>$]|\w\.\w))(?:.*['"’”])?/i;

/** The other checks, from their name to the end of the line. */
const checkForms = [
  String.raw`expect +(?:true|false|\S+ *[=<>!]=? *\S.*|\w+\.\w\S*)`,
  String.raw`expect-exit +\d.*`,
  String.raw`wait +(?:${Object.keys(conditions).join('|')})(?: +(?:n\d|@|leader|follower)\S*)*`,
  String.raw`check(?: +(?:manual|l\d+))?`,
  String.raw`diff(?: +n\d\S*)*`,
];
const wholeCheck = new RegExp(`^(?:${checkForms.join('|')})(?: +(?:--?[a-z]|#).*)?$`, 'i');

/** The line of the first command in each paragraph, list or block that has one. */
export function findCommandsInText(sections: readonly Section[]): readonly number[] {
  const running = blocksOf({ sections }).flatMap(({ commands }) => commands.map(({ text }) => text));
  const lines: number[] = [];
  for (const { kind, heading, line, parts } of sections) {
    if (kind === 'prose' && mentionsCheck(heading ?? '', running)) lines.push(line);
    for (const part of parts) {
      if (part.kind !== 'text') continue;
      // The text of a task may show the commands that a student needs.
      if (kind === 'task' && !/(```|~~~) *replab\b/i.test(part.markdown)) continue;
      const offset = findCommandOffset(part.markdown, running);
      if (offset !== null) lines.push(part.line + offset);
    }
  }
  return lines;
}

/** Counts lines from 0. */
function findCommandOffset(markdown: string, running: readonly string[]): number | null {
  let block: { readonly fence: string; readonly isShown: boolean } | null = null;
  for (const [offset, marked] of markdown.split('\n').entries()) {
    const line = marked.replace(lineMarks, '').trimEnd();
    const [, fence, language] = /^(`{3,}|~{3,}) *([^\s`]*)[^`]*$/.exec(line) ?? [];
    if (block === null) {
      const opensParagraph = offset === 0 && line === marked.trim();
      if (fence !== undefined) block = { fence, isShown: language!.toLowerCase() === 'text' };
      else if (isCommandInProse(line, opensParagraph) || mentionsCheck(line, running)) return offset;
    } else if (fence?.startsWith(block.fence) === true) {
      block = null;
    } else if (!block.isShown && isCommandInBlock(line)) {
      return offset;
    }
  }
  return null;
}

function isCommandInBlock(line: string): boolean {
  const command = readCommand(line);
  if (command === null) return false;
  // An operator shows another language: `SET x = 1;`, `start(n1)`.
  return programPrefix.test(line) || isCheck(line) || splitWords(command).type !== 'operator';
}

/** Whether the whole line is a command. A sentence may wrap before any word, so most commands count only on a first line. */
function isCommandInProse(line: string, opensParagraph: boolean): boolean {
  const bare = line.replace(/^([`*_]+)([^`]*)\1\.?$/, '$2');
  const command = readCommand(bare);
  if (command === null) return false;

  const before = bare.slice(0, -command.length);
  const isCalled = /^(?:[$%] +)?(?:! +)?(?:npx +(?:-\S+ +)*)?\S*replab /.test(before);
  if (isCheck(bare)) return true;
  // A sentence may have the word replab before the name of a command.
  if (programPrefix.test(bare) && !isCalled) return false;

  const unquoted = command.replaceAll(/'[^']*'|"[^"]*"| #.*/g, '');
  const isSentence = /^[A-Z]|[,.:;?!]( |$)|[*`([]| (the|an|and|with|to|of|for|is|it|by)\b/.test(unquoted);
  return (opensParagraph || isCalled || /^[$%] /.test(before)) && !isSentence;
}

/** Whether a sentence has a whole check in it. It may cite a check that the script runs, or only name one: `diff`. */
function mentionsCheck(line: string, running: readonly string[]): boolean {
  const spans = line.match(/(?<=`)[^`]+(?=`)/g) ?? [];
  const checks = spans.filter(isCheck).map((span) => readCommand(span)!);
  const mentions = [...checks, ...(quotedExpect.exec(line.replaceAll(/`[^`]*`/g, '')) ?? [])];
  return mentions.some((check) => check.includes(' ') && !running.some((text) => text.includes(check)));
}

/** `! put x 1` is a check too. */
function isCheck(line: string): boolean {
  const command = readCommand(line);
  if (command === null) return false;
  return /^(?:[$%] +)?! /.test(line) || wholeCheck.test(command) || quotedExpect.exec(command)?.index === 0;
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
