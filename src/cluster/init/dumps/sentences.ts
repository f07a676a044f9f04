/** The refusals and warnings that the readers of several engines give. */
import { DumpError, type DumpText } from './contract.ts';
import { findInDump } from './text.ts';

export function refuseClientCommand(at: number, command: string, client: string): DumpError {
  return new DumpError(
    at,
    `${command} is a command of ${client}, and replab runs only those that dumps contain`,
  );
}

export function refuseOpenTransaction(at: number, ending = 'COMMIT'): DumpError {
  return new DumpError(at, `the file ends inside a transaction, so it lacks ${ending} or is cut off`);
}

/**
 * Returns `last` if the dump begins with its tool's header (`first`), but lacks the tool's `last` line. A dump
 * that is cut off between two statements would otherwise load without an error.
 */
export function findMissingEnd(text: DumpText, first: RegExp, last: string): string | undefined {
  // The line usually stands at the very end, which saves a pass over the file.
  const hasLast = (from: number): boolean => findInDump(text, last, Math.max(0, from)) !== -1;
  if (!first.test(text.read(0, 300)) || hasLast(text.length - 1000) || hasLast(0)) return undefined;
  return last;
}

export function describeOtherDatabase(name: string, defaultDatabase: string | null): string {
  return `The file uses the database ${name}, but the URLs of the cluster lead to ${defaultDatabase}. The option --database of \`up\` and \`run\` changes that.`;
}

/** The warning after a file was rolled back and sent again. A rollback does not give the values of a sequence back. */
export function describeSecondAttempt(why: string): string {
  return `replab has rolled a first attempt back (${why}), so sequences may have skipped values.`;
}
