/** The server does not say which tables a statement writes. So the reader finds them in its text, and in the schema. */
import { escapeControls } from '../../lib/controls.ts';
import { mysqlGrammar, notOfMysqlSystem } from '../../lib/sql/mysql.ts';
import { hasUnclearStrings, stripMysqlSql, wordMysqlStatement, type MysqlStatement } from './statement.ts';

interface TableName {
  readonly database: string;
  readonly name: string;
}

/** What a statement may write. */
export interface MysqlEffect {
  /** Null if the texts do not tell. */
  tables: TableName[] | null;
  /** One of the tables has no transactions, as with MyISAM. */
  cannotRollBack: boolean;
  /** A procedure that may commit. */
  mayCommit: boolean;
  /** A trigger or routine can write although the statement finds no row. */
  runsCode: boolean;
}

/** What a read may use, at any depth. This goes by names, so it may have too much. */
export interface MysqlSources {
  readonly tables: (TableName & { readonly hasTransactions: boolean })[];
  /** The statement, and then its views and routines, as `stripMysqlSql` gives them. */
  readonly codes: string[];
  /** False if some code is hidden, cut or built at run time. */
  isComplete: boolean;
  /** See `ReplicaRead.unfollowed`. */
  unfollowed: string | null;
}

const bodyChars = 15_000;

/** Each row has a kind, a database, a name, and details. The limit overrides the session's `sql_select_limit`. */
export const mysqlCatalogQuestions: readonly string[] = [
  `table_type, table_schema, table_name, engine FROM information_schema.tables WHERE table_schema ${notOfMysqlSystem}`,
  `'view', table_schema, table_name, LEFT(view_definition, ${bodyChars}) FROM information_schema.views WHERE table_schema ${notOfMysqlSystem}`,
  `routine_type, routine_schema, routine_name, LEFT(routine_definition, ${bodyChars}), sql_data_access FROM information_schema.routines WHERE routine_schema ${notOfMysqlSystem}`,
  `'trigger', event_object_schema, event_object_table, LEFT(action_statement, ${bodyChars}), event_manipulation FROM information_schema.triggers WHERE trigger_schema ${notOfMysqlSystem}`,
  `'reference', unique_constraint_schema, referenced_table_name, constraint_schema, table_name, update_rule, delete_rule FROM information_schema.referential_constraints WHERE constraint_schema ${notOfMysqlSystem}`,
].map((rest) => `SELECT ${rest} LIMIT 1000000`);

/** MySQL shows triggers only to a user who may create them. Each row of this answer is one grant. */
export const mysqlGrantsQuestion = 'SHOW GRANTS';

/** Those of the questions that `findSources` needs. */
export const mysqlSourceQuestions: readonly string[] = mysqlCatalogQuestions.slice(0, 3);

type Change = 'INSERT' | 'UPDATE' | 'DELETE';

interface Table extends TableName {
  readonly isView: boolean;
  readonly hasTransactions: boolean;
  readonly triggers: { readonly change: string; readonly body: Body }[];
  /** The tables whose foreign keys follow a change of this one, and how they change. */
  readonly children: { readonly change: Change; readonly table: Table; readonly ownChange: Change }[];
}

/** The code of a routine, a trigger or a view. */
interface Body {
  readonly database: string;
  /** Empty if the user may not see it. */
  readonly sql: string;
  /** As far as its declaration tells. That counts only where `sql` is incomplete. */
  readonly mayWrite: boolean;
  pattern?: string;
  code?: string;
  hidesWrites?: boolean;
}

const part = '(?:`(?:[^`]|``)+`|"[^"]*"|[\\w$\\x80-\\uFFFF]+)';
const path = `${part}(?: ?\\. ?${part})?`;
const manners = '(?: (?:low_priority|delayed|high_priority|ignore|quick)\\b)*';
/** A write whose table is not captured may have several. */
const writeForms = new RegExp(
  `(?<![\`".@\\w]|\\b(?:for|key|on) )(?:${[
    `(?:insert|replace)\\b(?! ?\\()${manners}(?: into\\b(?: table\\b)?)? ?(${path})?`,
    `update\\b${manners}(?: ?(${path})(?: (?:as )?${part})? ?\\bset\\b)?`,
    `delete\\b${manners}(?: from ?(${path})(?![^;]*\\busing\\b))?`,
    `truncate\\b(?! ?\\()(?: table\\b)? ?(${path})`,
    `load (?:data|xml)\\b.*?\\binto table ?(${path})`,
  ].join('|')})`,
  'gi',
);
const names = new RegExp(`(\\bcall(?: |(?=[\`"])))?(${path})( ?\\()?`, 'gi');
const mayCommit =
  /(?<![`".@\w])(?:commit|start transaction|truncate(?! ?\()|(?:create|alter|drop|rename)(?! (?:or replace )?temporary)|autocommit)\b/i;
/** Other engines show the rows of other tables or servers. */
const ownEngines = /^(?:|InnoDB|RocksDB|MyISAM|Aria|MEMORY|CSV|ARCHIVE|BLACKHOLE)$/i;
const writeWords = /\b(?:insert|update|delete|replace|call)\b/i;
const isDynamic = /(?<![`".@\w])(?:execute|xa commit)\b/i;

/** The schema, as far as the user of a session may see it. */
export class MysqlCatalog {
  hasSequences = false;
  /** A SELECT can write through one of its functions. */
  hasWritingFunctions = false;
  readonly #tables = new Map<string, Table>();
  /** By kind, and then by name. */
  readonly #bodies = new Map<string, Body>();
  /** The objects whose data change without a commit to them, with a clause that says so. */
  readonly #unfollowed = new Map<string, string>();
  readonly #packages = new Set<string>();
  /** The databases whose triggers the user sees, perhaps with `*`. Null without grants: it sees all. */
  #withTriggers: Set<string> | null = null;

  /** Takes the answers to `mysqlCatalogQuestions` in their order, and perhaps that to `mysqlGrantsQuestion`. */
  constructor(rows: Iterable<readonly string[]> = []) {
    for (const [kind = '', database = '', name = '', ...details] of rows) {
      const key = `${database}.${name}`;
      const [sql = '', ...more] = details;
      this.hasWritingFunctions ||=
        kind === 'FUNCTION' && (sql.length >= bodyChars || sql === '' || writeWords.test(sql));
      if (kind === 'trigger')
        this.#findTable({ database, name })?.triggers.push({
          change: more[0]!,
          body: { database, sql, mayWrite: true },
        });
      else if (kind === 'reference') this.#addReference({ database, name }, details);
      else if (/^(?:view|FUNCTION|PROCEDURE)$/.test(kind))
        this.#bodies.set(`${kind} ${key}`.toLowerCase(), {
          database,
          sql,
          mayWrite: kind !== 'view' && !/^(?:NO|READS) SQL/.test(more[0] ?? ''),
        });
      else if (kind.startsWith('GRANT ')) this.#addGrant(kind);
      else if (kind === 'PACKAGE BODY') this.#packages.add(name.toLowerCase());
      else if (kind === 'SEQUENCE') {
        this.hasSequences = true;
        this.#unfollowed.set(key.toLowerCase(), 'it reads a sequence, and a replica has other values of it');
      } else if (/^(?:BASE TABLE|SYSTEM VERSIONED|VIEW)$/.test(kind))
        this.#addTable({ database, name }, kind, sql);
    }
  }

  /** `code` is as `stripMysqlSql` gives it. */
  findSources(code: string, database: string): MysqlSources {
    const sources: MysqlSources = { tables: [], codes: [], isComplete: true, unfollowed: null };
    const seen = new Set<unknown>([undefined]);
    const isNew = <T>(one: T | undefined): one is T => !seen.has(one) && seen.add(one).has(one);
    const visit = (text: string, home: string): void => {
      sources.codes.push(text);
      sources.isComplete &&= !isDynamic.test(text);
      for (const [, isCall, target, hasArguments] of text.matchAll(names)) {
        const name = resolve(target!, home);
        const key = `${name.database}.${name.name}`.toLowerCase();
        const table = this.#findTable(name);
        if (table?.isView === false && isNew(table)) sources.tables.push(table);
        sources.unfollowed ??= this.#unfollowed.get(key) ?? null;
        sources.isComplete &&= key.split('.').every((one) => !this.#packages.has(one));
        const body = this.#bodies.get(`${isCall ? 'procedure' : hasArguments ? 'function' : 'view'} ${key}`);
        if (!isNew(body)) continue;
        sources.isComplete &&= body.sql !== '' && body.sql.length < bodyChars;
        body.code ??= hasUnclearStrings(body.sql)
          ? body.sql.replaceAll(/[\s"]+/g, ' ')
          : stripMysqlSql(body.sql, mysqlGrammar);
        visit(body.code, body.database);
      }
    };
    visit(code, database);
    return sources;
  }

  /** Null if the statement cannot write a table that others see. `temporary` has keys as `findTemporaryTables` gives them. */
  findEffect(statement: MysqlStatement, temporary: ReadonlySet<string>): MysqlEffect | null {
    const { kind, outline, lexing } = statement;
    if (
      kind === 'read'
        ? this.#bodies.size === 0
        : kind !== 'write' && kind !== 'call' && kind !== 'commit-write'
    )
      return null;
    const effect: MysqlEffect = { tables: [], cannotRollBack: false, mayCommit: false, runsCode: false };
    const seen = new Set<unknown>();
    const write = (name: TableName, change: Change | null, firesTriggers = true): void => {
      const key = `${name.database}.${name.name}`;
      if (temporary.has(key.toLowerCase()) || seen.has(`${change} ${firesTriggers} ${key}`)) return;
      seen.add(`${change} ${firesTriggers} ${key}`);
      const table = this.#findTable(name);
      if (!this.#showsAllWrites(name, table)) effect.tables = null;
      effect.tables?.push({ database: (table ?? name).database, name: escapeControls((table ?? name).name) });
      effect.cannotRollBack ||= table?.hasTransactions === false;
      for (const one of table?.triggers ?? []) if (firesTriggers && one.change === change) enter(one.body);
      for (const one of table?.children ?? [])
        if (one.change === change) write(one.table, one.ownChange, false);
    };
    const enter = (body: Body | undefined): void => {
      if (body === undefined || seen.has(body)) return;
      seen.add(body);
      effect.runsCode = true;
      if ((body.hidesWrites ??= mayHideWrites(body))) effect.tables = null;
      body.pattern ??= wordMysqlStatement(
        body.sql,
        { grammar: mysqlGrammar, hasAnsiQuotes: false },
        false,
        2 * bodyChars,
      ).pattern;
      visit(body.pattern, body.database, true);
    };
    const visit = (pattern: string, database: string, runsStatements: boolean): void => {
      if (runsStatements) {
        if (isDynamic.test(pattern)) effect.tables = null;
        effect.mayCommit ||= mayCommit.test(pattern);
      }
      for (const [form, ...paths] of runsStatements || kind !== 'read' ? pattern.matchAll(writeForms) : []) {
        const target = paths.find((one) => one !== undefined);
        if (target === undefined) effect.tables = null;
        else for (const change of listChanges(form, pattern)) write(resolve(target, database), change);
      }
      for (const [, isCall, target, hasArguments] of this.#bodies.size > 0 ? pattern.matchAll(names) : []) {
        const { database: home, name } = resolve(target!, database);
        const bodyKind = isCall ? 'procedure' : hasArguments ? 'function' : 'view';
        enter(this.#bodies.get(`${bodyKind} ${home}.${name}`.toLowerCase()));
      }
    };
    const { pattern, text } = statement.wording;
    // The lost end of a long insert may be that of an upsert.
    const isCut = text.endsWith('…');
    visit(
      isCut ? `${pattern} on duplicate key update` : pattern,
      lexing.database,
      kind === 'call' || kind === 'commit-write',
    );
    if (isCut && kind !== 'read' && this.hasWritingFunctions) effect.tables = null;
    // A procedure that the catalog lacks may be new, or one of the server's own.
    const isUnknown =
      kind === 'call'
        ? outline === 'execute' || (/^call\b/.test(outline) && seen.size === 0)
        : kind === 'write' && seen.size === 0 && temporary.size === 0;
    if (isUnknown) effect.tables = null;
    // A write through a join or a view may go to any table that it names.
    if (effect.tables === null)
      effect.cannotRollBack ||= this.findSources(pattern, lexing.database).tables.some(
        (table) => !table.hasTransactions,
      );
    effect.mayCommit &&= kind === 'call';
    return effect.tables?.length === 0 && !effect.mayCommit ? null : effect;
  }

  #findTable({ database, name }: TableName): Table | undefined {
    const key = `${database}.${name}`;
    return this.#tables.get(key) ?? this.#tables.get(key.toLowerCase());
  }

  #addGrant(grant: string): void {
    const [, database] = /\b(?:ALL PRIVILEGES|TRIGGER)\b.* ON [`"]?(.*?)[`"]?\.\* TO /.exec(grant) ?? [];
    this.#withTriggers ??= new Set();
    if (database !== undefined) this.#withTriggers.add(database.replaceAll('\\', ''));
  }

  /** False if a write to it can reach other tables in a way that the catalog does not show. */
  #showsAllWrites({ database, name }: TableName, table: Table | undefined): boolean {
    const seesTriggers = ['*', database].some((one) => this.#withTriggers?.has(one) ?? true);
    return (
      seesTriggers && table?.isView !== true && !this.#unfollowed.has(`${database}.${name}`.toLowerCase())
    );
  }

  #addTable({ database, name }: TableName, kind: string, engine: string): void {
    const key = `${database}.${name}`;
    const hasTransactions = /^(?:|InnoDB|RocksDB)$/i.test(engine);
    const table = { database, name, isView: kind === 'VIEW', hasTransactions, triggers: [], children: [] };
    this.#tables.set(key, table);
    // Only some servers ignore the case of names.
    if (!this.#tables.has(key.toLowerCase())) this.#tables.set(key.toLowerCase(), table);
    if (!ownEngines.test(engine))
      this.#unfollowed.set(
        key.toLowerCase(),
        `it reads a table of ${engine}, whose writes replab does not see`,
      );
  }

  #addReference(
    parent: TableName,
    [database = '', name = '', onUpdate = '', onDelete = '']: readonly string[],
  ): void {
    const [children, table] = [this.#findTable(parent)?.children, this.#findTable({ database, name })];
    if (children === undefined || table === undefined) return;
    if (/^(?:CASCADE|SET)/.test(onUpdate)) children.push({ change: 'UPDATE', table, ownChange: 'UPDATE' });
    if (/^(?:CASCADE|SET)/.test(onDelete))
      children.push({ change: 'DELETE', table, ownChange: onDelete === 'CASCADE' ? 'DELETE' : 'UPDATE' });
  }
}

/** MySQL lists a body without the escapes of its strings, so the rest of it may look like a string. */
function mayHideWrites({ sql, mayWrite }: Body): boolean {
  if (sql === '' || sql.length >= bodyChars) return mayWrite;
  return writeWords.test(sql) && hasUnclearStrings(sql);
}

/** TRUNCATE fires no trigger. */
function listChanges(form: string, pattern: string): readonly (Change | null)[] {
  const verb = /^\w+/.exec(form)![0].toUpperCase();
  if (verb === 'UPDATE' || verb === 'DELETE') return [verb];
  if (verb === 'TRUNCATE') return [null];
  if (/\breplace\b/i.test(form)) return ['INSERT', 'DELETE'];
  return /\bkey update\b/i.test(pattern) ? ['INSERT', 'UPDATE'] : ['INSERT'];
}

function resolve(target: string, database: string): TableName {
  const parts = target
    .match(new RegExp(part, 'g'))!
    .map((one) => one.replace(/^[`"](.*).$/, '$1').replaceAll('``', '`'));
  return { database: parts.at(-2) ?? database, name: parts.at(-1)! };
}

const createdOrDropped = new RegExp(
  `^(?:\\w+ ){1,4}?tables?\\b(?: if(?: not)? exists\\b)? ?(${path}(?: ?, ?${path})*)`,
  'i',
);

/** The tables that a CREATE or DROP names, as keys. */
export function findTemporaryTables({ wording, lexing }: MysqlStatement): readonly string[] {
  const [, list = ''] = createdOrDropped.exec(wording.pattern) ?? [];
  return Array.from(list.matchAll(new RegExp(path, 'g')), ([target]) => {
    const { database, name } = resolve(target, lexing.database);
    return `${database}.${name}`.toLowerCase();
  });
}
