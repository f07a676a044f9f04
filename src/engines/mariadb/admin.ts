/**
 * The statements with which the supervisor steers replication on MariaDB. A *channel* is a server's replication from one
 * source. A follower has one, with the name `''`. Under multi-leader, a server has one for each source, such as `'n2'`.
 */
import { pollUntil } from '../../cluster/os/poll.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerView } from '../../cluster/servers/server.ts';
import type { ConfigValues } from '../../cluster/servers/setting-table.ts';
import { FamilyAdmin, type Channel, type ChannelThread } from '../mysql-family/admin.ts';
import { mysqlAdmin } from '../mysql-family/connection.ts';
import { readSilenceSeconds } from '../mysql-family/options.ts';
import { quoteMysqlText } from '../mysql-family/sql-text.ts';

export class MariaAdmin extends FamilyAdmin {
  readonly showChannels = 'SHOW ALL SLAVES STATUS';
  readonly silenceVariable = 'slave_net_timeout';
  /**
   * Whether `setDelay` may apply the relay log, which it does without GTIDs. Not with several sources: a transaction
   * that came from two of them would be applied twice.
   */
  readonly #keepsRelayLog: boolean;

  constructor(node: ServerView, hasOneSource: boolean) {
    super(node);
    this.#keepsRelayLog = hasOneSource;
  }

  formatSwitch(verb: 'START' | 'STOP', channel: string, thread?: ChannelThread): string {
    return `${verb} SLAVE '${channel}' ${thread ?? ''}`;
  }

  /** Sets up a channel that is stopped or new to copy from `source` through the link, and starts it. */
  async startChannel(name: string, source: NodeId): Promise<void> {
    const { peers, options } = this.node.readSetting();
    await this.ask(`CHANGE MASTER '${name}' TO MASTER_HOST = '127.0.0.1', MASTER_PORT = ${peers[source]},
      MASTER_USER = '${mysqlAdmin}', MASTER_PASSWORD = ${quoteMysqlText(this.node.endpoint.password ?? '')},
      MASTER_USE_GTID = slave_pos, MASTER_CONNECT_RETRY = 1, MASTER_HEARTBEAT_PERIOD = ${readSilenceSeconds(options) / 5},
      MASTER_DELAY = ${this.pace.delaySeconds};
      START SLAVE '${name}' ${this.pace.isPaused ? 'IO_THREAD' : ''}`);
  }

  /**
   * Sets `MASTER_DELAY`. `CHANGE MASTER` deletes the relay log, which may have the last copy of a write. So the server
   * first applies that log, unless it is to stay delayed and can fetch the log from its source again.
   */
  async setDelay({ name, isHeard, isReceiving }: Channel, seconds: number): Promise<void> {
    await this.ask(`STOP SLAVE '${name}'`);
    const stopped = (await this.listChannels()).find((channel) => channel.name === name)!;
    const staysDelayed = seconds > 0 && (this.pace.delaySeconds > 0 || this.pace.isPaused);
    if (this.#keepsRelayLog && (!staysDelayed || !isHeard)) {
      // MariaDB keeps the relay log only if the channel is pointed at a position in it, without GTIDs.
      await this.ask(`CHANGE MASTER '${name}' TO MASTER_DELAY = 0, MASTER_USE_GTID = no,
        RELAY_LOG_FILE = ${quoteMysqlText(stopped.read('Relay_Log_File'))}, RELAY_LOG_POS = ${stopped.read('Relay_Log_Pos')};
        START SLAVE '${name}' SQL_THREAD`);
      const isBehind = (channel: Channel): boolean =>
        channel.name === name &&
        channel.isApplying &&
        !channel.read('Replica_SQL_Running_State').includes('has read all relay log');
      await pollUntil(async () => !(await this.listChannels()).some(isBehind), { pauseMs: 10 });
    }
    await this.ask(`STOP SLAVE '${name}'; CHANGE MASTER '${name}' TO MASTER_DELAY = ${seconds}, MASTER_USE_GTID = slave_pos;
      START SLAVE '${name}' ${isReceiving ? '' : 'SQL_THREAD'}`);
  }

  override async readFilters(): Promise<ConfigValues> {
    const rows = await this.acting().readRows("SHOW GLOBAL VARIABLES LIKE 'replicate%'");
    const live = Object.fromEntries(rows.map(([name, value]) => [String(name), String(value)]));
    return { ...live, ...(await super.readFilters()) };
  }

  override async digest(): ReturnType<FamilyAdmin['digest']> {
    // A transaction has its GTID before it is visible. This statement waits for the commit that is being logged.
    await this.summing().ask('SHOW MASTER STATUS');
    return await super.digest();
  }
}
