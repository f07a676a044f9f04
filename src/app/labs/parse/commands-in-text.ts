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
import { blocksOf, type Section } from '../lab.ts';
import { isCheck, mentionsCheck, programPrefix, readCommand } from './command-forms.ts';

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
