/**
 * Finds the definitions of the views and functions that a PostgreSQL read may use, at any depth. The check for stale reads
 * needs them to find the read's custom settings, and to decide whether the leader can safely repeat it.
 *
 * For `select * from report`, the first query to the catalog finds the view `report`, and the next one the function `total`
 * that the view calls. The catalog has no dependencies for the body of a function, so every word of a text is looked up as
 * a name, in all schemas. That may find too much.
 */
import { isPgSpace, splitPgTokens } from '../tokens.ts';
import { decodeHex, inHex, op, type PgRows } from './questions.ts';

/** A read-only transaction does not stop `dblink` or `pg_terminate_backend`. So only these volatile C functions may run. */
const harmless =
  /^(?:random\w*|gen_random_\w+|gen_salt|uuid(?:v\d|_generate_\w+)|array_(?:sample|shuffle)|clock_timestamp|timeofday|set_config|system|bernoulli|lo_get|pg_(?:sleep\w*|\w*advisory\w+|\w+_size|is_in_recovery|last_\w+))$/;
const nameOrOperator = /[A-Za-z_\x80-\uFFFF][\w$\x80-\uFFFF]*|[-+*/<>=~!@#%^&|`?]+/g;
const quotedName = /"((?:[^"]|""){1,63})(?="(?!"))/g;

export class PgSources {
  /** The statement, and then the definitions. */
  readonly texts: string[] = [];
  /** Why the leader must not run the statement, in words for users; null if it is safe. */
  danger: string | null = null;
  /** An exception handler releases the locks of its block, so the locks may not show all tables. */
  hidesTables = false;
  readonly #names = new Set<string>();
  /** How many of `#names` have been looked up. */
  #asked = 0;

  constructor(statement: string) {
    this.#addText(statement);
  }

  /** Yields queries until no new name turns up. Give the rows of each to `addAnswer` before you take the next. */
  *listQuestions(): Generator<string> {
    while (this.#asked < this.#names.size) {
      const names = [...this.#names].slice(this.#asked);
      this.#asked = this.#names.size;
      yield askForDefinitions(names);
    }
  }

  /** Whether the read may use this relation although no lock shows it. */
  mayHide(relation: string): boolean {
    return this.hidesTables && (this.danger !== null || this.#names.has(relation));
  }

  addAnswer(rows: PgRows): void {
    for (const [kind, hexName, hexText] of rows) {
      const name = decodeHex(hexName!);
      const text = decodeHex(hexText ?? '');
      if (kind === 'text') {
        this.#addText(text);
        continue;
      }
      const isSafe = this.#addFunction(text, kind === 'v' && !harmless.test(name));
      if (!isSafe) this.danger ??= `it uses the function ${name}, which could change the leader`;
    }
  }

  /** False if the function may have effects that replab cannot see. `mayAct`: it is volatile, and not known as harmless. */
  #addFunction(definition: string, mayAct: boolean): boolean {
    // A trigger function is found by mistake if it is named like a table or column. No read can call it.
    if (/^ RETURNS trigger$/m.test(definition)) return true;
    const language = /^ LANGUAGE (\S+)$/m.exec(definition)?.[1];
    if (language !== 'sql' && language !== 'plpgsql')
      return (language === 'c' || language === 'internal') && !mayAct;

    this.#addText(definition);
    const words = [...splitPgTokens(definition.replace(/^AS \$\w+\$/m, ''))]
      .filter((token) => !isPgSpace(token) && !/['"]$/.test(token))
      .join(' ');
    this.hidesTables ||= /\bexception when\b/i.test(words);
    // EXECUTE runs SQL that the text does not show, and the others can act even in a read-only transaction.
    return !/\b(?:execute|copy|analy[sz]e|checkpoint|cluster|reindex)\b/i.test(words);
  }

  #addText(text: string): void {
    this.texts.push(text);
    for (const [name] of text.matchAll(nameOrOperator))
      this.#names.add(name.slice(0, 63).replace(/[A-Z]+/g, (upper) => upper.toLowerCase()));
    for (const [, name] of text.matchAll(quotedName)) this.#names.add(name!.replaceAll('""', '"'));
  }
}

/**
 * Each row has a kind, a name and a definition. The kind is a function's volatility (`v`: volatile), or `text` for a view,
 * an aggregate or an operator. OIDs from 16384 are the user's objects.
 */
function askForDefinitions(names: readonly string[]): string {
  const plain = names.filter((name) => /^\w+$/.test(name)).map((name) => `"${name}"`);
  const special = names.filter((name) => /\W/.test(name)).map(encodeHex);
  const isNamed = (column: string): string => `(${column} ${op('=')} any ('{${plain.join()}}')
    or oid ${op('>=')} '16384' and ${inHex(column)} ${op('=')} any ('{${special.join()}}'))`;
  return `with functions as (select oid, proname, provolatile, prokind from pg_catalog.pg_proc
      where ${isNamed('proname')} and (oid ${op('>=')} '16384' or provolatile ${op('=')} 'v'))
    select kind, ${inHex('name')}, ${inHex('body')} from (
      select provolatile::pg_catalog.text, proname, pg_catalog.pg_get_functiondef(oid) from functions
        where prokind ${op('<>')} 'a'
      union all select 'text', proname, pg_catalog.concat_ws(' ', aggtransfn, aggfinalfn) from functions
        join pg_catalog.pg_aggregate on aggfnoid ${op('=')} oid
      union all select 'text', oprname, oprcode::pg_catalog.text from pg_catalog.pg_operator
        where ${isNamed('oprname')} and oid ${op('>=')} '16384'
      union all select 'text', relname, pg_catalog.pg_get_viewdef(oid) from pg_catalog.pg_class
        where ${isNamed('relname')} and oid ${op('>=')} '16384' and relkind ${op('=')} 'v'
    ) found (kind, name, body)`;
}

function encodeHex(text: string): string {
  return encodeURIComponent(text.toWellFormed()).replace(
    /%(..)|./g,
    (char, hex?: string) => hex?.toLowerCase() ?? char.charCodeAt(0).toString(16),
  );
}
