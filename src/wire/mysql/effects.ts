/**
 * Predicts which tables a MySQL statement may write. The server does not say, so this reads the statement's text, and follows
 * triggers, foreign keys and routines through the catalog. If `orders` has an INSERT trigger that updates `stock`, then
 * `insert into orders …` has the tables `orders` and `stock`. `call pay(1)` counts as a write if the body of `pay` can write.
 */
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
  /** Each as `database.name` in lower case. Writes to them do not count. */
  readonly temporaryTables: ReadonlySet<string>;
}

const modifiers = '(?: (?:low_priority|delayed|high_priority|ignore|quick)\\b)*';
/** Finds each write in a text, and captures its table. Without a capture, as in an UPDATE with a join, the tables are unknown. */
const writeForms = new RegExp(
  `(?<![\`".@\\w]|\\b(?:for|key|on) )(?:${[
    `(?:insert|replace)\\b(?! ?\\()${modifiers}(?: into\\b(?: table\\b)?)? ?(${namePath})?`,
    `update\\b${modifiers}(?: ?(${namePath})(?: (?:as )?${namePart})? ?\\bset\\b)?`,
    `delete\\b${modifiers}(?: from ?(${namePath})(?![^;]*\\busing\\b))?`,
    `truncate\\b(?! ?\\()(?: table\\b)? ?(${namePath})`,
    `load (?:data|xml)\\b.*?\\binto table ?(${namePath})`,
  ].join('|')})`,
  'gi',
);
/** Statements that commit, also implicitly, as DDL does. */
const mayCommit =
  /(?<![`".@\w])(?:commit|start transaction|truncate(?! ?\()|(?:create|alter|drop|rename)(?! (?:or replace )?temporary)|autocommit)\b/i;

/** Null if the statement cannot write a table that others see. */
export function findMysqlEffect(scope: Scope, statement: MysqlStatement): MysqlEffect | null {
  const { catalog, temporaryTables } = scope;
  const { kind, outline, lexing } = statement;
  const runsStatements = kind === 'call' || kind === 'commit-write';
  // A read can write only through a stored function.
  const mayWrite = kind === 'read' ? catalog.hasBodies : kind === 'write' || runsStatements;
  if (!mayWrite) return null;

  const { pattern, text } = statement.wording;
  const isCut = text.endsWith('…');
  const search = new EffectSearch(scope);
  const { effect, visited } = search;
  // The truncated end of a long INSERT may make it an upsert.
  if (kind !== 'read')
    search.followWrites(isCut ? `${pattern} on duplicate key update` : pattern, lexing.database);
  if (runsStatements) search.noteStatements(pattern);
  search.followNames(pattern, lexing.database);

  // The target was not found. A procedure that the catalog lacks may be new, or one of the server's own.
  const isUnknown =
    kind === 'call'
      ? outline === 'execute' || (/^call\b/.test(outline) && visited.size === 0)
      : kind === 'write' && visited.size === 0 && temporaryTables.size === 0;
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
  readonly visited = new Set<string | Body>();
  readonly #scope: Scope;

  constructor(scope: Scope) {
    this.#scope = scope;
  }

  followWrites(pattern: string, database: string): void {
    for (const [form, ...paths] of pattern.matchAll(writeForms)) {
      const target = paths.find((path) => path !== undefined);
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
    const { effect, visited } = this;
    const { catalog, temporaryTables } = this.#scope;
    const key = `${name.database}.${name.name}`;
    const visit = `${change} ${firesTriggers} ${key}`;
    if (temporaryTables.has(key.toLowerCase()) || visited.has(visit)) return;
    visited.add(visit);

    const table = catalog.findTable(name);
    if (!catalog.showsAllWrites(name)) effect.tables = null;
    effect.tables?.push({ database: (table ?? name).database, name: escapeControls((table ?? name).name) });
    effect.cannotRollBack ||= table?.hasTransactions === false;

    for (const trigger of table?.triggers ?? [])
      if (firesTriggers && trigger.change === change) this.#enter(trigger.body);
    // A cascade of a foreign key fires no trigger.
    for (const child of table?.children ?? [])
      if (child.change === change) this.#write(child.table, child.childChange, false);
  }

  #enter(body: Body | undefined): void {
    if (body === undefined || this.visited.has(body)) return;
    this.visited.add(body);
    this.effect.runsCode = true;
    if (mayHideWrites(body)) this.effect.tables = null;
    const lexing = { grammar: mysqlGrammar, hasAnsiQuotes: false };
    body.pattern ??= wordMysqlStatement(body.sql, lexing, false, 2 * bodyChars).pattern;
    this.noteStatements(body.pattern);
    this.followWrites(body.pattern, body.database);
    this.followNames(body.pattern, body.database);
  }
}

/** The trigger events of a write. Null is TRUNCATE, which fires no trigger. */
function listChanges(form: string, pattern: string): readonly (Change | null)[] {
  const verb = /^\w+/.exec(form)![0].toUpperCase();
  if (verb === 'UPDATE' || verb === 'DELETE') return [verb];
  if (verb === 'TRUNCATE') return [null];
  if (/\breplace\b/i.test(form)) return ['INSERT', 'DELETE'];
  return /\bkey update\b/i.test(pattern) ? ['INSERT', 'UPDATE'] : ['INSERT'];
}
