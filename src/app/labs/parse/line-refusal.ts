import { findSpelled } from '../../../lib/spelling.ts';
import { isProgramCommand, programCommands } from '../../commands/shared/program-commands.ts';

/** Commands that a lab cannot run: it has a cluster already, and the others wait for keys or print only text. */
const refusedCommands = ['lab', 'smoke', 'compare', 'shell', 'watch', 'completion', 'help'];

/** Says why a lab cannot run a valid command line; null if it can. */
export function lineRefusal(words: readonly string[]): string | null {
  const [typed = ''] = words;
  const name = findSpelled(typed, [...refusedCommands, ...programCommands]) ?? typed;
  if (name === 'expect-exit') return lineRefusal(innerOf(words));
  if (name === 'up' && words.includes('--foreground'))
    return '`up --foreground` never ends; `up` alone ends with the lab.';
  if (isProgramCommand(name) || (name === 'up' && words.some((word) => /^--setup(?:=|$)/.test(word))))
    return `A lab cannot use \`${name === 'up' ? '--setup' : name}\`, because it starts a program.`;
  if (words.includes('--follow')) return '`--follow` never ends.';
  return refusedCommands.includes(name) ? `A lab cannot run \`${name}\`.` : null;
}

/** The command line inside `expect-exit`. */
export function innerOf(words: readonly string[]): readonly string[] {
  return words.slice(words[2] === '--' ? 3 : 2);
}
