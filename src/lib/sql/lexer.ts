/**
 * The one lexer of SQL. A dialect is a list of rules. The lexer accepts any text, because the proxy reads parts of
 * statements, and because a database names a mistake better. It makes no object for a token, since it also reads dumps.
 */

/** A `mark` opens or closes a comment whose content is code, as MariaDB has them. A number is a `word`. */
export type SqlTokenKind = 'space' | 'comment' | 'mark' | 'string' | 'name' | 'parameter' | 'word' | 'sign';

/** Returns the index after the token that `opener` begins and whose content begins at `from`; -1 if it has no end. */
type FindEnd = (text: string, from: number, opener: string) => number;

/**
 * The pattern is sticky. It matches a whole token, or the opener of one that has a `FindEnd`. It must begin with one
 * character or one class, by which the lexer looks the rule up.
 */
export type SqlRule = readonly [SqlTokenKind, RegExp, FindEnd?];

/** The first rule that matches wins. A character that none matches is a sign. */
export class SqlLexicon {
  readonly #rules: readonly SqlRule[];
  readonly #byFirst = new Map<number, readonly SqlRule[]>();

  constructor(rules: readonly SqlRule[]) {
    this.#rules = rules;
  }

  findRules(code: number): readonly SqlRule[] {
    let found = this.#byFirst.get(code);
    if (found === undefined) {
      found = this.#rules.filter(([, { source }]) =>
        new RegExp(/^(?:\[.*?\]|\\?.)/.exec(source)![0]).test(String.fromCharCode(code)),
      );
      this.#byFirst.set(code, found);
    }
    return found;
  }
}

/** Stands at one token after the other. */
export class SqlLexer {
  kind: SqlTokenKind = 'space';
  start: number;
  end: number;
  /** The text has ended inside this string, name or comment. */
  isCut = false;
  readonly #text: string;
  readonly #lexicon: SqlLexicon;

  constructor(text: string, lexicon: SqlLexicon, from = 0) {
    this.#text = text;
    this.#lexicon = lexicon;
    this.start = from;
    this.end = from;
  }

  get token(): string {
    return this.#text.slice(this.start, this.end);
  }

  /** The token is neither white space nor a part of a comment. */
  get isCode(): boolean {
    return this.kind !== 'space' && this.kind !== 'comment' && this.kind !== 'mark';
  }

  /** False at the end of the text. */
  next(): boolean {
    const text = this.#text;
    const start = this.end;
    if (start >= text.length) return false;
    this.start = start;
    for (const rule of this.#lexicon.findRules(text.charCodeAt(start))) {
      const pattern = rule[1];
      pattern.lastIndex = start;
      if (!pattern.test(text)) continue;
      const after = pattern.lastIndex;
      const end = rule[2]?.(text, after, text.slice(start, after)) ?? after;
      this.kind = rule[0];
      this.isCut = end === -1;
      this.end = end === -1 ? text.length : end;
      return true;
    }
    this.kind = 'sign';
    this.end = start + 1;
    return true;
  }
}

/** As a `FindEnd`, it ends a token with its own opener, such as `$body$`. */
export function findAfter(text: string, from: number, closer: string): number {
  const at = text.indexOf(closer, from);
  return at === -1 ? -1 : at + closer.length;
}

/** SQLite and the client of MariaDB let the end of the text close a comment. */
export function findCommentEnd(text: string, from: number): number {
  const end = findAfter(text, from, '*/');
  return end === -1 ? text.length : end;
}

/** A doubled quote stands for itself. */
export function findQuoteEnd(text: string, from: number, quote: string): number {
  let end = findAfter(text, from, quote);
  while (end !== -1 && text[end] === quote) end = findAfter(text, end + 1, quote);
  return end;
}

/** A backslash escapes the next character, too. */
export function findEscapedEnd(text: string, from: number, opener: string): number {
  const quote = opener.at(-1)!;
  for (let end = findAfter(text, from, quote); end !== -1; end = findAfter(text, end, quote)) {
    let backslashes = 0;
    while (text[end - 2 - backslashes] === '\\') backslashes += 1;
    if (backslashes % 2 === 1) continue;
    if (text[end] !== quote) return end;
    end += 1;
  }
  return -1;
}

/** A comment of this kind can contain others. */
export function findNestedEnd(text: string, from: number): number {
  const marks = /\/\*|\*\//g;
  marks.lastIndex = from;
  for (let mark, depth = 1; (mark = marks.exec(text)) !== null;) {
    depth += mark[0] === '/*' ? 1 : -1;
    if (depth === 0) return marks.lastIndex;
  }
  return -1;
}
