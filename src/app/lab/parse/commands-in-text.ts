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

/** A block of any other language, such as `sql` or `redis`, has commands with the same names. */
const commandLanguages = ['', 'sh', 'bash', 'shell', 'zsh', 'console', 'plain', 'replab'];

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

/** Counts lines from 0. Outside a fenced block, only the first line counts, because a sentence may wrap before any word. */
function findCommandOffset(markdown: string): number | null {
  let block: { readonly fence: string; readonly hasCommands: boolean } | null = null;
  for (const [offset, indented] of markdown.split('\n').entries()) {
    const line = indented.replace(/^[\s>]*/, '');
    const [, fence, language = ''] = /^(?:[-*+] +|\d+[.)] +)?(`{3,}|~{3,}) *([^\s`]*)[^`]*$/.exec(line) ?? [];
    if (block === null) {
      if (fence !== undefined) block = { fence, hasCommands: isCommandLanguage(language.toLowerCase()) };
      else if (offset === 0 && isCommand(line) && !/[.:?!]$/.test(markdown)) return offset;
    } else if (fence?.startsWith(block.fence) === true) {
      block = null;
    } else if (block.hasCommands && isCommand(line)) {
      return offset;
    }
  }
  return null;
}

function isCommandLanguage(language: string): boolean {
  return commandLanguages.includes(language) || closestWord(language, ['replab']) !== null;
}

/** A command that no lab can run, such as `replab lab run FILE`, is meant for the reader. */
function isCommand(line: string): boolean {
  const words = line.replace(/^(\$ +)?(! +)?(replab +)?/, '').split(/\s+/);
  return commandNames.some((name) => name === words[0]) && lineRefusal(words) === null;
}
