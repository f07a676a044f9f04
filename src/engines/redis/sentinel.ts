/**
 * `--failover sentinel`: each node runs a Sentinel beside its server. This writes the Sentinel's file, and asks it for failovers.
 * Sentinels tell each other, and apps, one address for each server. So all addresses here are *hubs*: ports of the proxy that
 * every caller uses, such as `hubs.n2.server` for the server of n2. Network faults then also affect the apps that ask a Sentinel.
 */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { RespValue } from '../../node/process/resp-value.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { ReplabError } from '../../cluster/control/errors/errors.ts';
import { pollUntil } from '../../cluster/os/poll.ts';
import type { ServerNode, ServerSetting, ServerView } from '../../cluster/servers/server.ts';
import { listItems, readScalar, RedisConnection, RedisLine } from './connection.ts';
import { parseRedisInfo } from './info.ts';
import { findRedisPort, writeRedisConfig } from './files.ts';
import { readRedisMs } from './mode.ts';
import { isRedisMaster } from './log-point.ts';
import { majorityOf } from '../../replication/quorum.ts';
import { resolveListedSettings } from '../../cluster/servers/setting-table.ts';
import { redisLiveSettings, redisProcessSettings } from './setting-table.ts';
import { endlessMs } from '../../cluster/servers/lagging.ts';
import { handoverReplicas } from './write-refusal.ts';

/** The name under which apps ask the Sentinels for the leader. */
const masterName = 'replab';

/** A Sentinel has this long from the start of its server until it answers. */
const startMs = 30_000;
/** Each step of a handover has this long, while the leader refuses writes. */
const handoverMs = 5000;

function listSentinelSettings({ members, options, isPatient }: ServerSetting) {
  const silenceMs = Math.ceil(readRedisMs(options, 'election-timeout'));
  return {
    quorum: majorityOf(members.length),
    'down-after-milliseconds': isPatient ? endlessMs : silenceMs,
    // After a split vote, a Sentinel waits twice this long.
    'failover-timeout': 2 * silenceMs,
  };
}

/**
 * Writes the file of a node's Sentinel anew, because the ports in the old one may have changed. It keeps the epochs, so
 * that the Sentinel never votes twice in one. It names all nodes, which the Sentinel would need seconds to discover.
 */
export async function prepareSentinel(node: ServerNode, leader: NodeId): Promise<string> {
  const old = await readFile(join(node.dir, 'sentinel.conf'), 'utf8').catch(() => '');
  const epochs = old.match(/^sentinel (?:current|config|leader)-epoch .*$/gm) ?? [];
  const setting = node.readSetting();
  const { quorum } = listSentinelSettings(setting);
  const addressOf = (id: NodeId, service: string) => ['127.0.0.1', setting.hubs[id]![service]!];
  const master = setting.members.includes(leader) ? leader : node.id;
  const membersExcept = (id: NodeId): readonly NodeId[] => setting.members.filter((member) => member !== id);
  const lines = [
    ['myid', nameSentinel(node.id)],
    ['announce-ip', '127.0.0.1'],
    ['announce-port', setting.hubs[node.id]!['sentinel']!],
    ['monitor', masterName, ...addressOf(master, 'server'), quorum],
    ['auth-pass', masterName, node.endpoint.password!],
    ['parallel-syncs', masterName, 64],
    ...membersExcept(master).map((id) => ['known-replica', masterName, ...addressOf(id, 'server')]),
    ...membersExcept(node.id).map((id) => [
      'known-sentinel',
      masterName,
      ...addressOf(id, 'sentinel'),
      nameSentinel(id),
    ]),
  ];
  return await writeRedisConfig(node, 'sentinel.conf', [
    ...Object.entries(resolveListedSettings(redisProcessSettings, node)),
    ['port', node.ports['sentinel']!],
    ...lines.map((words) => ['sentinel', ...words]),
    ...epochs.map((line) => line.split(' ')),
  ]);
}

function nameSentinel(node: NodeId): string {
  return createHash('sha1').update(node).digest('hex');
}

/** The supervisor's connection to the Sentinel of one node. */
export class SentinelControl {
  readonly #view: ServerView;
  readonly #line: RedisLine;
  readonly #server: RedisLine;
  #checkDueMs = 0;

  constructor(view: ServerView, server: RedisLine) {
    this.#view = view;
    this.#server = server;
    this.#line = new RedisLine({ ...view.endpoint, database: null, port: view.ports['sentinel']! });
  }

  /**
   * Waits until the Sentinel answers, and has heard from the master if the links allow that. `configure` shortens the
   * timeouts only after this, so that a slow start of a cluster is no reason for a failover.
   */
  async awaitStart({ signal, source, reaches }: ServerNode): Promise<void> {
    const connect = () => this.#line.connect().catch(() => null);
    if ((await pollUntil(connect, { pauseMs: 15, withinMs: startMs, signal })) === null)
      throw new Error('its Sentinel does not answer');
    const isSettled = async (): Promise<boolean> =>
      source === null || !reaches(source) || (await this.#readMaster()).get('runid') !== '';
    await pollUntil(isSettled, { pauseMs: 15, withinMs: handoverMs, signal });
  }

  async configure(): Promise<void> {
    const setting = this.#view.readSetting();
    const words = Object.entries(listSentinelSettings(setting)).flat().map(String);
    await this.#line.call(['SENTINEL', 'SET', masterName, ...words]);
  }

  /**
   * A Sentinel counts removed nodes for its majority until it is reset. It then learns the replicas from the master
   * again, so the reset waits for a master that answers. Never rejects.
   */
  async forgetRemoved(): Promise<void> {
    if (performance.now() < this.#checkDueMs) return;
    this.#checkDueMs = Infinity;
    const master = await this.#readMaster().catch(() => null);
    const hasMore = Number(master?.get('num-other-sentinels')) >= this.#view.readSetting().members.length;
    if (hasMore && master?.get('flags') === 'master')
      await this.#line.call(['SENTINEL', 'RESET', masterName]).catch(() => {});
    this.#checkDueMs = performance.now() + 1000;
  }

  /** After a reset, a Sentinel knows no replica until the master has named them. It could not fail over before that. */
  async knowsMembers(running: number): Promise<boolean> {
    const master = await this.#readMaster();
    const sentinels = Number(master.get('num-other-sentinels'));
    const replicas = Number(master.get('num-slaves'));
    return (
      Math.min(sentinels, replicas) >= running - 1 && sentinels < this.#view.readSetting().members.length
    );
  }

  /** A promoted server leads for a second or two before its Sentinel calls it the master. */
  async isElecting(leads: boolean): Promise<boolean> {
    const master = await this.#readMaster();
    return (
      master.get('flags')!.includes('failover_in_progress') ||
      (leads && master.get('port') !== this.#serverPort)
    );
  }

  /** Some clients ask for SENTINEL MASTERS, which changes later than GET-MASTER-ADDR-BY-NAME. */
  async namesLeader(leader: NodeId): Promise<boolean> {
    return Number((await this.#readMaster()).get('port')) === findRedisPort(this.#view.readSetting(), leader);
  }

  /** The port by which the Sentinels know this node's server. */
  get #serverPort(): string {
    return String(this.#view.readSetting().hubs[this.#view.id]!['server']);
  }

  async elect(to: NodeId | null): Promise<void> {
    if (to !== null)
      throw new ReplabError('unsupported', {
        detail: 'Sentinels choose the next leader themselves',
        advice:
          'Run `replab switchover` or `replab failover` without a node. To choose the leader yourself, start a cluster without `--failover sentinel`.',
      });
    const info = parseRedisInfo(await this.#server.call(['INFO', 'replication']));
    await (isRedisMaster(info) ? this.#handOver(info.get('connected_slaves')!) : this.#failOver());
  }

  /**
   * A switchover that loses no write. After SENTINEL FAILOVER alone, the old master takes writes for about ten more
   * seconds, and these are lost. So it refuses writes first, by `min-replicas-to-write`. CLIENT PAUSE would also hold
   * the messages of the Sentinels, which would then regard the master as dead.
   */
  async #handOver(replicas: string): Promise<void> {
    // Until its last failover ends, the Sentinel may name the previous master, which `findSuccessor` would accept.
    if (await this.isElecting(true)) throw new Error('The Sentinels have not finished their last failover');
    const caller = await RedisConnection.open(this.#view.endpoint, AbortSignal.timeout(handoverMs));
    try {
      const refuseWrites = ['CONFIG', 'SET', 'min-replicas-to-write', handoverReplicas];
      // WAIT covers the offset of the connection's last write, and PUBLISH counts as one.
      const copies = await caller.call(
        refuseWrites,
        ['PUBLISH', 'replab', ''],
        ['WAIT', replicas, String(handoverMs)],
      );
      if (Number(readScalar(copies)) < Number(replicas))
        throw new Error('A follower does not receive the rest of the log, and the Sentinels might choose it');

      await this.#failOver();
      const findSuccessor = async (): Promise<string | null> => {
        const address = await this.#line.call(['SENTINEL', 'GET-MASTER-ADDR-BY-NAME', masterName]);
        const port = readScalar(listItems(address)[1])!;
        return port === this.#serverPort ? null : port;
      };
      const port = await pollUntil(findSuccessor, { pauseMs: 15, withinMs: handoverMs });
      // Demote the old master as a Sentinel would: only a closed connection makes a client ask for the new master.
      const closeClients = ['normal', 'pubsub'].map((type) => ['CLIENT', 'KILL', 'TYPE', type]);
      if (port !== null) await this.#server.call(['REPLICAOF', '127.0.0.1', port], ...closeClients);
    } finally {
      caller.close();
      await this.#server.call([
        'CONFIG',
        'SET',
        ...Object.entries(resolveListedSettings(redisLiveSettings, this.#view)).flat(),
      ]);
    }
  }

  /** A Sentinel that has just started, or has just seen a new master, needs a moment to know the replicas. */
  async #failOver(): Promise<void> {
    const order = async (): Promise<string | null> => {
      const [reply] = await (await this.#line.connect()).send(['SENTINEL', 'FAILOVER', masterName]);
      return reply!.kind !== 'error' || reply!.text.startsWith('INPROG') ? null : reply!.text;
    };
    const refusal = await pollUntil(order, {
      pauseMs: 100,
      withinMs: handoverMs,
      isDone: (text) => text === null,
    });
    if (refusal !== null)
      throw new ReplabError('no-follower', {
        because: `the Sentinel of ${this.#view.id} answers ${refusal}`,
      });
  }

  close(): void {
    this.#line.close();
  }

  async #readMaster(): Promise<ReadonlyMap<string, string>> {
    return readFields(await this.#line.call(['SENTINEL', 'MASTER', masterName]));
  }
}

function readFields(reply: RespValue): ReadonlyMap<string, string> {
  const words = listItems(reply).map((item) => readScalar(item) ?? '');
  return new Map(words.flatMap((word, i) => (i % 2 === 0 ? [[word, words[i + 1]!] as const] : [])));
}
