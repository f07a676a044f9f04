/**
 * The connection on which one node loads a dump. If the server refuses a statement, the session tries to remove the cause:
 * after `ALTER TABLE t OWNER TO shop` has failed with `role "shop" does not exist`, it creates the role and sends the
 * statement again. Any other error becomes a `PgDumpError` that has the place in the file.
 * The patterns match a statement's `outline`: its first words, in lower case and without comments.
 */
import type pg from 'pg';
import { DumpError, type DumpTarget } from '../../../cluster/init/dumps/contract.ts';
import { findRest, listPieces, sendRange } from '../../../cluster/init/dumps/text.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { quoteName } from '../../../replication/sql/statements.ts';
import { pgKeyTableName } from '../catalog.ts';
import { PgConnection, type PgAnswer } from '../connection.ts';
import { pgBegin, pgEnding } from '../sql-text.ts';
import { adaptPgStatement, mendPgStatement } from './adapt.ts';
import {
  adoptTrialDatabase,
  differsFromTrial,
  emptyDefaultDatabase,
  findNamedDatabase,
  isBlankDatabase,
  planTrialDatabase,
  trialDatabase,
} from './default-database.ts';
import type { PgDumpStatement } from './split.ts';

/** The line break ends a comment at the end of a statement. */
const separator = '\n;';
const setsCustom = /^(?:set (?:session )?|select (?:pg_catalog\.)?set_config ?\( ?')(\w+(?:\.\w+)+)/;

/** The server has refused a statement. */
export class PgDumpError extends DumpError {
  declare cause: pg.DatabaseError;
  /** The index of the statement. `at` may be that of its rows. */
  declare statementAt: number;
}

export class PgDumpSession {
  readonly #target: DumpTarget;
  readonly #node: NodeId;
  /** The database that the cluster's clients get. */
  readonly defaultDatabase: string;
  readonly createdRoles = new Set<string>();
  connection: PgConnection | null = null;
  isInTransaction = false;
  #database = '';
  #keyTable = '';
  /** The settings with a dot that the file has named. pg_settings lacks those that belong to no extension. */
  readonly #customSettings = new Set<string>();

  constructor(target: DumpTarget, node: NodeId) {
    this.#target = target;
    this.#node = node;
    this.defaultDatabase = target.findEndpoint(node).database!;
  }

  async connect(database = this.defaultDatabase): Promise<void> {
    this.connection?.quit();
    this.#database = database;
    this.connection = await PgConnection.open(
      { ...this.#target.findEndpoint(this.#node), database },
      this.#target.signal,
    );
    // With this, a statement ends when the user interrupts. Older servers refuse it.
    await this.connection.send('set client_connection_check_interval = 200');
    const [found] = await this.connection.query(`select to_regclass('replab.${pgKeyTableName}') as own`);
    this.#keyTable = `${found!['own'] === null ? 'public' : 'replab'}.${pgKeyTableName}`;
  }

  /**
   * Runs one statement, or several that insert rows. Returns the number of changed rows. `isCleaning`: the statement is one
   * of the DROPs with which `pg_dump --clean` begins.
   */
  async run(batch: readonly PgDumpStatement[], isCleaning: boolean): Promise<number> {
    const first = batch[0]!;
    const custom = setsCustom.exec(first.outline)?.[1];
    if (custom !== undefined) this.#customSettings.add(custom);
    const name = findNamedDatabase(first);
    // replab and its clients are connected to these two databases, so CREATE and DROP DATABASE must reuse them.
    if (name !== this.defaultDatabase && name !== 'postgres') return await this.#send(batch, isCleaning);
    if (first.outline.startsWith('create')) await this.#applyOptions(first, name);
    else await this.connection!.visit(name, (database) => emptyDefaultDatabase(database, name, first.at));
    return 0;
  }

  /** Commits each insert by itself, so that each has its own now(), but without a round trip for each. */
  async commitEach(batch: readonly PgDumpStatement[]): Promise<number> {
    const texts = batch.flatMap(({ text }, i) => [i === 0 ? 'begin' : 'commit and chain', text]);
    const answer = await this.connection!.sendEach([...texts, 'commit']);
    if (answer.error === null) return this.#record(answer, '');
    await this.connection!.send('rollback');
    // Each insert has two results: that of the BEGIN or COMMIT before it, and its own.
    const failedIndex = Math.max(0, answer.results.length - 1) >> 1;
    throw locateError([batch[failedIndex]!], answer);
  }

  async #send(batch: readonly PgDumpStatement[], isCleaning: boolean): Promise<number> {
    const first = batch[0]!;
    const { outline } = first;
    // An error that can be mended must not end the transaction of the file.
    const usesSavepoint =
      this.isInTransaction && /^(?:create|alter|drop|grant|revoke|set \w+ =|set session auth)/.test(outline);
    let next = adaptPgStatement(first, this.#keyTable) ?? {
      text: batch.map(({ text }) => text).join(separator),
    };
    for (;;) {
      if (next.warning !== undefined) this.#target.warn(next.warning);
      if (next.text === '') return 0;

      if (usesSavepoint) await this.connection!.query('savepoint replab');
      const rows = first.rows === undefined ? [] : sendRange(first.rows, this.#target);
      const answer = await this.connection!.sendBytes(next.text, rows, findRest(first, this.#target));
      if (usesSavepoint)
        await this.connection!.query(`${answer.error === null ? '' : 'rollback to replab;'} release replab`);
      if (answer.error === null) return this.#record(answer, outline);

      if (this.isInTransaction && !usesSavepoint) throw locateError(batch, answer);
      if (!isCleaning && (await this.#createRole(answer.error, outline))) continue;
      const mended = mendPgStatement(next.text, answer.error, isCleaning);
      if (mended === null) throw locateError(batch, answer);
      next = mended;
    }
  }

  /** Tracks the transaction and passes on warnings, after a statement has succeeded. Returns the number of changed rows. */
  #record({ results, notices }: PgAnswer, outline: string): number {
    if (pgBegin.test(outline)) this.isInTransaction = true;
    if (pgEnding.test(outline) && !outline.endsWith(' and chain')) this.isInTransaction = false;
    for (const { severity, message = '' } of notices) {
      // The warning about DDL does not apply, because the loader runs DDL on each node.
      const isSettled =
        this.#target.others.length > 0 && message.startsWith('logical replication does not copy');
      if (severity === 'WARNING' && !isSettled) this.#target.warn(message);
    }
    return results.reduce(
      (sum, { tag }) => sum + Number(/^(?:INSERT \d+|UPDATE|DELETE|MERGE|COPY) (\d+)$/.exec(tag)?.[1] ?? 0),
      0,
    );
  }

  /**
   * Gives the existing database `name` the options of a CREATE DATABASE. The statement creates a trial database, which
   * replaces `name` if the two differ and `name` is empty.
   */
  async #applyOptions(create: PgDumpStatement, name: string): Promise<void> {
    const trial = planTrialDatabase(create);
    if (trial === null) return;
    const dropTrial = (): Promise<unknown> =>
      this.connection!.visit(name, (other) =>
        other.query(`drop database if exists ${trialDatabase} with (force)`),
      );
    await dropTrial();
    await this.#send([trial], false);
    if (await differsFromTrial(this.connection!, name, create)) {
      if (name !== 'postgres' && (await this.connection!.visit(name, isBlankDatabase)))
        await this.#adoptTrial();
      else
        this.#target.warn(
          `The database ${name} is in use, so it keeps its own encoding, locale, owner and contents, and does not get the options of CREATE DATABASE.`,
        );
    }
    await dropTrial();
  }

  /** The session must leave its database during the renaming, and gets its settings back afterwards. */
  async #adoptTrial(): Promise<void> {
    const database = this.#database;
    const [saved] = await this.connection!.query(`select pg_catalog.string_agg(
        pg_catalog.format('select pg_catalog.set_config(%L, %L, false)', name, pg_catalog.current_setting(name, true)), ';') as sql
      from (select name from pg_catalog.pg_settings where source = 'session'
        union select pg_catalog.unnest('{${[...this.#customSettings].join()}}'::pg_catalog.text[])) names`);
    await this.connect('postgres');
    await adoptTrialDatabase(this.connection!, this.defaultDatabase);
    await this.connect(database);
    await this.connection!.query(saved!['sql'] ?? '');
  }

  /** pg_dump names owners and grantees, but does not create them. Without them, policies and views would behave otherwise. */
  async #createRole({ message }: pg.DatabaseError, outline: string): Promise<boolean> {
    const role = /^role "(.*)" does not exist$/s.exec(message)?.[1];
    if (
      role === undefined ||
      this.createdRoles.has(role) ||
      !/^(?:create|alter(?! role| user)|grant|revoke|set)\b/.test(outline)
    )
      return false;
    // The session of the file may act as a role that cannot create others.
    const { error } = await this.connection!.visit(this.defaultDatabase, (other) =>
      other.send(`create role ${quoteName(role)}`),
    );
    if (error === null) this.createdRoles.add(role);
    return error === null;
  }
}

/**
 * Finds the place of an error in the file: a row of COPY, the position that the server names, or else the failed statement.
 */
function locateError(batch: readonly PgDumpStatement[], { error, results }: PgAnswer): DumpError {
  const { message, detail, hint, position, where } = error!;
  const more = [detail, hint]
    .filter((part) => part !== undefined)
    .join(' ')
    .replace(/\.$/, '');
  const words = more === '' ? message : `${message} (${more})`;
  const { rows } = batch[0]!;
  const refuse = (at: number, linesLater = 0): DumpError =>
    Object.assign(new PgDumpError(at, words, linesLater), {
      cause: error!,
      statementAt: rows === undefined ? at : batch[0]!.at,
    });

  const row = /^COPY .*?, line (\d+)/m.exec(where ?? '')?.[1];
  if (rows !== undefined && row !== undefined) return refuse(rows.at, Number(row) - 1);

  // The server counts characters from the start of the request, while the text here has the bytes of UTF-8.
  let left = Number(position ?? 0);
  for (const { at, text, whole } of position === undefined ? [] : batch) {
    let lines = 0;
    for (const piece of whole === undefined ? [{ text }] : listPieces(whole.file, at, whole.end))
      for (let i = 0; i < piece.text.length && left > 0; i += 1) {
        const code = piece.text.charCodeAt(i);
        const beginsCharacter = code < 0x80 || code > 0xbf;
        if (!beginsCharacter) continue;
        left -= 1;
        if (left > 0 && piece.text[i] === '\n') lines += 1;
      }
    left -= separator.length;
    if (left <= 0) return refuse(at, lines);
  }
  return refuse((batch[results.length] ?? batch.at(-1)!).at);
}
