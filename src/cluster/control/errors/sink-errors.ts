/**
 * Errors of `replab sink`, which copies changes to a store outside the cluster.
 * Each entry is `defineError<names of its facts>(exit code, what happened, why, the fix)`. The facts `f` are the values
 * that the error was thrown with. `detail(f, text)` is the thrown reason, or else `text`.
 */
import { defineError, detail } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';

const { usage, notFound, refused, unknown } = exitCodes;

function withRule(file: unknown): string {
  return typeof file === 'string' ? `with the rule ${file}` : 'without `--rule`';
}

export const sinkErrors = {
  'sink-failed': defineError<'target'>(
    unknown,
    (f) => `The store ${f.target} cannot be used.`,
    (f) => detail(f, 'It did not answer.'),
    'Check the address, and that the store works. Then repeat the command: the store knows which changes it has.',
  ),
  'sink-not-opened': defineError<'target'>(
    refused,
    (f) => `The store ${f.target} cannot be opened, so nothing was written to it.`,
    (f) => detail(f, 'It did not answer.'),
    'Check the address and the login, and that the store works. A password goes into the URL, PGPASSWORD or REDISCLI_AUTH. Then repeat the command.',
  ),
  'no-such-store': defineError<'target'>(
    notFound,
    (f) => `There is no store ${f.target}.`,
    'Nothing was copied to a store with this name.',
    'Check the name. Without `show` or `edit`, the command creates the store and fills it.',
  ),
  'sink-other-rule': defineError<'kept' | 'given'>(
    refused,
    (f) => `The store was filled ${withRule(f.kept)}, and cannot go on ${withRule(f.given)}.`,
    'Old and new documents would not fit together, and the store could get data that a rule leaves out.',
    (f) => `Repeat the command ${withRule(f.kept)}, or name a new store.`,
  ),
  'sink-fenced': defineError(
    refused,
    (f) => `The store refuses the changes of ${f.node}.`,
    'It has seen a higher epoch than the newest one in this log.',
    'Repeat the command with the log of the newest leader: it goes on where it stopped.',
  ),
  'sink-foreign': defineError(
    refused,
    'The store belongs to another cluster, or to data from before a reset.',
    'Its position means nothing in this log.',
    'Name another store, or empty this one.',
  ),
  'sink-newer': defineError<'found' | 'known'>(
    refused,
    'The store was written by a newer replab.',
    (f) =>
      `Its progress has the format ${f.found}, and this replab reads only ${f.known}. It has not changed the store.`,
    'Use the newer replab, or name a new store.',
  ),
  'sink-misfit': defineError<'fix'>(
    refused,
    'The contents of the store cannot be used.',
    (f) => detail(f, 'Another program has damaged them, or two leaders have changed the same table.'),
    'Repair the store, or name a new one.',
  ),
  'no-such-document': defineError<'document'>(
    notFound,
    (f) => `There is no document ${f.document}.`,
    'No row was copied to it, or it was deleted.',
    'The action `show` without a name lists all documents.',
  ),
  'bad-rule': defineError<'file'>(
    usage,
    (f) => `The rule ${f.file} does not work.`,
    (f) => detail(f, 'It cannot be loaded, or one of its functions failed.'),
    'Correct the file, and repeat the command: it goes on where it stopped. `replab help sink` explains rules.',
  ),
};
