/**
 * Moves through a file, and keeps only a window of it in memory. A scan needs to know nothing of that: if it reaches the
 * end of the window, the cursor repeats it on a larger one. The text has one character for each byte, so `\s` would
 * match parts of letters.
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
  /** One request could not stand for the statements. */
  needsSession: boolean;
}

/** Must not throw, because it may see only a part of what it looks for. */
type Scan<T> = (window: string, from: number) => T;

/** Files that were joined have a byte order mark in the middle. */
const blank = /(?:[ \t-\r]+|\xEF\xBB\xBF)*/y;
/** No opener of a comment, and no name of a client's command, is longer. */
const lookahead = 32;
/** The memory keeps only the start of a longer statement, unless the whole file fits one request. */
const maxStatementBytes = 2 ** 20;

export class DumpCursor {
  at = 0;
  /** The index of a comment that only the end of the file closes. SQLite and MariaDB allow that. */
  openCommentAt: number | undefined;
  readonly file: DumpText;
  #window = '';
  #offset = 0;

  constructor(file: DumpText) {
    this.file = file;
  }

  /** Returns the text up to the `end` that the scan finds, and moves there. It gives up once that lies `mostBytes` away. */
  take<T extends { readonly end: number }>(
    scan: Scan<T>,
    maxBytes = windowBytes,
  ): DumpStatement & { readonly found: T } {
    const { at } = this;
    for (this.#fill(2 * lookahead); ; this.#fill(2 * (this.#offset + this.#window.length - at))) {
      const [window, from] = [this.#window, at - this.#offset];
      const found = scan(window, from);
      const isSure =
        found.end + lookahead <= window.length || this.#offset + window.length >= this.file.length;
      if (!isSure && found.end - from <= maxBytes) continue;
      this.at += found.end - from;
      return { at, text: window.slice(from, found.end), found };
    }
  }

  /** The next characters, enough to tell a command of a client. */
  peek(): string {
    this.#fill(lookahead);
    return this.#window.slice(this.at - this.#offset, this.at - this.#offset + lookahead);
  }

  /** Without its line break. Of a line with more than `mostBytes`, it may take only a part. */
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

  /** Moves past the delimiter. `backslash` is an index in the file, or -1. */
  takeStatement(grammar: SqlGrammar, delimiter = ';'): DumpStatement & Pick<SqlSpan, 'backslash'> {
    const { file } = this;
    const scan: Scan<SqlSpan> = (window, from) => scanStatement(window, from, grammar, { delimiter });
    const maxBytes = file.length > inputLimits.sql.bytes ? maxStatementBytes : Infinity;
    const { at, text, found } = this.take(scan, maxBytes);
    const long = text.length > maxBytes ? scanLongStatement(file, at, grammar, delimiter) : null;
    // A server would refuse it too, but PostgreSQL would quote the rest of the file.
    if (long?.isCut === true) throw new DumpError(at, 'a quote or a comment of this statement has no end');
    const [span, offset] = long === null ? [found, at - found.start] : [long, 0];
    const backslash = span.backslash === -1 ? -1 : offset + span.backslash;
    // After a last statement without a delimiter, `skipComments` must see the comments.
    const hasDelimiter = offset + span.end < file.length;
    const end = offset + (hasDelimiter ? span.end : span.to);
    this.at = hasDelimiter ? end + delimiter.length : end;
    if (end - at <= maxBytes) return { at, text: text.slice(0, end - at), backslash };
    this.#window = '';
    return { at, text: file.read(at, at + windowBytes), whole: { file, at, end }, backslash };
  }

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
