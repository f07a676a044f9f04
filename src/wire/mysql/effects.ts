/** The server does not say which tables a statement writes. So the reader finds them in its text, and in the schema. */
import { escapeControls } from '../../lib/controls.ts';
import { mysqlGrammar } from '../../lib/sql/mysql.ts';
import { bodyChars, mayHideWrites, type Body, type Change, type MysqlCatalog } from './catalog.ts';
import { dynamicMysql, listNameUses, namePart, namePath, resolveName, type MysqlName } from './names.ts';
import { findMysqlSources } from './sources.ts';
import { wordMysqlStatement, type MysqlStatement } from './statement.ts';

/** What a statement may write. */
export interface MysqlEffect {
  /** Null if the texts do not tell. */
  tables: MysqlName[] | null;
  /** One of the tables has no transactions, as with MyISAM. */
  cannotRollBack: boolean;
  /** A procedure that may commit. */
  mayCommit: boolean;
  /** A trigger or routine can write although the statement finds no row. */
  runsCode: boolean;
}

interface Scope {
  readonly catalog: MysqlCatalog;
  /** With keys as `findTemporaryTables` gives them. */
  readonly temporaryTables: ReadonlySet<string>;
}

const manners = '(?: (?:low_priority|delayed|high_priority|ignore|quick)\\b)*';
/** A write whose table is not captured may have several. */
const writeForms = new RegExp(
  `(?<![\`".@\\w]|\\b(?:for|key|on) )(?:${[
    `(?:insert|replace)\\b(?! ?\\()${manners}(?: into\\b(?: table\\b)?)? ?(${namePath})?`,
    `update\\b${manners}(?: ?(${namePath})(?: (?:as )?${namePart})? ?\\bset\\b)?`,
    `delete\\b${manners}(?: from ?(${namePath})(?![^;]*\\busing\\b))?`,
    `truncate\\b(?! ?\\()(?: table\\b)? ?(${namePath})`,
    `load (?:data|xml)\\b.*?\\binto table ?(${namePath})`,
  ].join('|')})`,
  'gi',
);
const mayCommit =
  /(?<![`".@\w])(?:commit|start transaction|truncate(?! ?\()|(?:create|alter|drop|rename)(?! (?:or replace )?temporary)|autocommit)\b/i;

/** Null if the statement cannot write a table that others see. */
export function findMysqlEffect(scope: Scope, statement: MysqlStatement): MysqlEffect | null {
  const { catalog, temporaryTables } = scope;
  const { kind, outline, lexing } = statement;
  const runsStatements = kind === 'call' || kind === 'commit-write';
  if (kind === 'read' ? !catalog.hasBodies : kind !== 'write' && !runsStatements) return null;
  const { pattern, text } = statement.wording;
  const isCut = text.endsWith('…');
  const search = new EffectSearch(scope);
  const { effect, seen } = search;
  // The lost end of a long insert may be that of an upsert.
  if (kind !== 'read')
    search.followWrites(isCut ? `${pattern} on duplicate key update` : pattern, lexing.database);
  if (runsStatements) search.noteStatements(pattern);
  search.followNames(pattern, lexing.database);
  // A procedure that the catalog lacks may be new, or one of the server's own.
  const isUnknown =
    kind === 'call'
      ? outline === 'execute' || (/^call\b/.test(outline) && seen.size === 0)
      : kind === 'write' && seen.size === 0 && temporaryTables.size === 0;
  if (isUnknown || (isCut && kind !== 'read' && catalog.hasWritingFunctions)) effect.tables = null;
  // A write through a join or a view may go to any table that it names.
  if (effect.tables === null)
    effect.cannotRollBack ||= findMysqlSources(catalog, pattern, lexing.database).tables.some(
      (table) => !table.hasTransactions,
    );
  effect.mayCommit &&= kind === 'call';
  return effect.tables?.length === 0 && !effect.mayCommit ? null : effect;
}

/** Follows writes through triggers, foreign keys and routines. */
class EffectSearch {
  readonly effect: MysqlEffect = { tables: [], cannotRollBack: false, mayCommit: false, runsCode: false };
  /** The writes and the bodies so far. */
  readonly seen = new Set<string | Body>();
  readonly #scope: Scope;

  constructor(scope: Scope) {
    this.#scope = scope;
  }

  followWrites(pattern: string, database: string): void {
    for (const [form, ...paths] of pattern.matchAll(writeForms)) {
      const target = paths.find((one) => one !== undefined);
      if (target === undefined) this.effect.tables = null;
      else
        for (const change of listChanges(form, pattern)) this.#write(resolveName(target, database), change);
    }
  }

  noteStatements(pattern: string): void {
    if (dynamicMysql.test(pattern)) this.effect.tables = null;
    this.effect.mayCommit ||= mayCommit.test(pattern);
  }

  followNames(pattern: string, database: string): void {
    const { catalog } = this.#scope;
    if (catalog.hasBodies)
      for (const name of listNameUses(pattern, database)) this.#enter(catalog.findBody(name));
  }

  #write(name: MysqlName, change: Change | null, firesTriggers = true): void {
    const { effect, seen } = this;
    const { catalog, temporaryTables } = this.#scope;
    const key = `${name.database}.${name.name}`;
    if (temporaryTables.has(key.toLowerCase()) || seen.has(`${change} ${firesTriggers} ${key}`)) return;
    seen.add(`${change} ${firesTriggers} ${key}`);
    const table = catalog.findTable(name);
    if (!catalog.showsAllWrites(name)) effect.tables = null;
    effect.tables?.push({ database: (table ?? name).database, name: escapeControls((table ?? name).name) });
    effect.cannotRollBack ||= table?.hasTransactions === false;
    for (const one of table?.triggers ?? [])
      if (firesTriggers && one.change === change) this.#enter(one.body);
    for (const one of table?.children ?? [])
      if (one.change === change) this.#write(one.table, one.ownChange, false);
  }

  #enter(body: Body | undefined): void {
    if (body === undefined || this.seen.has(body)) return;
    this.seen.add(body);
    this.effect.runsCode = true;
    if (mayHideWrites(body)) this.effect.tables = null;
    const lexing = { grammar: mysqlGrammar, hasAnsiQuotes: false };
    body.pattern ??= wordMysqlStatement(body.sql, lexing, false, 2 * bodyChars).pattern;
    this.noteStatements(body.pattern);
    this.followWrites(body.pattern, body.database);
    this.followNames(body.pattern, body.database);
  }
}

/** TRUNCATE fires no trigger. */
function listChanges(form: string, pattern: string): readonly (Change | null)[] {
  const verb = /^\w+/.exec(form)![0].toUpperCase();
  if (verb === 'UPDATE' || verb === 'DELETE') return [verb];
  if (verb === 'TRUNCATE') return [null];
  if (/\breplace\b/i.test(form)) return ['INSERT', 'DELETE'];
  return /\bkey update\b/i.test(pattern) ? ['INSERT', 'UPDATE'] : ['INSERT'];
}
