/**
 * Finds the ends of statements, for requests, for files and for the proxy alike. A semicolon ends a statement, unless it
 * stands in a body, such as that of a trigger. Each dialect has one rule for its bodies.
 */
import { SqlLexer, type SqlLexicon } from './lexer.ts';

export interface SqlGrammar {
  readonly lexicon: SqlLexicon;
  /** `first` is the first token of a statement, in lower case. Null if such a statement never has a body. */
  watchBody(first: string): SqlBodyWatch | null;
}

/** Takes the tokens of one statement, from the first one on, in lower case and with their quotes. */
export interface SqlBodyWatch {
  add(token: string): void;
  /** A semicolon would now belong to the statement. */
  readonly isInBody: boolean;
}

export interface SqlSpan {
  /** The index at which the scan began. */
  readonly start: number;
  /** The statement without the comments and the white space around it. It is empty if `from` equals `to`. */
  readonly from: number;
  readonly to: number;
  /** The index of its delimiter, or the length of the text. */
  readonly end: number;
  /** The index of its first backslash outside strings and comments, which begins a command of a client; else -1. */
  readonly backslash: number;
}

export interface ScanOptions {
  /** Another delimiter than the semicolon ends a statement also in a body, and inside a word: `END$$`. */
  readonly delimiter?: string;
  /** Gets each token of code. */
  readonly visit?: (lexer: SqlLexer) => void;
  readonly part?: StatementPart;
}

/** What lasts from one scan to the next, if a statement comes in parts. */
export interface StatementPart {
  /** From this index on, the text may mean something else together with the next part. */
  sure: number;
  /** The index of the token that reaches `sure`, if the scan has stopped there. */
  stoppedAt?: number | undefined;
  body?: SqlBodyWatch | null | undefined;
}

export function scanStatement(
  text: string,
  start: number,
  grammar: SqlGrammar,
  { delimiter = ';', visit, part = { sure: Infinity } }: ScanOptions = {},
): SqlSpan {
  const lexer = new SqlLexer(text, grammar.lexicon, start);
  const span = { start, from: -1, to: -1, end: text.length, backslash: -1 };
  if (delimiter !== ';') part.body = null;
  let next = -1;
  while (lexer.next()) {
    const { kind, start: at, end } = lexer;
    // A comment without an end must not look like white space: a server refuses the whole request.
    const isBlank = kind === 'space' || (kind === 'comment' && !lexer.isCut);
    if (isBlank && end < part.sure) continue;
    if (next < at) next = text.indexOf(delimiter, at);
    if (next === -1) next = text.length;
    const isQuoted = kind === 'string' || kind === 'name' || kind === 'comment';
    const ends = !isBlank && (next === at || (next < end && !isQuoted)) && part.body?.isInBody !== true;
    if ((ends ? next : end) >= part.sure) {
      part.stoppedAt = at;
      break;
    }
    if (!ends || next > at) {
      if (span.from === -1) span.from = at;
      span.to = ends ? next : end;
    }
    if (ends) {
      span.end = next;
      break;
    }
    if (kind === 'mark') continue;
    if (kind === 'sign' && text[at] === '\\' && span.backslash === -1) span.backslash = at;
    if (part.body === undefined) part.body = grammar.watchBody(lexer.token.toLowerCase());
    part.body?.add(lexer.token.toLowerCase());
    visit?.(lexer);
  }
  return span.from === -1 ? { ...span, from: span.end, to: span.end } : span;
}

/** The statements of a whole text, without the empty ones. */
export function* listSpans(text: string, grammar: SqlGrammar, options?: ScanOptions): Generator<SqlSpan> {
  for (let at = 0; at < text.length;) {
    const span = scanStatement(text, at, grammar, options);
    if (span.from < span.to) yield span;
    at = span.end + 1;
  }
}

/** The first tokens of code, which tell the kind of a statement. All but quoted names are in lower case. */
export function listWords(text: string, { lexicon }: SqlGrammar, max = Infinity): readonly string[] {
  const words: string[] = [];
  for (const lexer = new SqlLexer(text, lexicon); words.length < max && lexer.next();)
    if (lexer.isCode || lexer.isCut)
      words.push(lexer.kind === 'name' ? lexer.token : lexer.token.toLowerCase());
  return words;
}

/** The start of a statement in one spelling, for patterns: in lower case, with single spaces, without comments and quotes of names. */
export function outlineSql(text: string, { lexicon }: SqlGrammar, maxChars: number): string {
  let outline = '';
  for (const lexer = new SqlLexer(text, lexicon); outline.length < maxChars && lexer.next();) {
    if (lexer.kind === 'name')
      // A quoted name needs no space behind a keyword.
      outline += (/\w/.test(outline.at(-1) ?? '') ? ' ' : '') + lexer.token.slice(1, -1).slice(0, maxChars);
    else if (lexer.isCode) outline += lexer.token.slice(0, maxChars);
    else if (outline !== '' && !outline.endsWith(' ')) outline += ' ';
  }
  return outline.trimEnd().toLowerCase();
}

/** Replaces each token of code for which `replace` returns a text. */
export function replaceTokens(
  text: string,
  { lexicon }: SqlGrammar,
  replace: (token: string) => string | undefined,
): string {
  let [result, copied] = ['', 0];
  for (const lexer = new SqlLexer(text, lexicon); lexer.next();) {
    const other = lexer.isCode ? replace(lexer.token) : undefined;
    if (other !== undefined) [result, copied] = [result + text.slice(copied, lexer.start) + other, lexer.end];
  }
  return result + text.slice(copied);
}

/** The text with spaces in place of its comments, so that a pattern finds code at the same index. */
export function blankComments(text: string, { lexicon }: SqlGrammar): string {
  let blanked = '';
  for (const lexer = new SqlLexer(text, lexicon); lexer.next();)
    blanked += lexer.kind === 'comment' ? ' '.repeat(lexer.end - lexer.start) : lexer.token;
  return blanked;
}
