import { quoteWord } from '../../lib/shell-words.ts';
import type { ProgramHost } from './host.ts';
import type { Target } from './sweep/plan.ts';

/** A single trap needs none of these, and must not replace the files of the whole sweep. */
const droppedOptions = new Set(['only', 'sample', 'junit', 'report', 'accept', 'jobs']);

/** The command line that repeats one trap. It finds replab.yaml again, so it has only the options that the user typed. */
export function formatAgain(
  { typed }: ProgramHost,
  command: readonly string[],
  { number, trap }: Target,
  orderVaries: boolean,
  hide: (word: string) => string = (word) => word,
): string {
  const byPattern = orderVaries && trap.match !== null;
  const options = {
    only: [`${byPattern ? trap.nth : number}:${trap.effect}`],
    ...Object.fromEntries(Object.entries(typed?.options ?? {}).filter(([name]) => !droppedOptions.has(name))),
    ...(byPattern && { match: [trap.match] }),
  };
  const words = Object.entries(options).flatMap(([name, values]) =>
    values.flatMap((value) => (value === '' ? [`--${name}`] : [`--${name}`, value])),
  );
  return `${typed?.calledAs() ?? 'replab'} sweep ${[...words, '--', ...command].map(hide).map(quoteWord).join(' ')}`;
}
