/**
 * Moves through a file, and keeps only a window of it in memory. A scan needs to know nothing of that: if it reaches the
 * end of the window, the cursor repeats it on a larger one. The text has one character for each byte, so `\s` would
 * match parts of letters.
 */
import { inputLimits } from '../../../lib/input-limits.ts';
import { SqlLexer } from '../../../lib/sql/lexer.ts';
import { scanStatement, type SqlGrammar, type SqlSpan } from '../../../lib/sql/split.ts';
import { DumpError, type DumpStatement, type DumpText } from './contract.ts';
import { scanLongStatement } from './long-statement.ts';
import { windowBytes } from './text.ts';

/** Must not throw, because it may see only a part of what it looks for. */
type Scan<T> = (window: string, from: number) => T;

/** Files that were joined have a byte order mark in the middle. */
const blank = /(?:[ \t-\r]+|\xEF\xBB\xBF)*/y;
/** No opener of a comment, and no name of a client's command, is longer. */
const lookahead = 32;
/** Only these statements get long in practice, and their start tells a loader all that it needs. */
const writesRows = /^(?:insert|replace|update)\b/i;

export class DumpCursor {
  at = 0;
  readonly #text: DumpText;
  #window = '';
  #offset = 0;

  constructor(text: DumpText) {
    this.#text = text;
  }

  /** Returns the text up to the `end` that the scan finds, and moves there. It gives up once that lies `mostBytes` away. */
  take<T extends { readonly end: number }>(
    scan: Scan<T>,
    mostBytes = Infinity,
  ): DumpStatement & { readonly found: T } {
    const { at } = this;
    for (this.#fill(2 * lookahead); ; this.#fill(2 * (this.#offset + this.#window.length - at))) {
      const [window, from] = [this.#window, at - this.#offset];
      const found = scan(window, from);
      const isSure =
        found.end + lookahead <= window.length || this.#offset + window.length >= this.#text.length;
      if (!isSure && found.end - from <= mostBytes) continue;
      this.at += found.end - from;
      return { at, text: window.slice(from, found.end), found };
    }
  }

  /** The next characters, enough to tell a command of a client. */
  peek(): string {
    this.#fill(lookahead);
    return this.#window.slice(this.at - this.#offset, this.at - this.#offset + lookahead);
  }

  /** Without its line break. */
  takeLine(mostBytes?: number): DumpStatement {
    const { at, text } = this.take(findLineEnd, mostBytes);
    return { at, text };
  }

  /** False at the end of the file. */
  skipBlanks(): boolean {
    this.take(findBlankEnd);
    return this.at < this.#text.length;
  }

  /** Moves to the next statement. False at the end of the file. */
  skipComments({ lexicon }: SqlGrammar): boolean {
    while (this.skipBlanks()) {
      const first = new SqlLexer(this.peek(), lexicon);
      if (!first.next() || first.kind !== 'comment') return true;
      const { at, found } = this.take((window, from) => {
        const lexer = new SqlLexer(window, lexicon, from);
        lexer.next();
        return lexer;
      });
      if (found.isCut) throw new DumpError(at, 'the comment has no end');
    }
    return false;
  }

  /** Moves past the delimiter. `backslash` is an index in the file, or -1. */
  takeStatement(grammar: SqlGrammar, delimiter = ';'): DumpStatement & Pick<SqlSpan, 'backslash'> {
    const mostBytes = writesRows.test(this.peek()) ? inputLimits.sql.bytes : Infinity;
    const scan: Scan<SqlSpan> = (window, from) => scanStatement(window, from, grammar, { delimiter });
    const { at, text, found } = this.take(scan, mostBytes);
    this.at += delimiter.length;
    if (text.length <= mostBytes)
      return { at, text, backslash: found.backslash === -1 ? -1 : at + found.backslash - found.start };
    const file = this.#text;
    const { end, backslash } = scanLongStatement(file, at, grammar, delimiter);
    [this.at, this.#window] = [end + delimiter.length, ''];
    return { at, text: file.read(at, at + windowBytes), whole: { file, at, end }, backslash };
  }

  #fill(bytes: number): void {
    if (Math.min(this.at + bytes, this.#text.length) <= this.#offset + this.#window.length) return;
    this.#window = '';
    this.#offset = this.at;
    this.#window = this.#text.read(this.at, this.at + Math.max(bytes, windowBytes));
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
