/**
 * Controls one MariaDB or MySQL server for the supervisor: the order of the steps in a start, a promotion and a rejoin. The
 * two engines differ mostly in their GTIDs, so a subclass supplies all that reads or writes those.
 * A promotion of n2 stops its IO thread, applies its relay log, logs a first transaction, and turns `read_only` off. That
 * transaction begins a *branch*: the part of the log that one leadership writes. A *channel* is a server's replication from
 * its source. Neither engine can rewind, so a server whose log has forked answers `restart`, and then takes a dump.
 */
import { within } from '../../cluster/os/poll.ts';
import type { BaselineControl } from '../../cluster/servers/baseline-control.ts';
import type { FailoverSteps, LeaderControl, TailReader } from '../../cluster/servers/leader-control.ts';
import type { ServerDigest, ServerNode, ServerView } from '../../cluster/servers/server.ts';
import { describeFilter, readNodeConfig } from '../../cluster/servers/setting-table.ts';
import { notOfMysqlSystem } from '../../lib/sql/mysql.ts';
import { createUnknownTail, type DroppedTail } from '../../model/dropped-rows.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { countSyncFollowers } from '../../replication/single-leader/servers/options.ts';
import type { ServerStatus, SyncRuleView } from '../../replication/single-leader/servers/status.ts';
import { readSettings } from '../../replication/single-leader/settings.ts';
import { findRefusal } from './write-refusal.ts';
import type { MysqlSuspectRead } from '../../wire/mysql/reads/repeatable.ts';
import type { Repeated } from '../../wire/reads/read.ts';
import type { Channel, FamilyAdmin } from './admin.ts';
import { readBinlogTables, type BinlogTables } from './binlog-rows.ts';
import { binlogFilters } from './options.ts';
import { MysqlReadRepeater } from './read-repeater.ts';
import { MysqlRowReset } from './reset/row-reset.ts';
import { pickSql } from './sql-text.ts';

/** The fields of a status that follow from the GTIDs of a server. */
export type LogStatus = Pick<
  ServerStatus,
  'branch' | 'ancestors' | 'received' | 'applied' | 'gtids' | 'errant' | 'doubt'
>;

/** What one status query has found on a server. */
export interface FamilyProbe {
  readonly log: LogStatus;
  /** The end of the log, as the server writes it. */
  readonly gtid: string;
  readonly channel: Channel | undefined;
  readonly isReadOnly: boolean;
  /** The rows of SHOW PROCESSLIST. */
  readonly sessions: readonly (readonly unknown[])[];
  /** Semi-synchronous replication is on, and has fallen back. */
  readonly hasFallenBack: boolean;
  /** `followers` is 0 if semi-synchronous replication is off. `clients`: the followers that are connected for it. */
  readonly semiSync: { readonly followers: number; readonly timeoutMs: number; readonly clients: number };
  /** The commits that wait for a follower. */
  readonly pending: number;
  /** The value of `innodb_flush_log_at_trx_commit`. */
  readonly flushLevel: unknown;
}

/** All that the reader of an old leader's log needs. */
export interface BinlogFork {
  readonly node: ServerNode;
  readonly last: ServerStatus;
  /** The last offset that both leaders have. */
  readonly offset: number;
  /** The last status of the new leader when it took over. */
  readonly next: ServerStatus;
  readonly tables: Promise<BinlogTables | null>;
}

/** Both servers always have a timeout for semi-synchronous replication. This one is 49 days. */
const neverMs = 2 ** 32 - 1;

export abstract class FamilyControl<A extends FamilyAdmin> implements LeaderControl, FailoverSteps {
  readonly steps = this;
  protected readonly node: ServerView;
  protected readonly admin: A;
  /** It stays true while writes are held. */
  protected leads = false;
  protected last: ServerStatus | null = null;
  readonly #repeater = new MysqlReadRepeater();
  #started: ServerNode | null = null;
  #rowReset: MysqlRowReset | undefined;
  /** The last offset as a leader. Only a reset of the binary log takes a leader below it. */
  #highestOffset = 0;
  #hasResetLog = false;

  constructor(node: ServerView, admin: A) {
    this.node = node;
    this.admin = admin;
  }

  abstract skip(): Promise<void>;
  abstract detach(): Promise<void>;
  /** No commit that still waits for a follower may be acknowledged. */
  abstract resign(): Promise<'done' | 'restart'>;
  protected abstract probe(): Promise<FamilyProbe>;
  /** Waits until the server has applied its relay log, unless it has halted or a fault has paused it. */
  protected abstract applyReceived(): Promise<void>;
  /** After a start: takes a copy of the data if the server needs one, and begins to follow. */
  protected abstract join(node: ServerNode, source: NodeId): Promise<void>;
  protected abstract startFollowing(source: NodeId): Promise<void>;
  /** Removes the channel, and logs the first transaction of a branch that is not among `taken`. */
  protected abstract beginBranch(taken: readonly string[]): Promise<void>;
  /** After a start: says whose branch the log ends on, and gets ready to continue the server's own. */
  protected abstract resumeBranch(): Promise<'own' | 'other' | 'none'>;
  /** With 0 followers, semi-synchronous replication is off. */
  protected abstract formatSemiSync(followers: number, timeoutMs: number): string;
  protected abstract readTail(fork: BinlogFork): Promise<DroppedTail>;

  get baseline(): BaselineControl {
    return { prepareCopy: () => this.admin.prepareCopy(), rows: this.#rowReset };
  }

  async status(): Promise<ServerStatus> {
    const probe = await this.probe();
    // The role of an attached server (the user's own) must be inferred. Many replicas run without `read_only`.
    const leads = this.node.isAttached ? !probe.isReadOnly && !isCopying(probe.channel) : this.leads;
    const status = {
      ...buildStatus(probe, leads),
      syncRule: readSyncRule(probe, this.node.isAttached),
      ...(this.node.isAttached && { reusesBranches: true as const }),
    };

    if (leads && status.degraded !== (this.last?.degraded ?? false))
      this.node.note(status.degraded ? 'sync-degraded' : 'sync-restored', { gtid: probe.gtid });
    this.#hasResetLog ||= leads && status.applied < this.#highestOffset;
    this.#highestOffset = leads ? status.applied : 0;
    this.last = status;
    return status;
  }

  /** Gives a server its role after each start. */
  async begin(node: ServerNode): Promise<void> {
    this.#started = node;
    this.#highestOffset = 0;
    this.#hasResetLog = false;
    this.leads = false;
    this.#rowReset = new MysqlRowReset(node, this.admin);
    this.admin.keepFiltersIn(node.dir);
    await this.admin.pace.change(node);

    const [channel] = await this.admin.listChannels();
    const willFollow = node.source !== null || (channel !== undefined && !node.leads);
    if (willFollow) await this.#openMemoryTables();

    if (node.source !== null) {
      if (!node.isFirstStart) return this.join(node, node.source);
      // All nodes of a new cluster have the same data, so there is nothing to compare or copy.
      await node.awaitNode(node.source);
      return this.startFollowing(node.source);
    }

    // The supervisor names no source, so the server resumes the role that it had before the restart.
    if (channel === undefined || node.leads) return this.#resumeLeading(node.leads);
    if (channel.source !== null) await this.startFollowing(channel.source);
  }

  async configure(): Promise<void> {
    await this.setSemiSync(this.leads);
    await this.admin.pace.change(this.node);
  }

  digest(): Promise<ServerDigest> {
    return this.admin.digest();
  }

  /** On an old leader: reads the transactions after `offset`, which the new leader `next` lacks. */
  openTail(last: ServerStatus, offset: number, next: FamilyControl<A>): TailReader {
    // If `next` does not reply, columns have numbers in place of names.
    const tables = within(readBinlogTables(next.admin), 10_000).catch(() => null);
    const fork = { last, offset, next: next.last!, tables };
    const filter = next.#findFilter();
    const hasResetLog = this.#hasResetLog;
    const config = readNodeConfig(this.node);
    const waitsWithoutFollowers =
      config['rpl_semi_sync_master_wait_no_slave'] ?? config['rpl_semi_sync_source_wait_no_replica'] ?? 'ON';
    return {
      read: async () => {
        if (hasResetLog || this.#hasResetLog)
          return createUnknownTail(`${this.node.id} has reset its binary log`);
        const tail = await this.readTail({ ...fork, node: this.#started! });
        return { ...tail, unknown: tail.unknown ?? (await filter) };
      },
      waitsForFollowers:
        next.node.readSetting().options['on-sync-lost'] === 'block' &&
        /^(?:on|1|true)$/i.test(waitsWithoutFollowers),
    };
  }

  async repeatRead(read: MysqlSuspectRead): Promise<Repeated> {
    if (!this.leads) return { kind: 'unknown', reason: 'the cluster had no leader' };
    return await this.#repeater.repeat(this.node.endpoint, read);
  }

  close(): void {
    this.admin.close();
    this.#rowReset?.close();
  }

  async promote(taken: readonly string[]): Promise<void> {
    await this.detach();
    await this.applyReceived();
    await this.beginBranch(taken);
    await this.#takeWrites();
  }

  async follow(source: NodeId, isForked: boolean): Promise<'done' | 'restart'> {
    if (isForked) return 'restart';
    const [channel] = await this.admin.listChannels();
    // The source no longer has the transactions that this server needs.
    if (channel?.isRefused === true && channel.source === source) return 'restart';
    if (this.leads && (await this.stepDown()) === 'restart') return 'restart';
    await this.detach();
    await this.applyReceived();
    await this.startFollowing(source);
    return 'done';
  }

  async holdWrites(isHeld: boolean): Promise<void> {
    if (!this.leads) return;
    try {
      await this.admin.ask(`SET lock_wait_timeout = 10; SET GLOBAL read_only = ${isHeld ? 'ON' : 'OFF'}`);
    } finally {
      await this.admin.ask('SET lock_wait_timeout = DEFAULT');
    }
  }

  /** Before an old leader follows. */
  protected stepDown(): Promise<'done' | 'restart'> {
    return this.resign();
  }

  protected async setSemiSync(leads: boolean): Promise<void> {
    const { options, members } = this.node.readSetting();
    const timeoutMs = options['on-sync-lost'] === 'block' ? neverMs : readSettings(options).syncTimeoutMs;
    await this.admin.ask(this.formatSemiSync(leads ? countSyncFollowers(options, members) : 0, timeoutMs));
  }

  /** Describes a replication filter, such as `replicate_do_db`, from `--config` or set at run time. Null: none. */
  async #findFilter(): Promise<string | null> {
    const live = await within(this.admin.readFilters(), 10_000).catch(() => null);
    return (
      describeFilter(binlogFilters, this.node.readSetting().config) ??
      describeFilter(binlogFilters, live ?? {})
    );
  }

  /** The first use of a MEMORY table after a start logs that it is empty, which would fork the log of a follower. */
  async #openMemoryTables(): Promise<void> {
    await this.admin.ask(`SET sql_log_bin = 0 ${pickSql('', ', information_schema_stats_expiry = 0')};
      SELECT table_rows FROM information_schema.tables
        WHERE table_schema ${notOfMysqlSystem};
      SET sql_log_bin = 1`);
  }

  /** A leader that starts again continues its branch. */
  async #resumeLeading(isLeader: boolean): Promise<void> {
    const branch = await this.resumeBranch();
    if (branch === 'own') return this.#takeWrites();
    // A follower that was killed just after its copy has no source yet. It waits for the supervisor.
    if (branch === 'none' || isLeader) await this.promote([]);
  }

  async #takeWrites(): Promise<void> {
    await this.setSemiSync(true);
    await this.admin.ask('SET GLOBAL read_only = OFF');
    this.leads = true;
  }
}

function isCopying(channel: Channel | undefined): boolean {
  return channel !== undefined && (channel.isReceiving || channel.isApplying);
}

/** A timeout of an hour or more is how operators say "wait for ever". An attached server may have replicas that replab does not know. */
function readSyncRule({ semiSync }: FamilyProbe, isAttached: boolean): SyncRuleView {
  const { followers, timeoutMs, clients } = semiSync;
  return {
    needed: followers,
    connected: isAttached ? Array.from({ length: clients }, (_, i) => `replica ${i + 1}`) : null,
    setting: 'semi-synchronous replication is on',
    ...(timeoutMs < 3_600_000 && { timeoutMs }),
  };
}

function buildStatus(probe: FamilyProbe, leads: boolean): ServerStatus {
  const { log, channel } = probe;
  const halt = channel?.halt ?? null;
  // If its source has refused it, the server needs a dump. So it reports no source: the supervisor then calls `follow`,
  // which asks for a restart.
  const source = channel === undefined || channel.isRefused || leads ? null : channel.source;
  const hearsSource = channel?.isHeard ?? false;
  // The same error number also stands for a fork.
  const isPurged = channel?.isRefused === true && channel.read('Last_IO_Error').includes('purged');
  const cause = log.errant === undefined ? '' : 'took a write as a follower, and ';
  return {
    leads,
    ...log,
    epochNumber: null,
    // A server that has halted cannot use the rest of its relay log, so a failover must not count it.
    received: halt === null ? log.received : log.applied,
    source,
    hearsSource,
    ...(isPurged && channel.source !== null && { logGoneAt: channel.source }),
    copy: null,
    degraded: leads && probe.hasFallenBack,
    refusal: findRefusal(probe.isReadOnly, probe.sessions),
    // The binary log then has commits that InnoDB has only in its memory.
    losesAtKill: Number(probe.flushLevel) === 0,
    digest: null,
    keys: 0,
    suspects: source === null || hearsSource ? [] : [source],
    stopped: halt === null ? null : `${cause}halted at the transaction after ${probe.gtid}: ${halt}`,
    haltReason: halt ?? undefined,
    pending: probe.pending,
  };
}
