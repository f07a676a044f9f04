import { findCommentEnd, findEscapedEnd, findQuoteEnd, SqlLexicon } from './lexer.ts';
import { listWords, type SqlBodyWatch, type SqlGrammar } from './split.ts';

export const mysqlSystemDatabases: readonly string[] = [
  'information_schema',
  'mysql',
  'performance_schema',
  'sys',
];
/** Behind a column, this leaves out the databases of the server itself. */
export const notOfMysqlSystem = `NOT IN ('${mysqlSystemDatabases.join("', '")}')`;

export const mysqlGrammar: SqlGrammar = defineMysqlGrammar(`'"`);
const withAnsiQuotes = defineMysqlGrammar("'");
const withoutEscapes = defineMysqlGrammar('');

/** The grammar under a value of `sql_mode`. */
export function findMysqlGrammar(sqlMode: string): SqlGrammar {
  if (/NO_BACKSLASH_ESCAPES/i.test(sqlMode)) return withoutEscapes;
  return /ANSI|DB2|MAXDB|MSSQL|ORACLE|POSTGRESQL/i.test(sqlMode) ? withAnsiQuotes : mysqlGrammar;
}

/** A value of `sql_mode` with this grammar. */
export function findSqlMode(grammar: SqlGrammar): string {
  return ['', 'ANSI_QUOTES', 'NO_BACKSLASH_ESCAPES'].find((mode) => findMysqlGrammar(mode) === grammar)!;
}

/** The grammar after a statement. A value from a variable counts as the `first` one, which dumps save and restore. */
export function followSqlMode(statement: string, now: SqlGrammar, first: SqlGrammar): SqlGrammar {
  if (listWords(statement, now, 1)[0] !== 'set') return now;
  const assignment = /(?:^set|,|\b(?:session|local)(?: \.)?) (?:@ @ )?sql_mode (?:: )?= (.*)/s;
  const value = assignment.exec(listWords(statement, now).join(' '))?.[1];
  if (value === undefined) return now;
  const named = findMysqlGrammar(/^(?:'[^']*'|"[^"]*"|concat \(.*|\w*)/s.exec(value)![0]);
  if (named !== mysqlGrammar || /^['"]/.test(value)) return named;
  return value.startsWith('concat') ? now : first;
}

/** `escaping`: the quotes between which a backslash escapes the next character. */
function defineMysqlGrammar(escaping: string): SqlGrammar {
  const findEnd = (quote: string): typeof findQuoteEnd =>
    escaping.includes(quote) ? findEscapedEnd : findQuoteEnd;
  return {
    lexicon: new SqlLexicon([
      ['space', /[ \t-\r]+/y],
      ['comment', /#[^\n]*/y],
      ['comment', /--(?![^ \t-\r])[^\n]*/y],
      // The version 999999 only tells the client to refuse its own commands.
      ['mark', /\/\*M?!(?!999999)\d*/y],
      ['mark', /\*\/(?!\*)/y],
      ['comment', /\/\*/y, findCommentEnd],
      ['string', /'/y, findEnd("'")],
      ['string', /"/y, findEnd('"')],
      ['name', /`/y, findQuoteEnd],
      // This word stands for NULL.
      ['word', /\\N/y],
      ['word', /[\w$\x80-\uFFFF]+/y],
    ]),
    watchBody: (first) => (mayBeCompound.test(first) ? new CompoundWatch() : null),
  };
}

const mayBeCompound = /^(?:create|alter|begin|if|case|loop|while|repeat|for)$/;
const withBody = /^(?:trigger|procedure|function|event|package)$/;
const withoutBody = /^(?:table|view|index|database|schema|user|role|sequence|server)$/;
/** BEGIN and END are no reserved words. After these tokens, each is the name of a column or a variable. */
const beforeName =
  /^(?:[^\w'"`;:)?\x80-\uFFFF]|select|set|where|and|or|not|by|on|into|from|update|declare|if|case|when|return|between)$/;
const beforeStatement = /^(?:|;|:|begin|atomic|then|else|do|loop|repeat)$/;

/**
 * Counts the open blocks of a compound statement, because tools for migrations send one without `DELIMITER`. IF is also
 * a function and a part of `IF EXISTS`, so its block begins at a THEN that belongs to no WHEN or ELSEIF. A block that is
 * counted wrongly joins statements, which the server then splits, or cuts one, which the server refuses.
 */
class CompoundWatch implements SqlBodyWatch {
  /** `value` is a CASE in which no statement has ended yet. */
  readonly #blocks: ('value' | 'statements')[] = [];
  #object: 'unknown' | 'compound' | 'plain' = 'unknown';
  #previous = '';
  #parentheses = 0;
  #awaitedThens = 0;
  #hasJustEnded = false;

  get isInBody(): boolean {
    return this.#blocks.length > 0;
  }

  add(token: string): void {
    if (this.#object === 'unknown') this.#findObject(token);
    // With a parenthesis, REPEAT was the function.
    if (token === '(' && this.#previous === 'repeat' && this.#parentheses === 0) this.#blocks.pop();
    if (token === '(' || token === ')') this.#parentheses += token === '(' ? 1 : -1;
    else if (this.#object === 'compound' && this.#parentheses === 0 && !/^[.@]$/.test(this.#previous))
      this.#follow(token);
    this.#previous = token;
  }

  #findObject(token: string): void {
    const previous = this.#previous;
    // A BEGIN without NOT ATOMIC starts a transaction.
    if (previous === 'begin' && token === 'not') this.#blocks.push('statements');
    if (previous === '' ? !/^(?:create|alter|begin)$/.test(token) : this.isInBody) this.#object = 'compound';
    // The user and the host of a DEFINER may have any name.
    else if (previous === '=' || previous === '@') return;
    else if (withBody.test(token)) this.#object = 'compound';
    else if (withoutBody.test(token)) this.#object = 'plain';
  }

  #follow(token: string): void {
    const [blocks, previous] = [this.#blocks, this.#previous];
    const followsEnd = this.#hasJustEnded || (previous === 'end' && token === 'repeat');
    // The END of `UNTIL … END REPEAT` shows only at the next token.
    const ends =
      token === 'end'
        ? /^(?:;|begin|atomic)$/.test(previous) || (blocks.at(-1) === 'value' && !beforeName.test(previous))
        : followsEnd && !this.#hasJustEnded;
    this.#hasJustEnded = ends && token === 'end';
    if (ends) blocks.pop();
    else if (token === ';' && blocks.length > 0) blocks[blocks.length - 1] = 'statements';
    else if (token === 'when' || token === 'elseif') this.#awaitedThens += 1;
    else if (token === 'then' && this.#awaitedThens > 0) this.#awaitedThens -= 1;
    else if (token === 'then') blocks.push('statements');
    else if (followsEnd) return;
    else if (token === 'case') blocks.push('value');
    else if (opensBlock(token, previous)) blocks.push('statements');
  }
}

function opensBlock(token: string, previous: string): boolean {
  if (token === 'begin') return !beforeName.test(previous);
  return token === 'for' ? beforeStatement.test(previous) : /^(?:loop|while|repeat)$/.test(token);
}
