import { findAfter, findEscapedEnd, findNestedEnd, findQuoteEnd, SqlLexicon } from './lexer.ts';
import type { SqlBodyWatch, SqlGrammar } from './split.ts';

export const pgGrammar: SqlGrammar = definePgGrammar(false);
const withEscapes = definePgGrammar(true);

/** `hasEscapes`: `standard_conforming_strings` is off. */
export function findPgGrammar(hasEscapes: boolean): SqlGrammar {
  return hasEscapes ? withEscapes : pgGrammar;
}

/** PostgreSQL takes every character outside ASCII for a letter. */
function definePgGrammar(hasEscapes: boolean): SqlGrammar {
  return {
    lexicon: new SqlLexicon([
      ['space', /[ \t-\r]+/y],
      ['comment', /--[^\n\r]*/y],
      ['comment', /\/\*/y, findNestedEnd],
      ['string', /[eE]'/y, findContinuedEnd],
      ['string', /'/y, hasEscapes ? findEscapedEnd : findQuoteEnd],
      ['string', /\$(?:[A-Za-z_\x80-\uFFFF][\w\x80-\uFFFF]*)?\$/y, findAfter],
      ['name', /"/y, findQuoteEnd],
      ['parameter', /\$\d+/y],
      ['word', /[A-Za-z_\x80-\uFFFF][\w$\x80-\uFFFF]*/y],
      ['word', /\d+(?:\.\d*)?(?:[eE][+-]?\d+)?/y],
    ]),
    watchBody: (first) => (first === 'create' ? new PgBodyWatch() : null),
  };
}

/** A string goes on in the next one, if only a line break, spaces and `--` comments stand between them. */
const continuation = /[ \t\f\v]*(?:--[^\n\r]*)?[\n\r](?:[ \t-\r]|--[^\n\r]*[\n\r]){0,999}'/y;

/** The later parts of `E'…'` have no E, but keep its escapes. */
function findContinuedEnd(text: string, from: number): number {
  for (let at = from; ; at = continuation.lastIndex) {
    const end = findEscapedEnd(text, at, "'");
    continuation.lastIndex = end;
    if (end === -1 || !continuation.test(text)) return end;
  }
}

const beforeRoutine = new Set(['create', 'or', 'replace']);

/** The actions of a rule stand in parentheses. The body of a routine begins with `BEGIN ATOMIC`, and ends with `; END`. */
class PgBodyWatch implements SqlBodyWatch {
  #object = '';
  #previous = '';
  #parentheses = 0;
  #isInRoutine = false;

  get isInBody(): boolean {
    return this.#parentheses > 0 || this.#isInRoutine;
  }

  add(token: string): void {
    if (this.#object === '' && !beforeRoutine.has(token)) this.#object = token;
    const opens =
      token === 'atomic' &&
      this.#previous === 'begin' &&
      !this.isInBody &&
      ['function', 'procedure'].includes(this.#object);
    if (opens) this.#isInRoutine = true;
    else if (token === '(' || token === ')') this.#parentheses += token === '(' ? 1 : -1;
    else if (token === 'end' && this.#previous === ';') this.#isInRoutine = false;
    // A body may be empty.
    this.#previous = opens ? ';' : token;
  }
}
