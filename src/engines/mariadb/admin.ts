import { createHash } from 'node:crypto';
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerView } from '../../cluster/servers/server.ts';
import {
  keepAdminConnection,
  mysqlAdmin,
  nameColumns,
  type MysqlAnswer,
  type MysqlRecord,
} from '../mysql-family/connection.ts';
import { readSilenceSeconds } from '../mysql-family/options.ts';
import { quoteMysqlName, quoteMysqlText } from '../mysql-family/sql-text.ts';
import { sumMysqlTables } from '../mysql-family/tables.ts';
import { MariaPace } from '../mysql-family/pace.ts';

/** One connection of a server to a source, from `SHOW ALL SLAVES STATUS`. */
export interface MariaChannel {
  readonly name: string;
  readonly source: NodeId | null;
  readonly isHeard: boolean;
  /** Its IO thread runs, with or without a connection. */
  readonly isReceiving: boolean;
  /** The handshake with the source is over. */
  readonly isStreaming: boolean;
  readonly isApplying: boolean;
  /** The place of the SQL thread in the relay log. */
  readonly relay: { readonly file: string; readonly position: number; readonly isApplied: boolean };
  /** The GTIDs up to which it has received. */
  readonly received: string;
  /** The source has refused to send from the position of this server. The channel does not try again. */
  readonly isRefused: boolean;
  /** The error at which it has stopped to apply transactions. */
  readonly halt: string | null;
}

const positionRefused = 1236;

/** The connections of the supervisor to a server. Probes have their own, because other statements may wait for long. */
export class MariaAdmin {
  readonly probing;
  readonly acting;
  readonly pace: MariaPace;
  readonly #summing;
  readonly #node: ServerView;

  constructor(node: ServerView, hasOneSource: boolean) {
    this.pace = new MariaPace(this, hasOneSource);
    this.#node = node;
    this.probing = keepAdminConnection(node.endpoint);
    this.acting = keepAdminConnection(node.endpoint);
    this.#summing = keepAdminConnection(node.endpoint);
  }

  toChannels(answer: MysqlAnswer): readonly MariaChannel[] {
    return nameColumns(answer).map((row) => ({
      name: String(row['Connection_name']),
      source: this.#node.findNode(String(row['Master_Host']), Number(row['Master_Port'])),
      isHeard:
        row['Slave_IO_Running'] === 'Yes' || this.pace.restarting.includes(String(row['Connection_name'])),
      isReceiving: row['Slave_IO_Running'] !== 'No',
      isStreaming: row['Slave_IO_State'] === 'Waiting for master to send event',
      relay: {
        file: String(row['Relay_Log_File']),
        position: Number(row['Relay_Log_Pos']),
        isApplied: String(row['Slave_SQL_Running_State']).includes('has read all relay log'),
      },
      isApplying: row['Slave_SQL_Running'] === 'Yes',
      received: String(row['Gtid_IO_Pos']),
      isRefused: row['Slave_IO_Running'] === 'No' && Number(row['Last_IO_Errno']) === positionRefused,
      halt: readHalt(row),
    }));
  }

  async listChannels(): Promise<readonly MariaChannel[]> {
    return this.toChannels((await this.acting().ask('SHOW ALL SLAVES STATUS'))[0]!);
  }

  /** Sets up a channel that is stopped or new to copy from `source` through the link, and starts it. */
  async startChannel(name: string, source: NodeId): Promise<void> {
    const { peers, options } = this.#node.readSetting();
    await this.ask(`CHANGE MASTER '${name}' TO MASTER_HOST = '127.0.0.1', MASTER_PORT = ${peers[source]},
      MASTER_USER = '${mysqlAdmin}', MASTER_PASSWORD = ${quoteMysqlText(this.#node.endpoint.password ?? '')},
      MASTER_USE_GTID = slave_pos, MASTER_CONNECT_RETRY = 1, MASTER_HEARTBEAT_PERIOD = ${readSilenceSeconds(options) / 5},
      MASTER_DELAY = ${this.pace.delaySeconds};
      START SLAVE '${name}' ${this.pace.isPaused ? 'IO_THREAD' : ''}`);
  }

  async ask(sql: string): Promise<void> {
    await this.acting().ask(sql);
  }

  /** In a copy, tables of MyISAM and Aria that are still open would count as crashed. */
  async prepareCopy(): Promise<'freeze'> {
    await this.ask('FLUSH LOCAL TABLES; FLUSH LOCAL ENGINE LOGS');
    return 'freeze';
  }

  async closeClients(): Promise<void> {
    const users = await this.acting().readRows(`SELECT DISTINCT user FROM information_schema.processlist
      WHERE user NOT IN ('${mysqlAdmin}', 'system user', 'event_scheduler', 'unauthenticated user')`);
    for (const [user] of users) await this.ask(`KILL CONNECTION USER ${quoteMysqlName(String(user))}`);
  }

  async digest(): Promise<{ readonly value: string; readonly keys: number }> {
    // A transaction has its GTID before it is visible. This statement waits for the commit that is being logged.
    await this.#summing().ask('SHOW MASTER STATUS');
    const { text, keys } = await sumMysqlTables(this.#summing());
    return { value: createHash('sha256').update(text).digest('hex').slice(0, 12), keys };
  }

  close(): void {
    for (const connection of [this.probing, this.acting, this.#summing]) connection.close();
  }
}

function readHalt(row: MysqlRecord): string | null {
  if (row['Slave_SQL_Running'] !== 'No' || Number(row['Last_SQL_Errno']) === 0) return null;
  return String(row['Last_SQL_Error'])
    .replace(/; (?:Error_code: \d+; )?handler error.*/s, '')
    .replace(/, Error_code: \d+/, '')
    .replaceAll(/\s+/g, ' ')
    .slice(0, 300);
}
