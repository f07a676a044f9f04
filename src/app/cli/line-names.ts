import { findSpelled, lowerAscii } from '../../lib/spelling.ts';
import type { CommandTable } from './application.ts';

/** The name of a command in its canonical spelling. Any other word stays. */
export function respellCommand(commands: CommandTable, word: string): string {
  return findSpelled(word, [...Object.keys(commands), 'help']) ?? word;
}

/** `--Write_Timeout=2S` becomes `--write-timeout=2S`. Any other word stays. */
export function respellOption(word: string): string {
  return word.replace(/^--[a-z][\w-]*(?==|$)/i, (name) => lowerAscii(name).replaceAll('_', '-'));
}
