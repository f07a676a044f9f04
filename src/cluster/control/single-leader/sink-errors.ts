import { detail, row, type ErrorRow } from '../error-row.ts';
import { exitCodes } from '../exit-codes.ts';

const { usage, notFound, notInstalled, refused, unknown } = exitCodes;

/** Errors of `sink`, which writes to a store outside the cluster. */
export const sinkErrors = {
  'sink-failed': row(
    unknown,
    (f) => `The store ${f.target} cannot be used.`,
    (f) => detail(f, 'It did not answer.'),
    'Check the address, and that the store works. Then repeat the command: the store knows which changes it has.',
  ),
  'sink-foreign': row(
    refused,
    'The store has changes of other data.',
    'It was filled from another cluster, or before a reset, so its position means nothing in this log.',
    'Name another store, or empty this one.',
  ),
  'sink-misfit': row(
    refused,
    'The contents of the store cannot be used.',
    (f) => detail(f, 'Another program has damaged them, or two leaders have changed the same table.'),
    'Repair the store, or name a new one.',
  ),
  'no-such-document': row(
    notFound,
    (f) => `There is no document ${f.document}.`,
    'No row has given it, or it was deleted.',
    'The action `show` without a name lists all documents.',
  ),
  'bad-rule': row(
    usage,
    (f) => `The rule ${f.file} does not work.`,
    (f) => detail(f, 'It cannot be loaded, or one of its functions failed.'),
    'Correct the file, and repeat the command: it goes on where it stopped. `replab help sink` explains rules.',
  ),
  'not-installed': row(
    notInstalled,
    (f) => `The program ${f.program} is not installed.`,
    'The command needs it, and cannot start it from any folder of the PATH.',
    (f) =>
      `Install it: \`apt-get install ${f.debian}\` on Debian and Ubuntu, \`brew install ${f.brew}\` on macOS.`,
  ),
} as const satisfies Record<string, ErrorRow>;
