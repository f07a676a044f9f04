import { respellCommand, respellOption } from '../cli/line-names.ts';
import { clusterCommands } from './commands.ts';

/** A command line on a cluster, with the canonical names of its command and options, for code that reads it before the parser. */
export function respellNames([first, ...rest]: readonly string[]): readonly string[] {
  if (first === undefined) return [];
  const name = respellCommand(clusterCommands, first);
  if (name === 'expect-exit') {
    const inner = rest[1] === '--' ? 2 : 1;
    return [name, ...rest.slice(0, inner), ...respellNames(rest.slice(inner))];
  }
  const end = rest.includes('--') ? rest.indexOf('--') : rest.length;
  return [name, ...rest.map((word, i) => (i < end ? respellOption(word) : word))];
}
