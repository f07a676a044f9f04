/**
 * The supervisor's admin connections to one MySQL or MariaDB server, and the statements that are the same for both.
 * A *channel* is one row of SHOW REPLICA STATUS: the server's replication from one source. Its IO thread receives
 * transactions into the relay log, and its SQL thread applies them. A *filter* is a setting such as `replicate_do_db`, with
 * which a server leaves out some writes.
 */
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tryOr } from '../../lib/try-or.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerView } from '../../cluster/servers/server.ts';
import { describeFilter, type ConfigValues } from '../../cluster/servers/setting-table.ts';
import {
  MysqlConnection,
  MysqlError,
  mysqlAdmin,
  nameColumns,
  type MysqlAnswer,
  type MysqlRecord,
} from './connection.ts';
import { persistCounters } from './counters.ts';
import { binlogFilters } from './options.ts';
import { ChannelPace } from './pace.ts';
import { setAdminSession } from './sql-text.ts';
import { sumMysqlTables } from './contents.ts';

export interface Channel {
  readonly name: string;
  readonly source: NodeId | null;
  /** Its IO thread is connected to the source. */
  readonly isHeard: boolean;
  /** Its IO thread runs, with or without a connection. */
  readonly isReceiving: boolean;
  /** The handshake with the source is over. */
  readonly isStreaming: boolean;
  readonly isApplying: boolean;
  /** The GTIDs that it has received, as the server writes them. */
  readonly received: string;
  /** The source has refused to send from the position of this server. The channel does not try again. */
  readonly isRefused: boolean;
  /** The error at which it has stopped to apply transactions. */
  readonly halt: string | null;
  /** A column of the server's report, by its name in MySQL. */
  read(column: string): string;
}

export type ChannelThread = 'IO_THREAD' | 'SQL_THREAD';

/** Gives an open connection, and connects again when the last one has ended. */
export interface ReopeningConnection {
  (): MysqlConnection;
  close(): void;
}

/** MySQL reports the error 1236 of a source as 13114. */
const positionRefused = new Set(['1236', '13114']);
const noSuchThread = 1094;

export abstract class FamilyAdmin {
  /** For the status. It is a connection of its own, because the statements on `acting` may wait for long. */
  readonly probing: ReopeningConnection;
  /** For the statements that change the server. */
  readonly acting: ReopeningConnection;
  readonly pace: ChannelPace = new ChannelPace(this);
  /** The statement that lists the channels. */
  abstract readonly showChannels: string;
  /** The variable that says after how many silent seconds a channel connects again. */
  abstract readonly silenceVariable: string;
  /** For the checksums of the data. */
  protected readonly summing: ReopeningConnection;
  protected readonly node: ServerView;
  /** All filters seen so far. The skipped writes stay missing after a filter is gone, as after a promotion. */
  #seenFilters: ConfigValues = {};
  #filterFile: string | null = null;

  constructor(node: ServerView) {
    this.node = node;
    this.probing = keepAdminConnection(node);
    this.acting = keepAdminConnection(node);
    this.summing = keepAdminConnection(node);
  }

  /** The statement that starts or stops a channel, or one thread of it. */
  abstract formatSwitch(verb: 'START' | 'STOP', channel: string, thread?: ChannelThread): string;

  /** Afterwards the channel applies transactions, and it receives them if it did before. */
  abstract setDelay(channel: Channel, seconds: number): Promise<void>;

  /** The filters of replication that the server has had, by the names of their settings. */
  readFilters(): Promise<ConfigValues> {
    return Promise.resolve(this.#seenFilters);
  }

  /** Describes a filter that an admin has set at run time. Null if `--config` sets one, which commands check anyway. */
  explainFilter(): string | null {
    const isKnown = describeFilter(binlogFilters, this.node.readSetting().config) !== null;
    return isKnown ? null : describeFilter(binlogFilters, this.#seenFilters);
  }

  /** Stores the seen filters in the node's directory, so that they last as long as the data that they have affected. */
  keepFiltersIn(dir: string): void {
    const file = join(dir, 'filters.json');
    this.#filterFile = file;
    this.#noteFilters(tryOr(() => JSON.parse(readFileSync(file, 'utf8')) as ConfigValues, {}));
  }

  #noteFilters(filters: ConfigValues): void {
    if (Object.entries(filters).every(([name, value]) => this.#seenFilters[name] === value)) return;
    this.#seenFilters = { ...this.#seenFilters, ...filters };
    if (this.#filterFile !== null) writeFileSync(this.#filterFile, JSON.stringify(this.#seenFilters));
  }

  toChannels(answer: MysqlAnswer): readonly Channel[] {
    return nameColumns(answer).map((row) => {
      this.#noteFilters(pickFilters(row));
      const read = (column: string): string => {
        const inMaria = column.replace('Source', 'Master').replace('Replica', 'Slave');
        const value = (row[column] ?? row[inMaria] ?? '') as string | number;
        return String(value);
      };
      const name = read('Connection_name') || read('Channel_Name');
      const receiving = read('Replica_IO_Running');
      const isApplying = read('Replica_SQL_Running') === 'Yes';
      return {
        name,
        source: this.node.findNode(read('Source_Host'), Number(read('Source_Port'))),
        isHeard: receiving === 'Yes' || this.pace.restarting.includes(name),
        isReceiving: receiving !== 'No',
        isStreaming: /^Waiting for \w+ to send event$/.test(read('Replica_IO_State')),
        isApplying,
        received: read('Gtid_IO_Pos') || read('Retrieved_Gtid_Set'),
        isRefused: receiving === 'No' && positionRefused.has(read('Last_IO_Errno')),
        halt: isApplying || read('Last_SQL_Errno') === '0' ? null : shortenHalt(read('Last_SQL_Error')),
        read,
      };
    });
  }

  async listChannels(): Promise<readonly Channel[]> {
    return this.toChannels((await this.acting().ask(this.showChannels))[0]!);
  }

  async ask(sql: string): Promise<void> {
    await this.acting().ask(sql);
  }

  /** Prepares a copy of the disk while the server is frozen. Open tables of MyISAM and Aria would count as crashed there. */
  async prepareCopy(): Promise<'freeze'> {
    const session = keepAdminConnection(this.node);
    await persistCounters(session()).finally(() => session.close());
    await this.ask('FLUSH LOCAL TABLES; FLUSH LOCAL ENGINE LOGS');
    return 'freeze';
  }

  async closeClients(): Promise<void> {
    const ids = await this.acting().readRows(`SELECT id FROM information_schema.processlist
      WHERE user NOT IN ('${mysqlAdmin}', 'system user', 'event_scheduler', 'unauthenticated user')`);
    for (const [id] of ids)
      await this.ask(`KILL CONNECTION ${String(id)}`).catch((error: unknown) => {
        if (!(error instanceof MysqlError) || error.errno !== noSuchThread) throw error;
      });
  }

  async digest(): Promise<{ readonly value: string; readonly keys: number }> {
    const { text, keys } = await sumMysqlTables(this.summing());
    return { value: createHash('sha256').update(text).digest('hex').slice(0, 12), keys };
  }

  close(): void {
    for (const connection of [this.probing, this.acting, this.summing]) connection.close();
  }
}

function pickFilters(channel: MysqlRecord): ConfigValues {
  const columns = Object.entries(channel).map(
    ([name, value]) => [name.toLowerCase(), String(value)] as const,
  );
  const isFilter = ([name, value]: readonly [string, string]): boolean =>
    /_(?:db|table)$/.test(name) && binlogFilters.test(`${name}=${value}`);
  return Object.fromEntries(columns.filter(isFilter));
}

/** Cuts the error of a stopped SQL thread to one short line, without error codes and log positions. */
export function shortenHalt(error: string): string {
  return error
    .replace(/; (?:Error_code: \d+; )?handler error.*/s, '')
    .replace(/, Error_code: \d+/, '')
    .replaceAll(/\s+/g, ' ')
    .slice(0, 300);
}

/** Logs in as replab's admin. An attached server (the user's own) lacks that account, so its URL's login is used. */
export function keepAdminConnection({
  endpoint,
  isAttached,
}: Pick<ServerView, 'endpoint' | 'isAttached'>): ReopeningConnection {
  let connection: MysqlConnection | null = null;
  const get = (): MysqlConnection => {
    if (connection?.isOpen !== true) {
      connection = new MysqlConnection({
        ...endpoint,
        database: null,
        ...(!isAttached && { user: mysqlAdmin }),
      });
      // If the connection fails, the request of the caller says so.
      connection.ask(isAttached ? 'SET autocommit = 1' : setAdminSession).catch(() => {});
    }
    return connection;
  };
  return Object.assign(get, { close: () => connection?.close() });
}
