/**
 * The supervisor's connection to one Redis server: it reads the status, and carries out the steps of a failover with
 * REPLICAOF. With `--failover sentinel`, the Sentinel beside the server does that instead. An *attached* server is the
 * user's own, and is only read.
 * In a status, the `branch` is the replication id, and offsets count the bytes of the replication stream. Pings and the
 * messages of Sentinels move the offset too, so an old leader can count as forked without any write.
 */
import { within } from '../../cluster/os/poll.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerStatus } from '../../replication/single-leader/servers/status.ts';
import type { ServerNode, ServerView } from '../../cluster/servers/server.ts';
import type { FailoverSteps, LeaderControl, TailReader } from '../../cluster/servers/leader-control.ts';
import { listItems, readScalar, RedisConnection, RedisLine } from './connection.ts';
import { countDatabaseKeys, parseRedisInfo, type RedisInfo } from './info.ts';
import { digestRedisContents } from './contents.ts';
import { findRedisPort, saveSource } from './files.ts';
import { readRedisMs, redisFilters } from './mode.ts';
import { isRedisMaster, listRedisAncestors, readRedisPoint } from './log-point.ts';
import { ResyncWatcher } from './resyncs.ts';
import { SentinelControl } from './sentinel.ts';
import { SerialQueue } from '../../lib/serial-queue.ts';
import { describeFilter, resolveListedSettings } from '../../cluster/servers/setting-table.ts';
import { redisLiveSettings } from './setting-table.ts';
import type { BaselineControl } from '../../cluster/servers/baseline-control.ts';
import { exportRedisBaseline } from './baseline.ts';
import { AofOffsets } from './aof-tail.ts';
import { WritePause } from './write-pause.ts';
import { findRedisRefusal } from './write-refusal.ts';

const hourMs = 3_600_000;

/**
 * The fields of INFO that make up `dataVersion`: whenever the data change, one of them does. The first one alone would
 * not do, because a snapshot or a full copy resets it.
 */
const changeFields = [
  'rdb_changes_since_last_save',
  'rdb_bgsave_in_progress',
  'rdb_last_save_time',
  'rdb_saves',
  'expired_keys',
  'expired_subkeys',
  'evicted_keys',
  'loading',
  'master_replid',
  'repl_backlog_first_byte_offset',
];

export class RedisControl implements LeaderControl {
  readonly handsOver = true;
  readonly steps: FailoverSteps | undefined;
  readonly isElecting: LeaderControl['isElecting'];
  readonly namesLeader: LeaderControl['namesLeader'];
  readonly elect: LeaderControl['elect'];
  readonly baseline: BaselineControl = {
    exportTo: (dir) => exportRedisBaseline(this.#slowLine, this.#started!.dir, dir),
  };
  readonly #view: ServerView;
  readonly #line: RedisLine;
  /** Digests take long, and `status` must not wait behind them. */
  readonly #slowLine: RedisLine;
  readonly #writePause: WritePause;
  readonly #sentinel: SentinelControl | null;
  /** Null until `begin`. */
  #started: { readonly dir: string; readonly resyncs: ResyncWatcher } | null = null;
  #savedSource: { readonly source: NodeId | null; readonly done: Promise<void> } | null = null;
  readonly #saves = new SerialQueue();
  #lastHeard = { state: '', atMs: 0 };
  #creatingBacklog: Promise<void> | null = null;
  /** A switchover has paused the writes: see `#hold`. */
  #isHeld = false;
  #aofOffsets: AofOffsets | null = null;

  constructor(view: ServerView, hasSentinel: boolean) {
    this.#view = view;
    this.#line = new RedisLine(view.endpoint);
    this.#slowLine = new RedisLine(view.endpoint);
    this.#writePause = new WritePause(view, this.#line);
    const sentinel = hasSentinel && !view.isAttached ? new SentinelControl(view, this.#line) : null;
    this.#sentinel = sentinel;
    this.elect = sentinel === null ? undefined : (to) => sentinel.elect(to);
    this.isElecting = sentinel === null ? undefined : (leads) => sentinel.isElecting(leads);
    this.namesLeader = sentinel?.namesLeader.bind(sentinel);
    this.steps = sentinel !== null || view.isAttached ? undefined : this.#listSteps();
  }

  async status(): Promise<ServerStatus> {
    const info = await this.#readInfo();
    this.#aofOffsets?.note(info);
    const leads = isRedisMaster(info);
    const point = readRedisPoint(info);
    const source = leads
      ? null
      : this.#view.findNode(info.get('master_host')!, Number(info.get('master_port')));
    if (leads || source !== null) await this.#save(source);
    this.#started?.resyncs.read(info.get('process_id')!);
    void this.#sentinel?.forgetRemoved();

    const totalBytes = Number(info.get('master_sync_total_bytes'));
    const hearsSource = !leads && this.#hears(info);
    // A follower that replab has detached has the port 0.
    const isForeign = !leads && source === null && !this.#view.isAttached && info.get('master_port') !== '0';
    return {
      leads,
      branch: point?.branch ?? null,
      ancestors: listRedisAncestors(info),
      epochNumber: null,
      received: point?.offset ?? 0,
      applied: point?.offset ?? 0,
      source,
      ...(isForeign && { foreignSource: `${info.get('master_host')}:${info.get('master_port')}` }),
      hearsSource,
      copy: totalBytes > 0 ? { bytes: Number(info.get('master_sync_read_bytes')), totalBytes } : null,
      degraded: false,
      refusal: leads ? await this.#findRefusal(info) : undefined,
      ...(info.get('slave_read_only') === '0' && { isWritableFollower: true }),
      dataVersion: changeFields.map((name) => info.get(name)).join(),
      digest: null,
      keys: countKeys(info),
      // Redis gives up a silent connection up to two seconds after `hearsSource` has become false.
      suspects: source === null || hearsSource || info.get('master_link_status') === 'up' ? [] : [source],
      stopped: null,
      // A write is in the data before its client waits for followers.
      pending: 0,
    };
  }

  async knowsMembers(running: number): Promise<boolean> {
    return (await this.#sentinel?.knowsMembers(running)) ?? true;
  }

  async begin(node: ServerNode): Promise<void> {
    this.#aofOffsets = new AofOffsets(node, this.#line);
    this.#started = { dir: node.dir, resyncs: new ResyncWatcher(node) };
    await this.#sentinel?.awaitStart(node);
  }

  async configure(): Promise<void> {
    if (this.#view.isAttached) return;
    const settings = resolveListedSettings(redisLiveSettings, this.#view);
    // No pings during a switchover: one that the next leader lacks would make this node need a full copy.
    const held = this.#isHeld ? { 'repl-ping-replica-period': String(hourMs / 1000) } : {};
    await this.#line.call(['CONFIG', 'SET', ...Object.entries({ ...settings, ...held }).flat()]);
    await this.#sentinel?.configure();
  }

  async digest(): Promise<{ readonly value: string; readonly keys: number }> {
    const connection = await this.#slowLine.connect();
    const value = (await digestRedisContents(connection)).slice(0, 16);
    return { value, keys: countKeys(parseRedisInfo(await connection.call(['INFO', 'keyspace']))) };
  }

  openTail(_last: ServerStatus, fork: number, next: RedisControl): TailReader {
    const filter = describeFilter(redisFilters, this.#view.readSetting().config);
    return this.#aofOffsets!.openTail(fork, { endpoint: next.#view.endpoint, line: next.#line }, filter);
  }

  close(): void {
    this.#line.close();
    this.#slowLine.close();
    this.#writePause.close();
    this.#sentinel?.close();
  }

  #listSteps(): FailoverSteps {
    // No server can listen on port 0. The replica keeps its offset, so it can continue later.
    const detach = async (): Promise<void> => void (await this.#line.call(['REPLICAOF', '127.0.0.1', '0']));
    return {
      detach,
      resign: async () => {
        await detach();
        if (this.#isHeld) await this.#hold(false);
        return 'done';
      },
      promote: async () => {
        await this.#line.call(['REPLICAOF', 'NO', 'ONE']);
        await this.#save(null);
      },
      follow: async (source) => {
        const port = findRedisPort(this.#view.readSetting(), source);
        await this.#line.call(['REPLICAOF', '127.0.0.1', String(port)]);
        await this.#save(source);
        if (this.#isHeld) await this.#hold(false);
        return 'done';
      },
      holdWrites: (isHeld) => this.#hold(isHeld),
    };
  }

  /** For a switchover: pauses writes and pings, so that this master needs no full copy when it follows. */
  async #hold(isHeld: boolean): Promise<void> {
    this.#isHeld = isHeld;
    await this.configure();
    await this.#line.call(isHeld ? ['CLIENT', 'PAUSE', String(hourMs), 'WRITE'] : ['CLIENT', 'UNPAUSE']);
  }

  /** The pause of a switchover is no fault. */
  async #findRefusal(info: RedisInfo): Promise<ServerStatus['refusal']> {
    const refusal = await findRedisRefusal(info, (name) => this.#readSetting(name));
    return refusal ?? (this.#isHeld ? undefined : await this.#writePause.find(info));
  }

  /** Null if the server does not allow CONFIG GET, as hosted ones often do not. */
  async #readSetting(name: string): Promise<string | null> {
    const [reply] = await (await this.#line.connect()).send(['CONFIG', 'GET', name]);
    return readScalar(listItems(reply!)[1]);
  }

  async #readInfo(): Promise<RedisInfo> {
    for (;;) {
      const info = parseRedisInfo(await this.#line.call(['INFO']));
      if (this.#view.isAttached) return info;
      // Loading is an error only during the start. Later it means that a replica loads a full copy.
      if (info.get('loading') === '1' && this.#started === null)
        throw new Error('Redis still loads its data');
      if (!isRedisMaster(info) || info.get('repl_backlog_active') === '1') return info;
      await (this.#creatingBacklog ??= this.#createBacklog().finally(() => (this.#creatingBacklog = null)));
    }
  }

  /**
   * A master has no backlog and counts no offsets until its first replica connects, and takes a new replication id
   * then. So this pretends to be a replica for a moment, before any status shows the first id.
   */
  async #createBacklog(): Promise<void> {
    const caller = await RedisConnection.open(this.#view.endpoint, AbortSignal.timeout(10_000));
    await within(caller.send(['PSYNC', '?', '-1']), 20).catch(() => null);
    caller.close();
  }

  /** Whether a replica hears its master. Each ping moves the offset, which is more exact than the whole seconds in INFO. */
  #hears(info: RedisInfo): boolean {
    const isUp = info.get('master_link_status') === 'up';
    const isCopying = info.get('master_sync_in_progress') === '1';
    // The master of an attached server may ping too rarely for this, by default every 10 s.
    if (this.#view.isAttached) return isUp || isCopying;
    const state = [isUp, info.get('master_port'), info.get('slave_read_repl_offset')].join();
    const { options, isPatient } = this.#view.readSetting();
    // `isPatient`: a fault slows the link, so silence does not count.
    if (state !== this.#lastHeard.state || isPatient) this.#lastHeard = { state, atMs: performance.now() };
    const timeoutMs = readRedisMs(options, 'election-timeout');
    return isCopying || (isUp && performance.now() - this.#lastHeard.atMs < timeoutMs);
  }

  /** Saves whom the server follows, for its next start. Each status does so, as Sentinels and users change it too. */
  #save(source: NodeId | null): Promise<void> {
    const dir = this.#started?.dir;
    if (dir === undefined) return Promise.resolve();
    if (this.#savedSource?.source !== source) {
      const done = this.#saves.run(() => saveSource(dir, source).catch(console.error));
      this.#savedSource = { source, done };
    }
    return this.#savedSource.done;
  }
}

function countKeys(info: RedisInfo): number {
  return [...countDatabaseKeys(info).values()].reduce((sum, keys) => sum + keys, 0);
}
