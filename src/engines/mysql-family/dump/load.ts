/**
 * Runs SQL files and dumps on the leader of a MariaDB or MySQL cluster, for `--init` and `sql --file`. Short inserts share a
 * request, and an error names its place in the file.
 * The cluster's default database exists already. So `CREATE DATABASE app CHARSET latin1` runs as ALTER DATABASE while `app`
 * has no tables. Statements that would change the server's own databases, such as `mysql`, are left out with a warning.
 */
import {
  DumpError,
  DumpLimitError,
  type Dump,
  type DumpAdaptation,
  type DumpStatement,
  type DumpTarget,
} from '../../../cluster/init/dumps/contract.ts';
import { mysqlSystemDatabases } from '../../../lib/sql/mysql.ts';
import { batchStatements } from '../../../cluster/init/dumps/batch.ts';
import { describeOtherDatabase, refuseOpenTransaction } from '../../../cluster/init/dumps/sentences.ts';
import { decodeDumpText, findRest, readStatement } from '../../../cluster/init/dumps/text.ts';
import { useAndClose } from '../../../cluster/servers/drivers/closing.ts';
import { formatLimit } from '../../../lib/input-limits.ts';
import { MysqlConnection, MysqlError } from '../connection.ts';
import { quoteMysqlName, quoteMysqlText } from '../sql-text.ts';
import { createKeyTable } from '../tables.ts';
import {
  adaptMysqlStatement,
  alterInsteadOfCreate,
  namesDatabase,
  replaceMysqlCollations,
  setsDatabaseOptions,
} from './adapt.ts';

export interface MysqlDumpStatement extends DumpStatement {
  /** The first words, in lower case and without comments or quotes. For any INSERT, it is only `insert`. */
  readonly outline: string;
}

export interface MysqlDump extends Dump {
  listStatements(): Iterable<MysqlDumpStatement>;
  readonly longest: { readonly at: number; readonly bytes: number };
  readonly resetsSession: boolean;
  /** It has no BEGIN and no COMMIT. A request commits such a file also after `SET autocommit = 0`. */
  readonly commitsAtEnd: boolean;
}

const errors = { syntax: 1064, unknownCollation: 1273, inTransaction: 1568 };
const changesTables = /^(?:insert|replace|truncate|lock|(?:create|alter|drop) (?!user|role|database|schema))/;
/** Longer inserts gain nothing from a shared request. */
const shortBytes = 4096;

export function loadMysqlDumps(dumps: Iterable<MysqlDump>, target: DumpTarget, title: string): Promise<void> {
  const endpoint = target.findEndpoint(target.node);
  return useAndClose(
    new MysqlConnection(endpoint, { sendsBytes: true }),
    target.signal,
    async (connection) => {
      const grants = await connection.readRows('SET NAMES utf8mb4, autocommit = 1; SHOW GRANTS');
      const rights = /^GRANT (.*) ON \*\.\*/m.exec(grants.join('\n'))![1]!;
      const packetBytes = Number(String(await connection.readRows('SELECT @@max_allowed_packet LIMIT 1')));
      const load = new MysqlDumpLoad(connection, target, {
        defaultDatabase: endpoint.database ?? '',
        title,
        rights,
        packetBytes,
      });
      for (const dump of dumps) await load.run(dump);
    },
  );
}

interface ServerFacts {
  readonly title: string;
  /** The database of the cluster. */
  readonly defaultDatabase: string;
  /** The global rights of the user who loads. */
  readonly rights: string;
  readonly packetBytes: number;
}

class MysqlDumpLoad {
  readonly #connection: MysqlConnection;
  readonly #target: DumpTarget;
  readonly #facts: ServerFacts;
  #isInSystemDatabase = false;
  /** A file has dropped the database `replab`, and with it the table of keys, which must then be created again. */
  #hasDroppedKeys = false;

  constructor(connection: MysqlConnection, target: DumpTarget, facts: ServerFacts) {
    this.#connection = connection;
    this.#target = target;
    this.#facts = facts;
  }

  async run(dump: MysqlDump): Promise<void> {
    const { title, defaultDatabase, packetBytes } = this.#facts;
    if (dump.longest.bytes + 1 >= packetBytes)
      throw new DumpLimitError(
        dump.longest.at,
        `A statement for ${title} has at most ${formatLimit(packetBytes)} (--config max_allowed_packet)`,
      );
    if (dump.resetsSession)
      await this.#connection.ask(
        `SET foreign_key_checks = DEFAULT, sql_safe_updates = DEFAULT; USE ${quoteMysqlName(defaultDatabase)}`,
      );

    // The server commits each statement of a request by itself, and stops at the first error.
    const mayShare = ({ text, outline }: MysqlDumpStatement): boolean =>
      outline === 'insert' && text.length < shortBytes && !/returning/i.test(text);
    const maxBatchBytes = Math.min(2 ** 16, packetBytes / 2);
    let at = 0;
    for (const batch of batchStatements(dump.listStatements(), mayShare, maxBatchBytes)) {
      at = batch[0]!.at;
      this.#target.advance(at);
      await this.#runBatch(batch).catch((error: unknown) => Promise.reject(locateError(batch, error)));
    }

    if (await this.#isInTransaction()) {
      if (!dump.commitsAtEnd) throw refuseOpenTransaction(at);
      await this.#connection.ask('COMMIT');
      this.#target.warn(
        'The file turns autocommit off and has no COMMIT, so replab has committed at its end.',
      );
    }
    if (this.#hasDroppedKeys)
      await this.#connection.ask(`UNLOCK TABLES; CREATE DATABASE IF NOT EXISTS replab; ${createKeyTable}`);
  }

  /** MySQL has no variable for this, but both servers refuse this statement in a transaction. It changes nothing. */
  async #isInTransaction(): Promise<boolean> {
    try {
      await this.#connection.ask('SET TRANSACTION READ WRITE');
      return false;
    } catch (error) {
      if (error instanceof MysqlError && error.errno === errors.inTransaction) return true;
      throw error;
    }
  }

  async #runBatch(batch: readonly MysqlDumpStatement[]): Promise<void> {
    const { defaultDatabase, rights } = this.#facts;
    const { outline } = batch[0]!;
    const text = batch.map((statement) => statement.text).join('\n;');
    const [, verb, named = ''] = namesDatabase.exec(outline) ?? [];
    if (mysqlSystemDatabases.includes(named) || (this.#isInSystemDatabase && changesTables.test(outline)))
      return this.#target.warn(
        'The databases of the server itself, such as mysql with its users, are left out.',
      );
    this.#hasDroppedKeys ||= verb === 'drop' && named === 'replab';
    const createsDefaultDatabase =
      verb === 'create' && named === defaultDatabase.toLowerCase() && text.includes(defaultDatabase);
    if (createsDefaultDatabase && (await this.#reusesDefaultDatabase(batch[0]!))) return;

    const changed = await this.#send(adaptMysqlStatement(text, outline, rights), batch[0]!);
    if (/^(?:insert|replace|update|delete)\b/.test(outline)) this.#target.countRows(changed);

    if (!/^use\b/.test(outline)) return;
    const database = String(await this.#connection.readRows('SELECT DATABASE()'));
    this.#isInSystemDatabase = mysqlSystemDatabases.includes(database);
    if (!this.#isInSystemDatabase && database !== defaultDatabase && database !== 'replab')
      this.#target.warn(describeOtherDatabase(database, defaultDatabase));
  }

  /** False if the default database is missing, so that the CREATE must run. Without tables, it takes the CREATE's options. */
  async #reusesDefaultDatabase(create: MysqlDumpStatement): Promise<boolean> {
    const { text, outline } = create;
    const { defaultDatabase } = this.#facts;
    const name = quoteMysqlText(defaultDatabase);
    const [[databases, tables] = []] = await this.#connection.readRows(`SELECT
      (SELECT COUNT(*) FROM information_schema.schemata WHERE schema_name = ${name}),
      (SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = ${name} AND table_name <> 'replab_kv') LIMIT 1`);
    if (String(databases) === '0') return false;
    if (!setsDatabaseOptions(outline)) return true;
    if (String(tables) === '0') await this.#send({ text: alterInsteadOfCreate(text) }, create);
    else if (!outline.includes(' if not exists '))
      this.#target.warn(
        `The database ${defaultDatabase} has tables, so it keeps its character set and its collation.`,
      );
    return true;
  }

  /** Returns the number of changed rows. It keeps no row of a query. */
  async #send({ text, warning }: DumpAdaptation, original: DumpStatement): Promise<number> {
    if (warning !== undefined) this.#target.warn(warning);
    try {
      return text === '' ? 0 : await this.#connection.execute(text, findRest(original, this.#target));
    } catch (error) {
      // An older MariaDB refuses the collations of MySQL 8, so the statement runs again with others.
      const isCollation = error instanceof MysqlError && error.errno === errors.unknownCollation;
      if (!isCollation || error.answered > 0) throw error;
      const replaced = replaceMysqlCollations(text);
      if (replaced.text !== text) return await this.#send(replaced, original);
      if (original.whole === undefined) throw error;
      // `text` is only the start of a long statement, and the collation comes later. So read all of it into memory.
      const whole = replaceMysqlCollations(text + readStatement(original).slice(original.text.length));
      return await this.#send(whole, { at: original.at, text: whole.text });
    }
  }
}

function locateError(batch: readonly DumpStatement[], error: unknown): unknown {
  if (!(error instanceof MysqlError)) return error;
  // The server counts lines from the start of the statement.
  const atLine = error.errno === errors.syntax ? / at line (\d+)$/.exec(error.message) : null;
  const [location = '', line = 1] = atLine ?? [];
  const words = decodeDumpText(error.message.slice(0, error.message.length - location.length));
  const { at } = batch[error.answered] ?? batch.at(-1)!;
  return new DumpError(at, `${words} (error ${error.errno})`, Number(line) - 1);
}
