import { detail, row } from './error-row.ts';
import { exitCodes } from './exit-codes.ts';

/** The errors about programs of the user that replab starts. */
export const programErrors = {
  'no-such-program': row<'program'>(
    exitCodes.notInstalled,
    (f) => `The program ${JSON.stringify(f.program)} cannot start.`,
    (f) => detail(f, 'No folder of the PATH has it.'),
    "Install it, or give its path. For a line of the shell, put `sh -c` before it: `-- sh -c 'make && make test'`.",
  ),
  'setup-failed': row<'exitCode'>(
    exitCodes.refused,
    (f) => `The command of --setup ended with exit ${f.exitCode}.`,
    'Its own output, above on standard error, may say why.',
    'Correct the command, and start again. The cluster is down.',
  ),
};
