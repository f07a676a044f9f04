import { findAfter, findCommentEnd, findQuoteEnd, SqlLexicon } from './lexer.ts';
import type { SqlBodyWatch, SqlGrammar } from './split.ts';

export const sqliteGrammar: SqlGrammar = {
  lexicon: new SqlLexicon([
    ['space', /[ \t\n\f\r\uFEFF]+/y],
    ['comment', /--[^\n]*/y],
    ['comment', /\/\*/y, findCommentEnd],
    ['string', /'/y, findQuoteEnd],
    ['name', /["`]/y, findQuoteEnd],
    ['name', /\[/y, (text, from) => findAfter(text, from, ']')],
    ['parameter', /\?\d*/y],
    ['parameter', /[:@$#][\w$\u0080-\uFFFF]+/y],
    // Every character beyond ASCII can be part of a word, except for a byte order mark before it.
    ['word', /[\w$\u0080-\uFFFF]+/y],
  ]),
  watchBody: (first) => (first === 'create' || first === 'explain' ? new TriggerWatch() : null),
};

const beforeTrigger = new Set(['explain', 'query', 'plan', 'create', 'temp', 'temporary']);

/** The body of a trigger ends with `; END`. */
class TriggerWatch implements SqlBodyWatch {
  isInBody = false;
  #isAtStart = true;
  #previous = '';

  add(token: string): void {
    if (this.#isAtStart && token === 'trigger') this.isInBody = true;
    if (token === 'end' && this.#previous === ';') this.isInBody = false;
    this.#isAtStart &&= beforeTrigger.has(token);
    this.#previous = token;
  }
}
