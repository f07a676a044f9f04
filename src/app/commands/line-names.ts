import { findSpelled, lowerAscii } from '../../lib/spelling.ts';
import { commandNames } from './commands.ts';

/** The name of a command in its canonical spelling. Any other word stays. */
export function respellCommand(word: string): string {
  return findSpelled(word, [...commandNames, 'help']) ?? word;
}

/** `--Write_Timeout=2S` becomes `--write-timeout=2S`. Any other word stays. */
export function respellOption(word: string): string {
  return word.replace(/^--[a-z][\w-]*(?==|$)/i, (name) => lowerAscii(name).replaceAll('_', '-'));
}

/** A command line with the canonical names of its command and options, for code that reads it before the parser. */
export function respellNames([first, ...rest]: readonly string[]): readonly string[] {
  if (first === undefined) return [];
  const name = respellCommand(first);
  if (name === 'expect-exit') {
    const inner = rest[1] === '--' ? 2 : 1;
    return [name, ...rest.slice(0, inner), ...respellNames(rest.slice(inner))];
  }
  const end = rest.includes('--') ? rest.indexOf('--') : rest.length;
  return [name, ...rest.map((word, i) => (i < end ? respellOption(word) : word))];
}
