import { within } from '../../cluster/control/poll.ts';
import { diskOf, nodeOfDisk, type NodeId } from '../../replication/node-id.ts';
import type { ServerStatus } from '../../replication/single-leader/servers/status.ts';
import { readSettings } from '../../replication/single-leader/settings.ts';
import type { ServerNode, ServerRecipe, ServerView } from '../../cluster/servers/server.ts';
import type { FailoverSteps, LeaderControl, TailReader } from '../../cluster/servers/leader-control.ts';
import { describeFilter, readNodeConfig } from '../../cluster/servers/setting-table.ts';
import { createUnknownTail } from '../../model/dropped-rows.ts';
import { mariaFilters } from '../mysql-family/options.ts';
import { MariaAdmin } from './admin.ts';
import { copyMariaData, inspectSourceLog } from '../mysql-family/copy.ts';
import { containsGtid, findLastGtid, formatGtids, parseGtids, type Gtid } from './gtid.ts';
import { explainMariaStart, prepareMariaServer } from './start.ts';
import { mariaLeaderRows } from './setting-table.ts';
import { readBinlogTables } from '../mysql-family/binlog-rows.ts';
import { readBinlogTail } from './binlog-tail.ts';

export const mariaLeaderRecipe: ServerRecipe<LeaderControl> = {
  stopSignal: 'SIGTERM',
  prepare: (node) => prepareMariaServer(node, mariaLeaderRows),
  explainFailedStart: explainMariaStart,
  control: (node) => new MariaLeaderControl(node),
};

/** MariaDB always has a timeout for semi-synchronous replication. This one is 49 days. */
const neverMs = 2 ** 32 - 1;

class MariaLeaderControl implements LeaderControl, FailoverSteps {
  readonly steps = this;
  readonly baseline = { prepareCopy: () => this.#admin.prepareCopy() };
  readonly #node: ServerView;
  readonly #admin: MariaAdmin;
  /** It stays true while writes are held. */
  #leads = false;
  /** A connection keeps the id that the server had when it began. That does no harm until it can write. */
  #hasClientsOfOldId = false;
  #wasDegraded = false;
  #started: ServerNode | null = null;
  /** The last sequence number as a leader. Only `RESET MASTER` takes a leader below it. */
  #highest = 0;
  #hasResetLog = false;

  constructor(node: ServerView) {
    this.#node = node;
    this.#admin = new MariaAdmin(node, true);
  }

  async status(): Promise<ServerStatus> {
    const status = await readMariaStatus(this.#admin, this.#leads);
    if (status.degraded !== this.#wasDegraded && status.leads)
      this.#node.note(status.degraded ? 'sync-degraded' : 'sync-restored', {
        gtid: `0-${status.branch}-${status.received}`,
      });
    this.#wasDegraded = status.degraded;
    this.#hasResetLog ||= status.leads && status.applied < this.#highest;
    this.#highest = status.leads ? status.applied : 0;
    return status;
  }

  async begin(node: ServerNode): Promise<void> {
    [this.#started, this.#highest, this.#hasResetLog] = [node, 0, false];
    this.#leads = false;
    await this.#admin.pace.change(node);
    const [channel] = await this.#admin.listChannels();
    // The first use of a MEMORY table after a start logs that it is empty, which would fork the log of a follower.
    if (node.source !== null || (channel !== undefined && !node.leads)) await this.#openMemoryTables();
    if (node.source !== null) {
      if (node.isFirstStart) await node.awaitNode(node.source);
      else await this.#copyIfNeeded(node, node.source);
      return this.#startFollowing(node.source);
    }
    if (channel === undefined || node.leads) return this.#resumeLeading(node.leads);
    if (channel.source !== null) await this.#startFollowing(channel.source);
  }

  async configure(): Promise<void> {
    await this.#setSemiSync(this.#leads);
    await this.#admin.pace.change(this.#node);
  }

  digest(): ReturnType<LeaderControl['digest']> {
    return this.#admin.digest();
  }

  openTail(last: ServerStatus, fork: number, next: MariaLeaderControl): TailReader {
    // Without an answer, columns have numbers in place of names.
    const tables = within(readBinlogTables(next.#admin), 10_000).catch(() => null);
    const filter = next.#findFilter();
    const hasResetLog = this.#hasResetLog;
    const waitsAlone = readNodeConfig(this.#node)['rpl_semi_sync_master_wait_no_slave'] ?? 'ON';
    return {
      read: async () => {
        if (hasResetLog || this.#hasResetLog)
          return createUnknownTail(`${this.#node.id} has reset its binary log`);
        const tail = await readBinlogTail(this.#started!, last, fork, tables);
        return { ...tail, unknown: tail.unknown ?? (await filter) };
      },
      waitsForFollowers:
        next.#node.readSetting().options['on-sync-lost'] === 'block' && /^(?:on|1|true)$/i.test(waitsAlone),
    };
  }

  close(): void {
    this.#admin.close();
  }

  /** It logs an empty transaction with that GTID. `sql_slave_skip_counter` would leave a gap, which a later follower cannot pass. */
  async skip(): Promise<void> {
    const { server, sequence } = (await this.#readState()).at(-1)!;
    await this.#admin.ask(`STOP SLAVE; SET SESSION server_id = ${server}, gtid_seq_no = ${sequence + 1};
      /* ${this.#node.id} skips this transaction */ CREATE DATABASE IF NOT EXISTS replab;
      SET SESSION server_id = @@global.server_id;
      SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos; START SLAVE`);
  }

  async detach(): Promise<void> {
    await this.#admin.ask('STOP SLAVE IO_THREAD');
  }

  async promote(taken: readonly string[]): Promise<void> {
    await this.detach();
    await this.#applyReceived();
    await this.#admin.ask('STOP SLAVE; RESET SLAVE ALL');
    await this.#takeUnusedId(taken);
    if (this.#hasClientsOfOldId) await this.#admin.closeClients();
    this.#hasClientsOfOldId = false;
    // This statement changes nothing, but with its GTID the log is on the new branch before any client writes.
    await this.#admin.ask(`/* ${this.#node.id} becomes the leader */ CREATE DATABASE IF NOT EXISTS replab`);
    await this.#takeWrites();
  }

  async follow(source: NodeId, isForked: boolean): Promise<'done' | 'restart'> {
    if (isForked) return 'restart';
    const [channel] = await this.#admin.listChannels();
    if (channel?.isRefused === true && channel.source === source) return 'restart';
    if (this.#leads) {
      // Commits that wait for a follower would be acknowledged when semi-synchronous replication ends.
      if (await this.#mayHaveWaitingCommits()) await this.#admin.closeClients();
      await this.#admin.ask('SET GLOBAL read_only = ON');
      this.#leads = false;
      await this.#setSemiSync(false);
    }
    await this.detach();
    await this.#applyReceived();
    await this.#startFollowing(source);
    return 'done';
  }

  async holdWrites(isHeld: boolean): Promise<void> {
    if (this.#leads)
      await this.#admin.ask(
        `SET STATEMENT lock_wait_timeout = 10 FOR SET GLOBAL read_only = ${isHeld ? 'ON' : 'OFF'}`,
      );
  }

  /** An admin can also set a filter while the server runs. */
  async #findFilter(): Promise<string | null> {
    const asked = this.#admin.acting().readRows("SHOW GLOBAL VARIABLES LIKE 'replicate%'");
    const rows = (await within(asked, 10_000).catch(() => null)) ?? [];
    const live = Object.fromEntries(rows.map(([name, value]) => [String(name), String(value)]));
    return (
      describeFilter(mariaFilters, this.#node.readSetting().config) ?? describeFilter(mariaFilters, live)
    );
  }

  /** False after a handover. The clients then keep their connections, as at a demoted server in production. */
  async #mayHaveWaitingCommits(): Promise<boolean> {
    const [row] = await this.#admin.acting()
      .readRows(`SELECT CONCAT(@@global.read_only) IN ('0', 'OFF') OR variable_value > 0
      FROM information_schema.global_status WHERE variable_name = 'RPL_SEMI_SYNC_MASTER_WAIT_SESSIONS'`);
    return Number(row?.[0]) !== 0;
  }

  async #openMemoryTables(): Promise<void> {
    await this.#admin.ask(`SET STATEMENT sql_log_bin = 0 FOR SELECT table_rows FROM information_schema.tables
      WHERE table_schema NOT IN ('information_schema', 'performance_schema', 'mysql', 'sys')`);
  }

  /** A leader that starts again continues its branch. */
  async #resumeLeading(isLeader: boolean): Promise<void> {
    const last = (await this.#readState()).at(-1);
    if (last === undefined) return this.promote([]);
    // A follower that was killed just after its copy has no source yet. It waits for the supervisor.
    if (nodeOfDisk(last.server) !== this.#node.id) return isLeader ? this.promote([]) : undefined;
    await this.#admin.ask(`RESET SLAVE ALL; SET GLOBAL server_id = ${last.server}`);
    await this.#takeWrites();
  }

  async #takeWrites(): Promise<void> {
    await this.#setSemiSync(true);
    await this.#admin.ask('SET GLOBAL read_only = OFF');
    this.#leads = true;
  }

  async #setSemiSync(leads: boolean): Promise<void> {
    const { options } = this.#node.readSetting();
    const timeoutMs = options['on-sync-lost'] === 'block' ? neverMs : readSettings(options).syncTimeoutMs;
    const isOn = leads && options['sync'] === '1';
    await this.#admin.ask(
      `SET GLOBAL rpl_semi_sync_master_timeout = ${timeoutMs}, GLOBAL rpl_semi_sync_master_enabled = ${Number(isOn)}`,
    );
  }

  /** With GTIDs, the server deletes its relay log when both of its threads have stopped. */
  async #applyReceived(): Promise<void> {
    for (;;) {
      const [channel] = await this.#admin.listChannels();
      if (channel === undefined || !channel.isApplying) return;
      const [row] = await this.#admin
        .acting()
        .readRows(`SELECT MASTER_GTID_WAIT('${channel.received}', 0.2)`);
      if (Number(row![0]) === 0) return;
    }
  }

  async #startFollowing(source: NodeId): Promise<void> {
    await this.#admin.ask('STOP SLAVE');
    await this.#takeUnusedId([]);
    // The own writes of an old leader are only in `gtid_binlog_pos`.
    const [row] = await this.#admin.acting().readRows('SELECT @@gtid_binlog_pos, @@gtid_slave_pos');
    const last = findLastGtid(0, ...row!);
    await this.#admin.ask(`SET GLOBAL gtid_slave_pos = '${formatGtids(last === null ? [] : [last])}'`);
    await this.#admin.startChannel('', source);
  }

  /** The server id in a GTID names its branch, so each leadership needs an id of its own: 2, 1026, 2050 for n2. */
  async #takeUnusedId(taken: readonly string[]): Promise<void> {
    const used = new Set([...taken.map(Number), ...(await this.#readState()).map(({ server }) => server)]);
    const [row] = await this.#admin.acting().readRows('SELECT @@global.server_id');
    if (!used.has(Number(row![0]))) return;
    let life = 1;
    while (used.has(diskOf(this.#node.id, life))) life += 1;
    const id = diskOf(this.#node.id, life);
    await this.#admin.ask(`SET GLOBAL server_id = ${id}, SESSION server_id = ${id}`);
    this.#hasClientsOfOldId = true;
  }

  /** A server needs a copy if it is empty, if it has transactions that the source lacks, or if the source's log begins later. */
  async #copyIfNeeded(node: ServerNode, source: NodeId): Promise<void> {
    const last = (await this.#readState()).at(-1);
    if (last === undefined) return copyMariaData(node, source, this.#admin.acting());
    const log = node.reaches(source) ? await inspectSourceLog(node, source).catch(() => null) : null;
    if (log === null) return;
    const isForked = !containsGtid(log.state, last);
    const isTooOld = last.sequence < (log.start.at(-1)?.sequence ?? 0);
    if (isForked ? node.readSetting().options['rejoin'] === 'refuse' : !isTooOld) return;
    const common = (await this.#readState()).flatMap((own) =>
      log.state
        .filter(({ server }) => server === own.server)
        .map(({ sequence }) => Math.min(sequence, own.sequence)),
    );
    await copyMariaData(node, source, this.#admin.acting());
    if (isForked)
      node.note('rewound', { entries: last.sequence - Math.max(0, ...common), by: 'mariadb-dump' });
  }

  async #readState(): Promise<readonly Gtid[]> {
    return parseGtids(await this.#admin.acting().readRows('SELECT @@gtid_binlog_state'));
  }
}

/** `SHOW MASTER STATUS` waits for the commit that has its GTID and is not visible yet. */
const probe = `SELECT @@gtid_binlog_state, @@gtid_current_pos, @@rpl_semi_sync_master_enabled,
    @@innodb_flush_log_at_trx_commit;
  SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_master%'; SHOW ALL SLAVES STATUS; SHOW MASTER STATUS`;

async function readMariaStatus(admin: MariaAdmin, leads: boolean): Promise<ServerStatus> {
  const [variables, counters, channels] = await admin.probing().ask(probe);
  const [stateText, current, isSemiSync, flushLevel] = variables!.rows[0]!;
  const counter = (name: string): unknown =>
    counters!.rows.find(([one]) => one === `Rpl_semi_sync_master_${name}`)?.[1];
  const [channel] = admin.toChannels(channels!);
  const state = parseGtids(stateText);
  const last = findLastGtid(0, current, ...(channel === undefined ? [stateText] : []));
  const applied = last?.sequence ?? 0;
  // Until it has applied the first transaction of a new branch, the server cannot say where the old one ends.
  const fetched = findLastGtid(0, channel?.received);
  const received =
    fetched !== null && fetched.server === last?.server ? Math.max(fetched.sequence, applied) : applied;
  const halt = channel?.halt ?? null;
  // The supervisor tells a server without a source to follow, which leads to the copy that this one needs.
  const source = channel === undefined || channel.isRefused ? null : channel.source;
  const hearsSource = channel?.isHeard ?? false;
  return {
    leads,
    branch: last === null ? null : String(last.server),
    ancestors: state
      .filter(({ server, sequence }) => server !== last?.server && sequence < applied)
      .map(({ server, sequence }) => ({ branch: String(server), offset: sequence })),
    epochNumber: null,
    // A server that has halted cannot use the rest of its relay log, so a failover must not count it.
    received: halt === null ? received : applied,
    applied,
    source,
    hearsSource,
    copy: null,
    degraded: leads && Number(isSemiSync) === 1 && counter('status') === 'OFF',
    // The binary log then has commits that InnoDB has only in its memory.
    losesAtKill: Number(flushLevel) === 0,
    digest: null,
    keys: 0,
    suspects: source === null || hearsSource ? [] : [source],
    stopped:
      halt === null
        ? null
        : `halted at the transaction after ${last === null ? 'none' : formatGtids([last])}: ${halt}`,
    haltReason: halt ?? undefined,
    pending: Number(counter('wait_sessions') ?? 0),
  };
}
