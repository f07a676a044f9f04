import { keptNames, listCheckedFields } from './saved-names.ts';
import { blocksOf, type CommandLine, type Lab } from './lab.ts';

/**
 * Tells the reader of `lab step` what can help after a command has failed. `mayUndo`: a command of the reader is a
 * likely cause.
 */
export function adviseAfterFailure(lab: Lab, command: CommandLine, mayUndo: boolean): string {
  const keys = 's skips the command. q leaves.';
  const sources = findSources(lab, command);
  if (sources.length === 0) {
    const example = mayUndo ? ', for example to undo one of yours' : '';
    return `Enter runs the command again. You can type other commands before${example}.\n\n${keys}`;
  }
  return [
    'This check reads only saved results, so Enter alone cannot change it. To save them anew, type:',
    ['```', ...sources.map(({ text }) => text), '```'].join('\n'),
    'Then Enter checks again.',
    keys,
  ].join('\n\n');
}

/** The commands whose results a check reads. Empty if it also reads the cluster, and for other commands. */
function findSources(lab: Lab, check: CommandLine): readonly CommandLine[] {
  const earlier = blocksOf(lab)
    .flatMap(({ commands }) => commands)
    .filter(({ line }) => line < check.line);
  const sources = listCheckedFields(check).map((name) =>
    earlier.findLast((one) => keptNames(one).includes(name)),
  );
  return sources.includes(undefined) ? [] : earlier.filter((one) => sources.includes(one));
}
