/** PostgreSQL takes every character outside ASCII for a letter. */
const tokenStart =
  /[ \t-\r]+|--[^\n\r]*|\/\*|[eE]?'|\$(?:[A-Za-z_\x80-\uFFFF][\w\x80-\uFFFF]*)?\$|\$\d+|[A-Za-z_\x80-\uFFFF][\w$\x80-\uFFFF]*|\d+(?:\.\d*)?(?:[eE][+-]?\d+)?|[^]/y;
const commentMarks = /\/\*|\*\//g;
const quoteMarks = { name: /""?/g, text: /''?/g, escaped: /\\[^]|''?/g };

/**
 * Comments, texts, quoted names and words are single tokens, because `;` and `?` mean nothing inside them. `hasEscapes`:
 * `standard_conforming_strings` is off.
 */
export function* splitPgTokens(sql: string, hasEscapes = false): Generator<string> {
  for (let at = 0; at < sql.length;) {
    tokenStart.lastIndex = at;
    const [first] = tokenStart.exec(sql)!;
    const end = findTokenEnd(sql, first, at + first.length, hasEscapes);
    // A comment without an end must not look like white space: the server refuses the whole request.
    if (end === null && first === '/*') yield* [first, sql.slice(at + 2)];
    else yield sql.slice(at, end ?? sql.length);
    at = end ?? sql.length;
  }
}

/** White space, or a comment. */
export function isPgSpace(token: string): boolean {
  return /^(?:[ \t-\r]|--|\/\*[^])/.test(token);
}

function findTokenEnd(sql: string, first: string, from: number, hasEscapes: boolean): number | null {
  if (first === '/*') return findCommentEnd(sql, from);
  if (first === '"') return findQuoteEnd(sql, from, quoteMarks.name);
  if (first === "'" && !hasEscapes) return findQuoteEnd(sql, from, quoteMarks.text);
  if (first.length <= 2 && first.endsWith("'")) return findQuoteEnd(sql, from, quoteMarks.escaped);
  if (first.length === 1 || !first.startsWith('$') || !first.endsWith('$')) return from;
  const closing = sql.indexOf(first, from);
  return closing === -1 ? null : closing + first.length;
}

function findQuoteEnd(sql: string, from: number, marks: RegExp): number | null {
  marks.lastIndex = from;
  for (let mark; (mark = marks.exec(sql)) !== null;) if (mark[0].length === 1) return marks.lastIndex;
  return null;
}

/** PostgreSQL nests comments. */
function findCommentEnd(sql: string, from: number): number | null {
  commentMarks.lastIndex = from;
  for (let mark, depth = 1; (mark = commentMarks.exec(sql)) !== null;) {
    depth += mark[0] === '/*' ? 1 : -1;
    if (depth === 0) return commentMarks.lastIndex;
  }
  return null;
}

/** Takes the tokens of one statement, and knows whether a semicolon would end it. */
export class PgOutline {
  /** The first tokens, in lower case. They tell the kind of a statement. */
  readonly words: string[] = [];
  #previous = '';
  #parentheses = 0;
  #isInBody = false;

  add(token: string): void {
    const { isKnown } = this;
    if ((isKnown && this.words[0] !== 'create') || isPgSpace(token)) return;
    const word = token.startsWith('"') ? token : token.toLowerCase();
    if (!isKnown) this.words.push(word);
    if (word === '(' || word === ')') this.#parentheses += word === '(' ? 1 : -1;
    else if (word === 'atomic' && this.#previous === 'begin') this.#isInBody = true;
    else if (word === 'end' && (this.#previous === ';' || this.#previous === 'atomic'))
      this.#isInBody = false;
    this.#previous = word;
  }

  /** `words` is complete. */
  get isKnown(): boolean {
    return this.words.length === 5;
  }

  /** The body of a function (`BEGIN ATOMIC … END`) and the actions of a rule have semicolons of their own. */
  get canEnd(): boolean {
    return this.words[0] !== 'create' || (this.#parentheses <= 0 && !this.#isInBody);
  }
}
