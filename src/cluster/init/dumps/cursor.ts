/**
 * Cuts a dump of any size into statements, comments and lines, and keeps only a window of it in memory.
 *
 * A scan, such as "find the end of this statement", sees only the window. If its result lies near the window's end, the
 * cursor repeats it on a window of twice the size. For a statement over 1 MiB, it may return only the start as
 * `text`, and the statement's range in the file as `whole`. The text has one character for each byte, so patterns avoid
 * `\s`, which would match bytes inside UTF-8 letters.
 */
import { inputLimits } from '../../../lib/input-limits.ts';
import { SqlLexer } from '../../../lib/sql/lexer.ts';
import { scanStatement, type SqlGrammar, type SqlSpan } from '../../../lib/sql/split.ts';
import { DumpError, type DumpStatement, type DumpText } from './contract.ts';
import { scanLongComment, scanLongStatement } from './long-statement.ts';
import { findInDump, windowBytes } from './text.ts';

/** What an engine's splitter has learned from the statements so far. */
export interface SplitState {
  /** A statement can change how the server reads the later strings. */
  grammar: SqlGrammar;
  /** The statements need a session of their own, and cannot be sent as one ordinary request. */
  needsSession: boolean;
}

/** Looks for an end in the window, from the index `from` on. It must not throw, because the window may end too soon. */
type Scan<T> = (window: string, from: number) => T;

/** Files that were joined have a byte order mark in the middle. */
const blank = /(?:[ \t-\r]+|\xEF\xBB\xBF)*/y;
/** Enough characters to recognize the start of a comment, or a command of a client program such as `DELIMITER`. */
const lookahead = 32;
/** The memory keeps only the start of a longer statement, unless the whole file fits one request. */
const maxStatementBytes = 2 ** 20;

export class DumpCursor {
  /** The index in the file. */
  at = 0;
  /** The index of a comment that only the end of the file closes. SQLite and MariaDB allow that. */
  openCommentAt: number | undefined;
  readonly file: DumpText;
  #window = '';
  /** The index in the file at which the window begins. */
  #offset = 0;

  constructor(file: DumpText) {
    this.file = file;
  }

  /** Returns the text up to the `end` that the scan finds, and moves there. It gives up once that lies `maxBytes` away. */
  take<T extends { readonly end: number }>(
    scan: Scan<T>,
    maxBytes = windowBytes,
  ): DumpStatement & { readonly found: T } {
    const { at } = this;
    this.#fill(2 * lookahead);
    for (;;) {
      const window = this.#window;
      const from = at - this.#offset;
      const found = scan(window, from);
      const reachesFileEnd = this.#offset + window.length >= this.file.length;
      const isSure = found.end + lookahead <= window.length || reachesFileEnd;
      if (isSure || found.end - from > maxBytes) {
        this.at += found.end - from;
        return { at, text: window.slice(from, found.end), found };
      }
      this.#fill(2 * (window.length - from));
    }
  }

  /** The next characters, enough to tell a command of a client. */
  peek(): string {
    this.#fill(lookahead);
    return this.#window.slice(this.at - this.#offset, this.at - this.#offset + lookahead);
  }

  /** Without its line break. Of a line with more than `maxBytes`, it may take only a part. */
  takeLinePart(maxBytes: number): DumpStatement {
    const { at, text } = this.take(findLineEnd, maxBytes);
    return { at, text };
  }

  /** Without its line break. */
  takeLine(): DumpStatement {
    const line = this.takeLinePart(windowBytes);
    if (line.text.length <= windowBytes) return line;
    const end = findInDump(this.file, '\n', this.at);
    this.at = end === -1 ? this.file.length : end;
    return { ...line, whole: { file: this.file, at: line.at, end: this.at } };
  }

  /** False at the end of the file. */
  skipBlanks(): boolean {
    while (this.take(findBlankEnd).text.length > windowBytes);
    return this.at < this.file.length;
  }

  /** Moves to the next statement. False at the end of the file. */
  skipComments({ lexicon }: SqlGrammar): boolean {
    const { file } = this;
    while (this.skipBlanks()) {
      const first = new SqlLexer(this.peek(), lexicon);
      if (!first.next() || first.kind !== 'comment') return true;
      const { at, text, found } = this.take((window, from) => {
        const lexer = new SqlLexer(window, lexicon, from);
        lexer.next();
        return lexer;
      });
      const { end, isCut } =
        text.length > windowBytes ? scanLongComment(file, at, lexicon) : { end: this.at, isCut: found.isCut };
      this.at = end;
      if (isCut) throw new DumpError(at, 'the comment has no end');
      if (end === file.length && text.startsWith('/*') && file.read(end - 2, end) !== '*/')
        this.openCommentAt = at;
    }
    return false;
  }

  /** Moves past the delimiter. `backslash` is the index in the file at which a client's command begins, or -1. */
  takeStatement(grammar: SqlGrammar, delimiter = ';'): DumpStatement & Pick<SqlSpan, 'backslash'> {
    const { file } = this;
    const scan: Scan<SqlSpan> = (window, from) => scanStatement(window, from, grammar, { delimiter });
    const maxBytes = file.length > inputLimits.sql.bytes ? maxStatementBytes : Infinity;
    const { at, text, found } = this.take(scan, maxBytes);

    // If the scan has given up, a scan in pieces finds the end. Its indexes count from the start of the file.
    const long = text.length > maxBytes ? scanLongStatement(file, at, grammar, delimiter) : null;
    // The server would refuse an unclosed quote too, but PostgreSQL's error message would contain the rest of the file.
    if (long?.isCut === true) throw new DumpError(at, 'a quote or a comment of this statement has no end');
    const span = long ?? found;
    const offset = long === null ? at - found.start : 0;
    const backslash = span.backslash === -1 ? -1 : offset + span.backslash;

    // A last statement without a delimiter ends at its last token, so that `skipComments` sees the comments after it.
    const hasDelimiter = offset + span.end < file.length;
    const end = offset + (hasDelimiter ? span.end : span.to);
    this.at = hasDelimiter ? end + delimiter.length : end;
    if (end - at <= maxBytes) return { at, text: text.slice(0, end - at), backslash };
    this.#window = '';
    return { at, text: file.read(at, at + windowBytes), whole: { file, at, end }, backslash };
  }

  /** Makes the window cover the next `bytes` of the file. */
  #fill(bytes: number): void {
    if (Math.min(this.at + bytes, this.file.length) <= this.#offset + this.#window.length) return;
    this.#window = '';
    this.#offset = this.at;
    this.#window = this.file.read(this.at, this.at + Math.max(bytes, windowBytes));
  }
}

function findBlankEnd(window: string, from: number): { readonly end: number } {
  blank.lastIndex = from;
  return { end: blank.test(window) ? blank.lastIndex : from };
}

function findLineEnd(window: string, from: number): { readonly end: number } {
  const end = window.indexOf('\n', from);
  return { end: end === -1 ? window.length : end };
}
