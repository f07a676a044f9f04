/**
 * The parts of controlling a MariaDB server that MySQL does otherwise; `FamilyControl` has the order of the steps.
 * A *branch* is the part of the log that one leadership writes. Here it is the server id in a GTID, and the *offset* is the
 * sequence number. So `gtid_binlog_state = '0-1-16,0-2-17'` says: branch 2 is at offset 17, and its ancestor 1 ended at 16.
 * A write on a follower also has that server's id, but begins no branch. The probe reports it as `errant`, and gives the
 * last replicated transaction as the end of the log. A *channel* is a server's replication from its source.
 */
import { diskOf, nodeOfDisk, type NodeId } from '../../replication/node-id.ts';
import type { ServerNode, ServerRecipe } from '../../cluster/servers/server.ts';
import type { LeaderControl } from '../../cluster/servers/leader-control.ts';
import type { DroppedTail } from '../../model/dropped-rows.ts';
import { FamilyControl, type BinlogFork, type FamilyProbe } from '../mysql-family/control.ts';
import { isOff } from '../mysql-family/sql-text.ts';
import { MariaAdmin } from './admin.ts';
import { readBinlogTail } from './binlog-tail.ts';
import { copyMariaData, inspectSourceLog } from './copy.ts';
import { containsGtid, findLastGtid, formatGtids, parseGtids, type Gtid } from './gtid.ts';
import { explainMariaStart, prepareMariaServer } from './start.ts';
import { mariaLeaderSettings } from './setting-table.ts';

export const mariaLeaderRecipe: ServerRecipe<LeaderControl> = {
  stopSignal: 'SIGTERM',
  prepare: (node) => prepareMariaServer(node, mariaLeaderSettings),
  explainFailedStart: explainMariaStart,
  control: (node) => new MariaLeaderControl(node, new MariaAdmin(node, true)),
};

/** `SHOW MASTER STATUS` waits for the commit that has its GTID and is not visible yet. */
const probe = `SELECT @@gtid_binlog_state, @@gtid_current_pos, @@rpl_semi_sync_master_enabled,
    @@innodb_flush_log_at_trx_commit, @@read_only, @@global.server_id, @@rpl_semi_sync_master_timeout;
  SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_master%'; SHOW ALL SLAVES STATUS; SHOW PROCESSLIST; SHOW MASTER STATUS`;

class MariaLeaderControl extends FamilyControl<MariaAdmin> {
  /** Sessions keep the server id that they began with. They would write on the old branch, so a promotion ends them. */
  #hasClientsOfOldId = false;

  /**
   * Skips the transaction at which the server has halted, by logging one without effect under its GTID.
   * `sql_slave_skip_counter` would leave a gap, which a later follower cannot pass.
   */
  async skip(): Promise<void> {
    const { server, sequence } = (await this.#readState()).at(-1)!;
    await this.admin.ask(`STOP SLAVE; SET SESSION server_id = ${server}, gtid_seq_no = ${sequence + 1};
      /* ${this.node.id} skips this transaction */ CREATE DATABASE IF NOT EXISTS replab;
      SET SESSION server_id = @@global.server_id;
      SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos; START SLAVE`);
  }

  async detach(): Promise<void> {
    await this.admin.ask('STOP SLAVE IO_THREAD');
  }

  protected async probe(): Promise<FamilyProbe> {
    const [variables, counters, channels, sessions] = await this.admin.probing().ask(probe);
    const [stateText, current, isSemiSync, flushLevel, readOnly, serverId, timeoutMs] = variables!.rows[0]!;
    const counter = (name: string): unknown =>
      counters!.rows.find(([counterName]) => counterName === `Rpl_semi_sync_master_${name}`)?.[1];
    const [channel] = this.admin.toChannels(channels!);

    const newest = findLastGtid(0, current, ...(channel === undefined ? [stateText] : []));
    // replab gives each follower a server id that no leader has used. So a transaction with that id was written on it.
    // That does not hold for an attached server (the user's own), which may have led with its id.
    const isErrant = channel !== undefined && !this.node.isAttached && newest?.server === Number(serverId);
    const replicated = parseGtids(stateText).filter(({ server }) => server !== Number(serverId));
    const last = isErrant ? findLastGtid(0, formatGtids(replicated)) : newest;
    const applied = last?.sequence ?? 0;

    // Until it has applied the first transaction of a new branch, the server cannot say where the old one ends.
    const fetched = findLastGtid(0, channel?.received);
    const isSameBranch = fetched !== null && fetched.server === last?.server;
    const log = {
      branch: last === null ? null : String(last.server),
      ancestors: parseGtids(stateText)
        .filter(({ server, sequence }) => server !== last?.server && sequence < applied)
        .map(({ server, sequence }) => ({ branch: String(server), offset: sequence })),
      received: isSameBranch ? Math.max(fetched.sequence, applied) : applied,
      applied,
      doubt: this.admin.explainFilter(),
      ...(isErrant && { errant: formatGtids([newest]) }),
    };
    return {
      log,
      gtid: newest === null ? 'none' : formatGtids([newest]),
      channel,
      isReadOnly: !isOff(readOnly),
      sessions: sessions!.rows,
      hasFallenBack: Number(isSemiSync) === 1 && counter('status') === 'OFF',
      semiSync: {
        followers: Number(isSemiSync),
        timeoutMs: Number(timeoutMs),
        clients: Number(counter('clients') ?? 0),
      },
      pending: Number(counter('wait_sessions') ?? 0),
      flushLevel,
    };
  }

  protected async join(node: ServerNode, source: NodeId): Promise<void> {
    await this.#copyIfNeeded(node, source);
    await this.startFollowing(source);
  }

  protected async beginBranch(taken: readonly string[]): Promise<void> {
    await this.admin.ask('STOP SLAVE; RESET SLAVE ALL');
    await this.#takeUnusedId(taken);
    if (this.#hasClientsOfOldId) await this.admin.closeClients();
    this.#hasClientsOfOldId = false;
    // This statement changes nothing, but with its GTID the log is on the new branch before any client writes.
    await this.admin.ask(`/* ${this.node.id} becomes the leader */ CREATE DATABASE IF NOT EXISTS replab`);
  }

  protected async resumeBranch(): Promise<'own' | 'other' | 'none'> {
    const last = (await this.#readState()).at(-1);
    if (last === undefined) return 'none';
    if (nodeOfDisk(last.server) !== this.node.id) return 'other';
    await this.admin.ask(`RESET SLAVE ALL; SET GLOBAL server_id = ${last.server}`);
    return 'own';
  }

  async resign(): Promise<'done'> {
    // Commits that wait for a follower would be acknowledged when semi-synchronous replication ends.
    if (await this.#mayHaveWaitingCommits()) await this.admin.closeClients();
    await this.admin.ask('SET GLOBAL read_only = ON');
    this.leads = false;
    await this.setSemiSync(false);
    return 'done';
  }

  protected formatSemiSync(followers: number, timeoutMs: number): string {
    return `SET GLOBAL rpl_semi_sync_master_timeout = ${timeoutMs}, GLOBAL rpl_semi_sync_master_enabled = ${followers}`;
  }

  protected readTail({ node, last, offset, tables }: BinlogFork): Promise<DroppedTail> {
    return readBinlogTail(node, last, offset, tables);
  }

  /** With GTIDs, the server deletes its relay log when both of its threads have stopped. */
  protected async applyReceived(): Promise<void> {
    for (;;) {
      const [channel] = await this.admin.listChannels();
      if (channel === undefined || !channel.isApplying) return;
      const [row] = await this.admin.acting().readRows(`SELECT MASTER_GTID_WAIT('${channel.received}', 0.2)`);
      if (Number(row![0]) === 0) return;
    }
  }

  protected async startFollowing(source: NodeId): Promise<void> {
    await this.admin.ask('STOP SLAVE');
    await this.#takeUnusedId([]);
    // The own writes of an old leader are only in `gtid_binlog_pos`.
    const [row] = await this.admin.acting().readRows('SELECT @@gtid_binlog_pos, @@gtid_slave_pos');
    const last = findLastGtid(0, ...row!);
    await this.admin.ask(`SET GLOBAL gtid_slave_pos = '${formatGtids(last === null ? [] : [last])}'`);
    await this.admin.startChannel('', source);
  }

  /**
   * True if the server is still writable, or a commit waits for a follower. Neither holds after a planned handover, so
   * clients then keep their connections, as at a demoted server in production.
   */
  async #mayHaveWaitingCommits(): Promise<boolean> {
    const [row] = await this.admin.acting()
      .readRows(`SELECT CONCAT(@@global.read_only) IN ('0', 'OFF') OR variable_value > 0
      FROM information_schema.global_status WHERE variable_name = 'RPL_SEMI_SYNC_MASTER_WAIT_SESSIONS'`);
    return Number(row?.[0]) !== 0;
  }

  /** The server id in a GTID names its branch, so each leadership needs an id of its own: 2, 1026, 2050 for n2. */
  async #takeUnusedId(taken: readonly string[]): Promise<void> {
    const used = new Set([...taken.map(Number), ...(await this.#readState()).map(({ server }) => server)]);
    const [row] = await this.admin.acting().readRows('SELECT @@global.server_id');
    if (!used.has(Number(row![0]))) return;
    let incarnation = 1;
    while (used.has(diskOf(this.node.id, incarnation))) incarnation += 1;
    const id = diskOf(this.node.id, incarnation);
    await this.admin.ask(`SET GLOBAL server_id = ${id}, SESSION server_id = ${id}`);
    this.#hasClientsOfOldId = true;
  }

  /** A server needs a copy if it is empty, if it has transactions that the source lacks, or if the source's log begins later. */
  async #copyIfNeeded(node: ServerNode, source: NodeId): Promise<void> {
    const last = (await this.#readState()).at(-1);
    if (last === undefined) return copyMariaData(node, source, this.admin.acting(), 'empty');
    const log = node.reaches(source) ? await inspectSourceLog(node, source).catch(() => null) : null;
    if (log === null) return;
    const isForked = !containsGtid(log.state, last);
    const isTooOld = last.sequence < (log.start.at(-1)?.sequence ?? 0);
    if (!(isForked || isTooOld) || node.readSetting().options['rejoin'] === 'refuse') return;

    // For the event `rewound`: the last sequence number that both logs have, and whether a follower wrote the rest.
    let lastCommon = 0;
    for (const local of await this.#readState())
      for (const remote of log.state)
        if (remote.server === local.server)
          lastCommon = Math.max(lastCommon, Math.min(remote.sequence, local.sequence));
    // Had this node written them as a leader, the source would know its server id, or it would have no channel.
    const isOwnId =
      nodeOfDisk(last.server) === node.id && log.state.every(({ server }) => server !== last.server);
    const asFollower = isOwnId && (await this.admin.listChannels()).length > 0;

    await copyMariaData(node, source, this.admin.acting(), isForked ? 'forked' : 'logGone');
    const entries = last.sequence - lastCommon;
    if (isForked) node.note('rewound', { entries, by: 'mariadb-dump', ...(asFollower && { asFollower }) });
  }

  /** The last GTID of each server id in the binary log, the oldest first. */
  async #readState(): Promise<readonly Gtid[]> {
    return parseGtids(await this.admin.acting().readRows('SELECT @@gtid_binlog_state'));
  }
}
