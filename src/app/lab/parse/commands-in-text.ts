/**
 * Finds commands that a Markdown script has only as text. They would not run, so the script would pass without its checks:
 *
 *     2. Check the value:
 *        ```sh
 *        expect 'last.value = "1"'        a block in a list is part of the text
 *        ```
 */
import { closestWord } from '../../../lib/closest-word.ts';
import { commandNames } from '../../commands/commands.ts';
import type { Section } from '../lab.ts';
import { lineRefusal } from './line-refusal.ts';

export const commandInTextAdvice =
  'This command is only text, and does not run. Put it in a ` ```replab ` block of a section of its own, outside lists and quotations. To only show it, use a ` ```text ` block.';

/** In a block of any other language, such as `sql` or `redis`, a word such as `set` is no command of replab. */
const commandLanguages = ['', 'sh', 'bash', 'shell', 'zsh', 'console', 'plain', 'replab'];

/** These blocks only show their text. */
const shownLanguages = ['text', 'txt', 'markdown', 'md'];

const namesReplab = /^(\$ +)?(! +)?replab /;

/** The line of the first command in each paragraph, list or block that has one. */
export function findCommandsInText(sections: readonly Section[]): readonly number[] {
  const lines: number[] = [];
  for (const { kind, parts } of sections) {
    // The text of a task may show the commands that a student needs.
    if (kind === 'task') continue;
    for (const part of parts) {
      const offset = part.kind === 'text' ? findCommandOffset(part.markdown) : null;
      if (offset !== null) lines.push(part.line + offset);
    }
  }
  return lines;
}

/** Counts lines from 0. */
function findCommandOffset(markdown: string): number | null {
  let block: { readonly fence: string; readonly language: string } | null = null;
  for (const [offset, indented] of markdown.split('\n').entries()) {
    const line = indented.replace(/^[\s>]*/, '');
    const [, fence, language = ''] = /^(?:[-*+] +|\d+[.)] +)?(`{3,}|~{3,}) *([^\s`]*)[^`]*$/.exec(line) ?? [];
    if (block === null) {
      if (fence !== undefined) block = { fence, language: language.toLowerCase() };
      else if (isCommandInProse(line, offset === 0)) return offset;
    } else if (fence?.startsWith(block.fence) === true) {
      block = null;
    } else if (isCommandInBlock(line, block.language)) {
      return offset;
    }
  }
  return null;
}

/** A sentence may wrap before any word, so after its first line only a line that begins with `replab` counts. */
function isCommandInProse(line: string, isFirst: boolean): boolean {
  const unquoted = line.replaceAll(/'[^']*'|"[^"]*"| #.*/g, '');
  const isSentence = /[,.:;?!]( |$)|[*`([]/.test(unquoted.replace(/^(\$ +)?! /, ''));
  return (isFirst || namesReplab.test(line)) && !isSentence && isCommand(line);
}

function isCommandInBlock(line: string, language: string): boolean {
  if (shownLanguages.includes(language)) return false;
  const hasCommands = commandLanguages.includes(language) || closestWord(language, ['replab']) !== null;
  return (hasCommands || namesReplab.test(line)) && isCommand(line);
}

/** A command that no lab can run, such as `replab lab run FILE`, is meant for the reader. */
function isCommand(line: string): boolean {
  const words = line.replace(/^(\$ +)?(! +)?(replab +)?/, '').split(/\s+/);
  return commandNames.some((name) => name === words[0]) && lineRefusal(words) === null;
}
