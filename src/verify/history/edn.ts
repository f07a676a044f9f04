import { describeSize, inputLimits } from '../../lib/input-limits.ts';
import { HistoryMistake, nestedTooDeep } from './mistake.ts';
import type { Value } from './value.ts';

/** A form and the line it begins on. */
export interface Form {
  readonly value: Value;
  readonly line: number;
}

/** Gets the line of a map that has a key twice. */
type OnRepeat = (line: number) => void;

/**
 * The part of EDN that Jepsen writes: nil, booleans, numbers, strings, characters, keywords, symbols, vectors, lists,
 * maps, sets, tags (skipped: `#jepsen.history.Op{…}` is its map), `#_` and comments. The reader is strict: a bracket
 * that is not closed, or closed twice, is an error with its line. `edn-data`, the only maintained library, reports no
 * error when it returns null for a partial file, drops all but the first form, or rounds large integers.
 *
 * Operations follow one another, or are in one vector or list. Comments may come before either. Keywords become texts
 * and sets become lists, because checkers only ask whether two values are equal.
 */
export function readEdn(text: string, onRepeat: OnRepeat): readonly Form[] {
  const reader = new EdnReader(text, onRepeat);
  if (reader.enterVector()) return reader.restOfVector();
  const forms: Form[] = [];
  for (;;) {
    reader.skip();
    if (reader.atEnd) return forms;
    const { line } = reader;
    forms.push({ value: reader.read(), line });
  }
}

/** Reads a single value. `mayGoOn`: other text may follow it. */
export function readEdnValue(text: string, onRepeat: OnRepeat, mayGoOn = false): Value {
  const reader = new EdnReader(text, onRepeat);
  const value = reader.read();
  if (mayGoOn) return value;
  reader.skip();
  if (!reader.atEnd) throw new HistoryMistake(reader.line, 'something follows the value; expected its end');
  return value;
}

const operationFields = new Set(['type', 'process', 'f', 'key', 'value']);
const closers: Readonly<Record<string, string>> = { '[': ']', '(': ')', '{': '}' };
const number = /^[+-]?(\d+)(N|(\.\d*)?([eE][+-]?\d+)?M?|\/\d+)$/;
const escapes: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f' };

class EdnReader {
  readonly #text: string;
  readonly #onRepeat: OnRepeat;
  readonly #blank = /[\s,]*(?:;[^\n]*[\s,]*)*/y;
  readonly #token = /[^\s,;"()[\]{}]+/y;
  readonly #tag = /#[^\s,;"()[\]{}]+[\s,]*(?=[[(])/y;
  #at = 0;
  #line = 1;
  /** The end of the line that `#line` counts; -1: it is the last one. */
  #lineEnd: number;
  #depth = 0;

  constructor(text: string, onRepeat: OnRepeat) {
    this.#text = text;
    this.#onRepeat = onRepeat;
    this.#lineEnd = text.indexOf('\n');
  }

  get atEnd(): boolean {
    return this.#at >= this.#text.length;
  }

  /** The line of the next character. */
  get line(): number {
    while (this.#lineEnd >= 0 && this.#lineEnd < this.#at) {
      this.#line += 1;
      this.#lineEnd = this.#text.indexOf('\n', this.#lineEnd + 1);
    }
    return this.#line;
  }

  /** Skips blanks, comments and discarded forms. */
  skip(): void {
    for (;;) {
      this.#blank.lastIndex = this.#at;
      this.#blank.exec(this.#text);
      this.#at = this.#blank.lastIndex;
      if (!this.#text.startsWith('#_', this.#at)) return;
      this.#at += 2;
      this.read();
    }
  }

  /** Whether a vector or a list is next, with a tag or without: `restOfVector` then reads it. */
  enterVector(): boolean {
    this.skip();
    this.#tag.lastIndex = this.#at;
    this.#at += this.#tag.exec(this.#text)?.[0].length ?? 0;
    return '[('.includes(this.#text[this.#at] ?? ' ');
  }

  /** The elements, each with its line. Nothing may follow them. */
  restOfVector(): readonly Form[] {
    const opened = this.line;
    const close = closers[this.#text[this.#at]!]!;
    this.#at += 1;
    const forms: Form[] = [];
    while (!this.#closes(close, opened)) {
      const { line } = this;
      forms.push({ value: this.read(), line });
    }
    this.skip();
    if (!this.atEnd) throw new HistoryMistake(this.line, 'something follows the history; expected its end');
    return forms;
  }

  /** Tags and `#_` count as levels too, because they also recurse. */
  read(): Value {
    if (this.#depth > inputLimits.history.depth) throw nestedTooDeep(this.line);
    this.#depth += 1;
    const value = this.#form();
    this.#depth -= 1;
    return value;
  }

  #form(): Value {
    this.skip();
    const char = this.#text[this.#at];
    if (char === undefined) throw new HistoryMistake(this.line, 'the file ends here; expected a value');
    if (char === '"') return this.#string();
    if (char === '[' || char === '(') return this.#list(closers[char]!);
    if (char === '{') return this.#map();
    if (char === '#') return this.#tagged();
    return this.#atom();
  }

  #list(close: string): readonly Value[] {
    const opened = this.line;
    this.#at += 1;
    const items: Value[] = [];
    while (!this.#closes(close, opened)) items.push(this.read());
    return items;
  }

  #map(): Value {
    const { line } = this;
    const items = this.#list('}');
    if (items.length % 2 === 1)
      throw new HistoryMistake(line, 'a map has a key without a value; expected pairs');
    const fields = new Map<string, Value>();
    for (let i = 0; i < items.length; i += 2) {
      const name = items[i]!;
      const text = typeof name === 'string' ? name : JSON.stringify(name);
      // Each level of maps within keys doubles the escapes.
      if (typeof name !== 'string' && text.length > inputLimits.key.bytes)
        throw new HistoryMistake(line, describeSize(inputLimits.key));
      if (fields.has(text) && operationFields.has(text)) {
        throw new HistoryMistake(line, `a map has :${text} twice; expected each key once`);
      }
      fields.set(text, items[i + 1]!);
    }
    if (fields.size < items.length / 2) this.#onRepeat(line);
    return Object.fromEntries(fields);
  }

  /** True if the closing bracket is next, which it then skips. */
  #closes(close: string, opened: number): boolean {
    this.skip();
    const char = this.#text[this.#at];
    if (char === undefined) {
      throw new HistoryMistake(this.line, `the file ends here; expected "${close}" for line ${opened}`);
    }
    if (char !== close) {
      if (')]}'.includes(char))
        throw new HistoryMistake(this.line, `"${char}"; expected "${close}" for line ${opened}`);
      return false;
    }
    this.#at += 1;
    return true;
  }

  #tagged(): Value {
    if (this.#text[this.#at + 1] === '{') {
      this.#at += 1;
      return this.#list('}');
    }
    // `##NaN` and `##Inf` become texts. Other tags say only how their form was made.
    const token = this.#word();
    return token.startsWith('##') ? token.slice(2) : this.read();
  }

  #string(): string {
    const { line } = this;
    let text = '';
    let from = this.#at + 1;
    for (let i = from; i < this.#text.length; i += 1) {
      const char = this.#text[i];
      if (char !== '"' && char !== '\\') continue;
      text += this.#text.slice(from, i);
      if (char === '"') {
        this.#at = i + 1;
        return text;
      }
      const escape = this.#text[i + 1] ?? '';
      if (escape === 'u') {
        text += String.fromCharCode(Number.parseInt(this.#text.slice(i + 2, i + 6), 16));
        i += 5;
      } else {
        text += escapes[escape] ?? escape;
        i += 1;
      }
      from = i + 1;
    }
    throw new HistoryMistake(line, 'a string is not closed; expected "');
  }

  #word(): string {
    this.#token.lastIndex = this.#at;
    const [word] = this.#token.exec(this.#text) ?? [];
    if (word === undefined) {
      throw new HistoryMistake(this.line, `"${this.#text[this.#at]}"; expected a value`);
    }
    this.#at += word.length;
    return word;
  }

  #atom(): Value {
    const word = this.#word();
    if (word === 'nil') return null;
    if (word === 'true') return true;
    if (word === 'false') return false;
    if (word.startsWith(':')) return word.slice(1);
    if (word.startsWith('\\')) return word.slice(1);
    if (!/^[+-]?\d/.test(word)) return word;
    if (!number.test(word)) throw new HistoryMistake(this.line, `"${word}"; expected a number`);
    // A number that JavaScript cannot represent exactly stays a text, so that different numbers do not become equal.
    const value = Number(word.replace(/[NM]$/, ''));
    return Number.isFinite(value) && (!Number.isInteger(value) || Number.isSafeInteger(value)) ? value : word;
  }
}
