/** Errors of `replab sink`, which copies changes to a store outside the cluster. */
import { defineError, detail } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';

const { usage, notFound, refused, unknown } = exitCodes;

function withRule(file: unknown): string {
  return typeof file === 'string' ? `with the rule ${file}` : 'without `--rule`';
}

export const sinkErrors = {
  'sink-failed': defineError<'target'>({
    exit: unknown,
    what: (facts) => `The store ${facts.target} cannot be used.`,
    why: (facts) => detail(facts, 'It did not answer.'),
    fix: 'Check the address, and that the store works. Then repeat the command: the store knows which changes it has.',
  }),
  'sink-not-opened': defineError<'target'>({
    exit: refused,
    what: (facts) => `The store ${facts.target} cannot be opened, so nothing was written to it.`,
    why: (facts) => detail(facts, 'It did not answer.'),
    fix: 'Check the address and the login, and that the store works. A password goes into the URL, PGPASSWORD or REDISCLI_AUTH. Then repeat the command.',
  }),
  'no-such-store': defineError<'target'>({
    exit: notFound,
    what: (facts) => `There is no store ${facts.target}.`,
    why: 'Nothing was copied to a store with this name.',
    fix: 'Check the name. Without `show` or `edit`, the command creates the store and fills it.',
  }),
  'sink-other-rule': defineError<'kept' | 'given'>({
    exit: refused,
    what: (facts) =>
      `The store was filled ${withRule(facts.kept)}, and cannot go on ${withRule(facts.given)}.`,
    why: 'Old and new documents would not fit together, and the store could get data that a rule leaves out.',
    fix: (facts) => `Repeat the command ${withRule(facts.kept)}, or name a new store.`,
  }),
  'sink-fenced': defineError({
    exit: refused,
    what: (facts) => `The store refuses the changes of ${facts.node}.`,
    why: 'It has seen a higher epoch than the newest one in this log.',
    fix: 'Repeat the command with the log of the newest leader: it goes on where it stopped.',
  }),
  'sink-foreign': defineError({
    exit: refused,
    what: 'The store belongs to another cluster, or to data from before a reset.',
    why: 'Its position means nothing in this log.',
    fix: 'Name another store, or empty this one.',
  }),
  'sink-newer': defineError<'found' | 'known'>({
    exit: refused,
    what: 'The store was written by a newer replab.',
    why: (facts) =>
      `Its progress has the format ${facts.found}, and this replab reads only ${facts.known}. It has not changed the store.`,
    fix: 'Use the newer replab, or name a new store.',
  }),
  'sink-misfit': defineError<'fix'>({
    exit: refused,
    what: 'The contents of the store cannot be used.',
    why: (facts) =>
      detail(facts, 'Another program has damaged them, or two leaders have changed the same table.'),
    fix: 'Repair the store, or name a new one.',
  }),
  'no-such-document': defineError<'document'>({
    exit: notFound,
    what: (facts) => `There is no document ${facts.document}.`,
    why: 'No row was copied to it, or it was deleted.',
    fix: 'The action `show` without a name lists all documents.',
  }),
  'bad-rule': defineError<'file'>({
    exit: usage,
    what: (facts) => `The rule ${facts.file} does not work.`,
    why: (facts) => detail(facts, 'It cannot be loaded, or one of its functions failed.'),
    fix: 'Correct the file, and repeat the command: it goes on where it stopped. `replab help sink` explains rules.',
  }),
};
