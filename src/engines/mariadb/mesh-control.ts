/**
 * Runs a MariaDB server under `--mode multi-leader`. Each server takes writes in a GTID domain of its own, which has the
 * number of its node, and has one replication channel for each source. So if n1 has `gtid_slave_pos = '2-2-40,3-3-7'`, it
 * has applied 40 transactions of n2 and 7 of n3. A transaction that arrives on several ways is applied once.
 */
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pollUntil } from '../../cluster/os/poll.ts';
import type { MeshStatus } from '../../replication/multi-leader/servers/status.ts';
import { listMeshSources } from '../../replication/multi-leader/servers/topology.ts';
import { diskOf, nodeOfDisk, type NodeId } from '../../replication/node-id.ts';
import type { MeshControl } from '../../cluster/servers/mesh-control.ts';
import type { ServerDigest, ServerNode, ServerRecipe, ServerView } from '../../cluster/servers/server.ts';
import type { Channel } from '../mysql-family/admin.ts';
import { MariaAdmin } from './admin.ts';
import { copyMariaData } from './copy.ts';
import { findLastGtid, parseGtids } from './gtid.ts';
import { explainMariaStart, prepareMariaServer } from './start.ts';
import { mariaMeshSettings } from './setting-table.ts';
import { readNodeConfig } from '../../cluster/servers/setting-table.ts';

export const mariaMeshRecipe: ServerRecipe<MeshControl> = {
  stopSignal: 'SIGTERM',
  prepare: (node) => prepareMariaServer(node, mariaMeshSettings),
  explainFailedStart: explainMariaStart,
  control: (node) => new MariaMeshControl(node),
};

const retryMs = 1000;
const skipMs = 3000;

class MariaMeshControl implements MeshControl {
  readonly baseline = { prepareCopy: () => this.#admin.prepareCopy() };
  readonly #node: ServerView;
  readonly #admin: MariaAdmin;
  #retriedAt = 0;

  constructor(node: ServerView) {
    this.#node = node;
    this.#admin = new MariaAdmin(node, false);
  }

  async status(): Promise<MeshStatus> {
    const [variables, shown] = await this.#admin
      .probing()
      .ask('SELECT @@gtid_binlog_pos, @@gtid_slave_pos; SHOW ALL SLAVES STATUS; SHOW MASTER STATUS');
    const [logged, copied] = variables!.rows[0]!;
    const ownDomain = diskOf(this.#node.id);
    const channels = this.#admin.toChannels(shown!);
    this.#retryRefused(channels);
    const others = parseGtids(copied).filter(({ domain }) => domain !== ownDomain);
    return {
      written: findLastGtid(ownDomain, logged)?.sequence ?? 0,
      applied: Object.fromEntries(others.map(({ domain, sequence }) => [nodeOfDisk(domain), sequence])),
      sources: channels.map(({ name, isHeard, halt }) => ({ node: name, isHeard, halt })),
      conflicts: null,
      digest: null,
      keys: 0,
      suspects: [],
      stopped: null,
      pending: 0,
    };
  }

  async begin(node: ServerNode): Promise<void> {
    // The links may have other ports than before, so `configure` sets up all channels again.
    for (const { name } of await this.#admin.listChannels()) await this.#removeChannel(name);
    await this.#join(node);
    await this.configure();
    await this.#admin.ask('SET GLOBAL read_only = OFF');
  }

  async configure(): Promise<void> {
    const setting = this.#node.readSetting();
    await this.#spreadIds(setting.members);
    await this.#admin.pace.change(this.#node);
    const wanted = listMeshSources(this.#node.id, setting);
    const present = (await this.#admin.listChannels()).map(({ name }) => name);
    for (const name of present) if (!wanted.includes(name)) await this.#removeChannel(name);
    for (const source of wanted)
      if (!present.includes(source)) await this.#admin.startChannel(source, source);
  }

  async skip(source: NodeId): Promise<void> {
    const connection = this.#admin.acting();
    const readPosition = async (): Promise<string> =>
      String(await connection.readRows('SELECT @@gtid_slave_pos'));
    const [before, channels] = [await readPosition(), await this.#admin.listChannels()];
    await connection.ask(`STOP SLAVE '${source}'; SET default_master_connection = '${source}';
      SET GLOBAL sql_slave_skip_counter = 1; START SLAVE '${source}'`);
    // The transaction may have halted other channels too. They pass it once the server counts it as applied.
    const others = channels.filter(({ name, halt }) => name !== source && halt !== null);
    if (others.length > 0)
      await pollUntil(async () => (await readPosition()) !== before, { pauseMs: 10, withinMs: skipMs });
    for (const { name } of others) await connection.ask(`STOP SLAVE '${name}'; START SLAVE '${name}'`);
  }

  digest(): Promise<ServerDigest> {
    return this.#admin.digest();
  }

  close(): void {
    this.#admin.close();
  }

  /** Only a new disk takes a copy. At a restart, a copy would replace writes that no other node has yet. */
  async #join(node: ServerNode): Promise<void> {
    const mark = join(node.dir, 'joined');
    if (existsSync(mark)) return;
    if (node.source !== null && node.isFirstStart) await node.awaitNode(node.source);
    if (node.source !== null) await copyMariaData(node, node.source, this.#admin.acting(), 'empty');
    else if (!node.isFirstStart && node.readSetting().members.length > 1)
      throw new Error('its disk is empty, and no other node runs from which it could copy the data');
    await writeFile(mark, '');
  }

  /** With three servers, n1 gives out the ids 1, 4, 7 and n2 the ids 2, 5, 8, so that their inserts do not conflict. */
  async #spreadIds(members: readonly NodeId[]): Promise<void> {
    const step = Math.max(...members.map((member) => diskOf(member)));
    const [row] = await this.#admin.acting().readRows('SELECT @@global.auto_increment_increment');
    if (Number(row![0]) >= step || 'auto_increment_increment' in readNodeConfig(this.#node)) return;
    await this.#admin.ask(`SET GLOBAL auto_increment_increment = ${step}`);
    // A connection keeps the values that the server had when it began.
    await this.#admin.closeClients();
  }

  async #removeChannel(name: string): Promise<void> {
    await this.#admin.ask(`STOP SLAVE '${name}'; RESET SLAVE '${name}' ALL`);
  }

  /**
   * Restarts the channels whose source has refused this server's position. The binary log of a new node begins at its
   * dump, so that node refuses a server that is behind the dump, until other sources have caught that server up.
   */
  #retryRefused(channels: readonly Channel[]): void {
    if (performance.now() - this.#retriedAt < retryMs) return;
    this.#retriedAt = performance.now();
    for (const { name } of channels.filter(({ isRefused, halt }) => isRefused && halt === null)) {
      this.#admin.ask(`STOP SLAVE '${name}'; START SLAVE '${name}'`).catch(() => {});
    }
  }
}
