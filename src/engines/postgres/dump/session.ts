import type pg from 'pg';
import { DumpError, type DumpTarget } from '../../../cluster/client/dumps/contract.ts';
import { decodeDumpText } from '../../../cluster/client/dumps/scan.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { quoteName } from '../../../replication/sql/statements.ts';
import { listPgTables, pgKeyTableName } from '../catalog.ts';
import { PgConnection, type PgAnswer } from '../connection.ts';
import { adaptPgStatement, mendPgStatement, outlinePgStatement } from './adapt.ts';
import type { PgDumpStatement } from './split.ts';

const chunkBytes = 1024 * 1024;
/** The line break ends a comment at the end of a statement. */
const separator = '\n;';

/** The connection on which one node loads a dump. */
export class PgDumpSession {
  readonly #target: DumpTarget;
  readonly #node: NodeId;
  readonly home: string;
  readonly createdRoles = new Set<string>();
  connection: PgConnection | null = null;
  isInTransaction = false;
  #keyTable = '';

  constructor(target: DumpTarget, node: NodeId) {
    this.#target = target;
    this.#node = node;
    this.home = target.findEndpoint(node).database!;
  }

  async connect(database = this.home): Promise<void> {
    this.connection?.quit();
    this.connection = await PgConnection.open(
      { ...this.#target.findEndpoint(this.#node), database },
      this.#target.signal,
    );
    // With this, a statement ends when the user interrupts. Older servers refuse it.
    await this.connection.send('set client_connection_check_interval = 200');
    const [found] = await this.connection.query(`select to_regclass('replab.${pgKeyTableName}') as own`);
    this.#keyTable = `${found!['own'] === null ? 'public' : 'replab'}.${pgKeyTableName}`;
  }

  /** Runs one statement, or several that insert rows. Returns the number of changed rows. */
  async run(batch: readonly PgDumpStatement[], isCleaning: boolean): Promise<number> {
    const first = batch[0]!;
    const outline = outlinePgStatement(first.text);
    if (await this.#keepsDatabase(first, outline)) return 0;
    // An error that can be mended must not end the transaction of the file.
    const isGuarded =
      this.isInTransaction && /^(?:create|alter|drop|grant|revoke|set \w+ =|set session auth)/.test(outline);
    let next = adaptPgStatement(first.text, this.#keyTable) ?? {
      text: batch.map(({ text }) => text).join(separator),
    };
    for (;;) {
      if (next.warning !== undefined) this.#target.warn(next.warning);
      if (next.text === '') return 0;
      if (isGuarded) await this.connection!.query('savepoint replab');
      const answer = await this.connection!.sendBytes(next.text, this.#listChunks(first));
      if (isGuarded)
        await this.connection!.query(`${answer.error === null ? '' : 'rollback to replab;'} release replab`);
      if (answer.error === null) return this.#record(answer, outline);
      if (this.isInTransaction && !isGuarded) throw locateError(batch, answer);
      if (!isCleaning && (await this.#createRole(answer.error, outline))) continue;
      const mended = mendPgStatement(next.text, answer.error, isCleaning);
      if (mended === null) throw locateError(batch, answer);
      next = mended;
    }
  }

  *#listChunks({ rows }: PgDumpStatement): Generator<string> {
    for (let at = 0; at < (rows?.text.length ?? 0); at += chunkBytes) {
      this.#target.advance(rows!.at + at);
      yield rows!.text.slice(at, at + chunkBytes);
    }
  }

  #record({ results, notices }: PgAnswer, outline: string): number {
    if (/^(?:begin|start transaction)\b/.test(outline)) this.isInTransaction = true;
    if (/^(?:commit|end|abort|rollback|prepare transaction)\b(?!.* (?:to|and chain)\b)/.test(outline))
      this.isInTransaction = false;
    for (const { severity, message = '' } of notices) {
      const isSettled =
        this.#target.others.length > 0 && message.startsWith('logical replication does not copy');
      if (severity === 'WARNING' && !isSettled) this.#target.warn(message);
    }
    return results.reduce(
      (sum, { tag }) => sum + Number(/^(?:INSERT \d+|UPDATE|DELETE|MERGE|COPY) (\d+)$/.exec(tag)?.[1] ?? 0),
      0,
    );
  }

  /** The databases that replab and its clients are connected to stand in for new ones, as long as they have no tables. */
  async #keepsDatabase({ at, text }: PgDumpStatement, outline: string): Promise<boolean> {
    if (!/^(?:create|drop) database /.test(outline)) return false;
    const [, quoted, plain] =
      /database\s+(?:if\s+exists\s+)?(?:"((?:[^"]|"")+)"|(\S+))/i.exec(decodeDumpText(text)) ?? [];
    const name = quoted?.replaceAll('""', '"') ?? plain?.toLowerCase();
    if (name !== this.home && name !== 'postgres') return false;
    if (outline.startsWith('create')) return true;
    await this.connection!.visit(name, async (database) => {
      const tables = await listPgTables(database);
      if (tables.some((table) => table.name !== pgKeyTableName))
        throw new DumpError(
          at,
          `the database ${name} has tables, and cannot be dropped because the cluster uses it`,
        );
      for (const { path } of tables) await database.query(`delete from ${path}`);
    });
    return true;
  }

  /** pg_dump names owners and grantees, but does not create them. Policies and views need them to behave as at home. */
  async #createRole({ message }: pg.DatabaseError, outline: string): Promise<boolean> {
    const role = /^role "(.*)" does not exist$/s.exec(message)?.[1];
    if (
      role === undefined ||
      this.createdRoles.has(role) ||
      !/^(?:create|alter(?! role| user)|grant|revoke|set)\b/.test(outline)
    )
      return false;
    // The session of the file may act as a role that cannot create others.
    const { error } = await this.connection!.visit(this.home, (other) =>
      other.send(`create role ${quoteName(role)}`),
    );
    if (error === null) this.createdRoles.add(role);
    return error === null;
  }
}

function locateError(batch: readonly PgDumpStatement[], { error, results }: PgAnswer): DumpError {
  const { message, detail, hint, position, where } = error!;
  const more = [detail, hint]
    .filter((part) => part !== undefined)
    .join(' ')
    .replace(/\.$/, '');
  const words = more === '' ? message : `${message} (${more})`;
  const { rows } = batch[0]!;
  const row = /^COPY .*?, line (\d+)/m.exec(where ?? '')?.[1];
  if (rows !== undefined && row !== undefined) return new DumpError(rows.at, words, Number(row) - 1);
  // The server counts characters from the start of the request.
  let left = Number(position ?? 0);
  for (const { at, text } of position === undefined ? [] : batch) {
    let lines = 0;
    for (const character of decodeDumpText(text)) {
      if (--left <= 0) break;
      if (character === '\n') lines += 1;
    }
    left -= separator.length;
    if (left <= 0) return new DumpError(at, words, lines);
  }
  return new DumpError((batch[results.length] ?? batch.at(-1)!).at, words);
}
