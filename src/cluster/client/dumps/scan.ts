/** Finds the statements in the text of a dump. It has one character for each byte, so `\s` would match parts of letters. */
import type { SqlDialect } from '../../servers/kind.ts';
import { skipQuoted } from '../sql-script.ts';
import { DumpError, type DumpStatement } from './contract.ts';

/** Files that were joined have a byte order mark in the middle. */
const blank = /(?:[ \t-\r]+|\xEF\xBB\xBF)*/y;

/** `pattern` is sticky or global. */
export function matchFrom(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

/** The index of the next statement. `comment` is sticky, and matches the opener of a comment. */
export function skipComments(text: string, from: number, comment: RegExp, dialect: SqlDialect): number {
  for (let at = from; ;) {
    at += matchFrom(blank, text, at)?.[0].length ?? 0;
    const opener = matchFrom(comment, text, at)?.[0];
    if (opener === undefined) return at;
    const end = skipQuoted(text, at + opener.length, opener, dialect);
    if (opener === '/*' && !text.endsWith('*/', end)) throw new DumpError(at, 'the comment has no end');
    at = end;
  }
}

/** Yields the matches outside strings and comments. `marks` is global, and matches their openers in its first group. */
export function* listCodeMarks(
  text: string,
  from: number,
  marks: RegExp,
  dialect: SqlDialect,
): Generator<RegExpExecArray> {
  for (let match = matchFrom(marks, text, from); match !== null;) {
    const after = match.index + match[0].length;
    if (match[1] === undefined) yield match;
    match = matchFrom(
      marks,
      text,
      match[1] === undefined ? after : skipQuoted(text, after, match[1], dialect),
    );
  }
}

export function findLineEnd(text: string, at: number): number {
  const end = text.indexOf('\n', at);
  return end === -1 ? text.length : end;
}

export function decodeDumpText(bytes: string): string {
  return Buffer.from(bytes, 'latin1').toString();
}

/** Gives `Dump.inner`. `begins` knows the BEGIN that a request of the engine takes; the request checks the last statement. */
export function unwrapTransaction<S extends DumpStatement>(
  statements: readonly S[],
  begins: (text: string) => boolean,
): readonly S[] {
  return begins(statements[0]?.text ?? '') ? statements.slice(1, -1) : statements;
}

/** Groups neighbours that may share a request, because a round trip for each row is slow. */
export function* batchStatements<S extends DumpStatement>(
  statements: readonly S[],
  mayShare: (statement: S) => boolean,
  bytes = 256 * 1024,
): Generator<readonly S[]> {
  for (let from = 0, to = 1; from < statements.length; from = to, to += 1) {
    const first = statements[from]!;
    const fits = (next: S | undefined): boolean =>
      next !== undefined && next.at + next.text.length - first.at < bytes && mayShare(next);
    if (mayShare(first)) while (fits(statements[to])) to += 1;
    yield statements.slice(from, to);
  }
}

export function refuseClientCommand(at: number, command: string, client: string): DumpError {
  return new DumpError(
    at,
    `${command} is a command of ${client}, and replab runs only those that dumps contain`,
  );
}

export function refuseOpenTransaction(at: number, ending = 'COMMIT'): DumpError {
  return new DumpError(at, `the file ends inside a transaction, so it lacks ${ending} or is cut off`);
}

/** A dump that is cut off between two statements would load without an error. */
export function describeMissingEnd(text: string, first: RegExp, last: string): string | null {
  if (!first.test(text.slice(0, 300)) || text.lastIndexOf(last) !== -1) return null;
  return `The dump lacks its last line, "${last}", so it may be cut off.`;
}

export function describeOtherDatabase(name: string, home: string | null): string {
  return `The file uses the database ${name}, but the URLs of the cluster lead to ${home}. The option --database of \`up\` and \`run\` changes that.`;
}
