/**
 * The statements with which the supervisor steers replication on MySQL. A *channel* is a server's replication from its
 * source. The relay log stays whenever it can, because it may have the last copy of an acknowledged write.
 */
import { within } from '../../cluster/os/poll.ts';
import { parseGtidSet, subtractGtids, type GtidSet } from '../../replication/log/gtid-set.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { FamilyAdmin, keepAdminConnection, type Channel, type ChannelThread } from '../mysql-family/admin.ts';
import { mysqlAdmin } from '../mysql-family/connection.ts';
import { readSilenceSeconds } from '../mysql-family/options.ts';
import { quoteMysqlText } from '../mysql-family/sql-text.ts';

const workersMs = 1000;

/** A server of replab has only the default channel. */
export class MysqlAdmin extends FamilyAdmin {
  readonly showChannels = 'SHOW REPLICA STATUS';
  readonly silenceVariable = 'replica_net_timeout';

  formatSwitch(verb: 'START' | 'STOP', _channel: string, thread?: ChannelThread): string {
    return `${verb} REPLICA ${thread ?? ''}`;
  }

  /** MySQL deletes the relay log at a change while both threads are stopped, so the IO thread may have to run meanwhile. */
  async setDelay(channel: Channel, seconds: number): Promise<void> {
    const [current] = await this.listChannels();
    if (Number(current!.read('SQL_Delay')) !== seconds) {
      const needsThread = !channel.isReceiving && (await this.readUnapplied(current!)).size > 0;
      const change = `STOP REPLICA SQL_THREAD; CHANGE REPLICATION SOURCE TO SOURCE_DELAY = ${seconds}`;
      await this.ask(needsThread ? `START REPLICA IO_THREAD; ${change}; STOP REPLICA IO_THREAD` : change);
    }
    await this.ask('START REPLICA SQL_THREAD');
  }

  /** Copies from `source` through the link. The relay log stays if the channel had that source before. */
  async startChannel(source: NodeId): Promise<void> {
    const { peers, options } = this.node.readSetting();
    const { delaySeconds, isPaused } = this.pace;
    const [channel] = await this.listChannels();
    if (channel?.read('Source_Port') === String(peers[source])) {
      await this.ask('START REPLICA IO_THREAD');
      if (!isPaused) await this.setDelay({ ...channel, isReceiving: true }, delaySeconds);
      return;
    }
    await this.stopChannel();
    await this.ask(`CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = ${peers[source]},
      SOURCE_USER = '${mysqlAdmin}', SOURCE_PASSWORD = ${quoteMysqlText(this.node.endpoint.password ?? '')},
      SOURCE_AUTO_POSITION = 1, GET_SOURCE_PUBLIC_KEY = 1, SOURCE_SSL = 0, SOURCE_CONNECT_RETRY = 1,
      SOURCE_RETRY_COUNT = 1000000, SOURCE_HEARTBEAT_PERIOD = ${readSilenceSeconds(options) / 5}, SOURCE_DELAY = ${delaySeconds};
      START REPLICA ${isPaused ? 'IO_THREAD' : ''}`);
  }

  /** With half a transaction in the relay log, the workers would wait a minute for its rest. A kill rolls it back. */
  async stopChannel(): Promise<void> {
    const stopping = this.ask('STOP REPLICA').then(() => true);
    if (await within(stopping, workersMs)) return;
    const other = keepAdminConnection(this.node);
    try {
      const threads = await other().readRows(
        "SELECT id FROM information_schema.processlist WHERE user = 'system user'",
      );
      // Each thread may have ended meanwhile.
      await Promise.allSettled(threads.map(([id]) => other().ask(`KILL ${String(id)}`)));
    } finally {
      other.close();
    }
    await stopping;
  }

  async readGtids(): Promise<{ readonly executed: GtidSet; readonly uuid: string }> {
    const [row] = await this.acting().readRows('SELECT @@gtid_executed, @@server_uuid');
    return { executed: parseGtidSet(row![0]), uuid: String(row![1]) };
  }

  async readUnapplied({ received }: Channel): Promise<GtidSet> {
    return subtractGtids(parseGtidSet(received), (await this.readGtids()).executed);
  }

  /** An empty transaction with this GTID goes into the log, and to all followers. */
  async logEmpty(gtid: string): Promise<void> {
    await this.ask(`SET gtid_next = '${gtid}'; BEGIN; COMMIT; SET gtid_next = AUTOMATIC`);
  }

  override async digest(): ReturnType<FamilyAdmin['digest']> {
    const digest = await super.digest();
    // A transaction is visible just before `gtid_executed` has it. The digest would then not fit the position.
    if (String(await this.summing().readRows('SELECT @@global.gtid_owned')) !== '')
      throw new Error('a commit runs');
    return digest;
  }
}
