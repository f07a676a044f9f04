/**
 * The parts of controlling a MySQL server that MariaDB does otherwise; `FamilyControl` has the order of the steps.
 * A *branch* is the part of the log that one leadership writes. A new leader begins it with a *mark*, an empty transaction
 * whose GTID names the branch. A *channel* is a server's replication from its source.
 */
import { pollUntil } from '../../cluster/os/poll.ts';
import type { LeaderControl } from '../../cluster/servers/leader-control.ts';
import type { ServerNode, ServerRecipe } from '../../cluster/servers/server.ts';
import { formatGtidSet, parseGtidSet, subtractGtids } from '../../replication/log/gtid-set.ts';
import type { DroppedTail } from '../../model/dropped-rows.ts';
import type { CopyReason } from '../../replication/log/copy-reasons.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { countSyncFollowers } from '../../replication/single-leader/servers/options.ts';
import { FamilyControl, type BinlogFork, type FamilyProbe } from '../mysql-family/control.ts';
import { MysqlAdmin } from './admin.ts';
import { readBinlogTail } from './binlog-tail.ts';
import { copyMysqlData, inspectSourceLog } from './copy.ts';
import { countDiverged, countFollowerWrites, createMark, isBranchOf, listMarks } from './lineage.ts';
import { fillLoginCache } from './logins.ts';
import { probeMysql } from './probe.ts';
import { prepareMysqlServer } from './start.ts';

export const mysqlLeaderRecipe: ServerRecipe<LeaderControl> = {
  stopSignal: 'SIGTERM',
  prepare: prepareMysqlServer,
  control: (node) => new MysqlLeaderControl(node, new MysqlAdmin(node)),
};

class MysqlLeaderControl extends FamilyControl<MysqlAdmin> {
  /** `MysqlProbe.loginState` when the cache of logins was last filled. */
  #loginState: string | null = null;

  override async begin(node: ServerNode): Promise<void> {
    await super.begin(node);
    // Copying the accounts empties MySQL's cache of logins (see `fillLoginCache`). A probe fills it again.
    await this.probe();
  }

  /** In a clean shutdown, MySQL acknowledges the commits that wait for a follower. So their clients are disconnected first. */
  async prepareStop(): Promise<void> {
    const { options, members } = this.node.readSetting();
    if (this.leads && countSyncFollowers(options, members) > 0) await this.#dropWaitingCommits();
  }

  async skip(): Promise<void> {
    const [channel] = await this.admin.listChannels();
    const gtid = /transaction '([^']+)'/.exec(channel!.read('Last_SQL_Error'))?.[1];
    if (gtid === undefined)
      throw new Error('the server does not name the transaction at which it has halted');
    await this.admin.logEmpty(gtid);
    await this.admin.ask('START REPLICA SQL_THREAD');
  }

  async detach(): Promise<void> {
    await this.admin.ask('STOP REPLICA IO_THREAD');
  }

  protected async probe(): Promise<FamilyProbe> {
    const { loginState, ...probe } = await probeMysql(this.admin);
    if (loginState !== this.#loginState && !this.node.isAttached) await fillLoginCache(this.node.endpoint);
    this.#loginState = loginState;
    return probe;
  }

  protected async applyReceived(): Promise<void> {
    const isDone = async (round: number): Promise<boolean> => {
      const [channel] = await this.admin.listChannels();
      if (channel === undefined || channel.halt !== null || this.admin.pace.isPaused) return true;
      if ((await this.admin.readUnapplied(channel)).size === 0) return true;
      // The relay log outlasts a restart, but the thread does not start by itself.
      if (round === 1) await this.admin.ask('START REPLICA SQL_THREAD');
      return round > 1 && !channel.isApplying;
    };
    await pollUntil(isDone, { pauseMs: 10 });
  }

  /** MySQL accepts a follower whose log has forked. So a server compares its GTIDs with those of the source first. */
  protected async join(node: ServerNode, source: NodeId): Promise<void> {
    const [channel] = await this.admin.listChannels();
    const { executed, uuid } = await this.admin.readGtids();
    const received = parseGtidSet(formatGtidSet(executed), channel?.received);
    if (executed.size === 0) return this.#copy(node, source, 'empty');

    const log = node.reaches(source) ? await inspectSourceLog(node, source).catch(() => null) : null;
    // If the source is out of reach, only a server that followed it before goes on. Others wait for the supervisor.
    if (log === null) return channel?.source === source ? this.startFollowing(source) : undefined;

    const entries = countDiverged(received, log.executed);
    const isForked = entries > 0;
    const mayCopy = node.readSetting().options['rejoin'] !== 'refuse';
    if (isForked && !mayCopy) return;
    // If the source has purged transactions that this server lacks, following fails, and the channel shows why.
    const isLogGone = subtractGtids(log.purged, executed).size > 0;
    if (!isForked && !(isLogGone && mayCopy)) return this.startFollowing(source);

    await this.#copy(node, source, isForked ? 'forked' : 'logGone');
    const errant = formatGtidSet(subtractGtids(received, log.executed));
    const asFollower = errant.includes(uuid) && countFollowerWrites(executed, uuid) > 0;
    if (isForked)
      node.note('rewound', {
        entries,
        by: 'mysqldump',
        ...(errant !== '' && { errant }),
        ...(asFollower && { asFollower }),
      });
  }

  protected startFollowing(source: NodeId): Promise<void> {
    return this.admin.startChannel(source);
  }

  protected async beginBranch(): Promise<void> {
    await this.#removeChannel();
    const { executed, uuid } = await this.admin.readGtids();
    await this.admin.logEmpty(createMark(executed, uuid));
  }

  protected async resumeBranch(): Promise<'own' | 'other' | 'none'> {
    const { executed, uuid } = await this.admin.readGtids();
    const last = listMarks(executed).at(-1);
    if (last === undefined) return 'none';
    if (!isBranchOf(last.branch, uuid)) return 'other';
    await this.#removeChannel();
    return 'own';
  }

  /**
   * Makes the leader read-only. A commit that waits for a follower blocks `SET GLOBAL read_only`, so such commits are
   * ended first. One may begin just after the probe, so they are also ended if the first attempt fails.
   */
  async resign(): Promise<'done'> {
    const tryToHoldWrites = (): Promise<boolean> =>
      this.holdWrites(true).then(
        () => true,
        () => false,
      );
    if ((await this.probe()).pending > 0 || !(await tryToHoldWrites()))
      try {
        await this.#dropWaitingCommits();
        await this.holdWrites(true);
      } finally {
        await this.admin.ask('SET GLOBAL offline_mode = OFF');
      }
    this.leads = false;
    await this.setSemiSync(false);
    return 'done';
  }

  /** After any new commit, the log may have forked since the supervisor compared it. A restart compares the logs again. */
  protected override async stepDown(): Promise<'done' | 'restart'> {
    const compared = this.last!.applied;
    await this.resign();
    return (await this.probe()).log.applied === compared ? 'done' : 'restart';
  }

  protected formatSemiSync(followers: number, timeoutMs: number): string {
    return `SET GLOBAL rpl_semi_sync_source_timeout = ${timeoutMs},
      GLOBAL rpl_semi_sync_source_wait_for_replica_count = ${Math.max(1, followers)},
      GLOBAL rpl_semi_sync_source_enabled = ${Math.min(1, followers)}`;
  }

  protected readTail(fork: BinlogFork): Promise<DroppedTail> {
    return readBinlogTail(fork);
  }

  /**
   * Ends the commits that wait for a follower. Their clients are disconnected first, so that none gets an acknowledgement.
   * The server then stays closed to clients.
   */
  async #dropWaitingCommits(): Promise<void> {
    // The usual admin connection may wait for such a commit itself.
    const admin = new MysqlAdmin(this.node);
    try {
      await admin.ask('SET GLOBAL offline_mode = ON');
      await admin.closeClients();
      await admin.ask('SET GLOBAL rpl_semi_sync_source_enabled = OFF');
    } finally {
      admin.close();
    }
  }

  async #copy(node: ServerNode, source: NodeId, reason: CopyReason): Promise<void> {
    await this.#removeChannel();
    await copyMysqlData(node, source, this.admin.acting(), reason);
    await this.startFollowing(source);
  }

  async #removeChannel(): Promise<void> {
    await this.admin.stopChannel();
    await this.admin.ask('RESET REPLICA ALL');
  }
}
