/**
 * Runs a PostgreSQL server under logical replication. Each server has its own `initdb` and a publication of all tables. If
 * n2 replicates from n1, then n1 has the slot `to_n2`, and n2 has the subscription `from_n1`.
 * Each server creates its own slots, and its subscriptions with `connect = false`, so no step waits for another node.
 */
import { assert } from '../../../lib/assert.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { ServerControl, ServerNode, ServerRecipe, ServerView } from '../../../cluster/servers/server.ts';
import {
  buildPgConninfo,
  buildPgControlEndpoint,
  reloadPgConfig,
  writePgConfig,
  type PgSettings,
} from '../config.ts';
import { PgLine, quotePgText } from '../connection.ts';
import { digestPgTables } from '../contents.ts';
import { readMajorVersion } from '../find-postgres.ts';
import { buildPgCommand, hasPgData, initPgData } from '../data-dir.ts';
import { cleanUpPostgres } from '../clean-up.ts';
import { formatLsn } from '../wal-point.ts';
import { LocalCommits } from './local-commits.ts';
import { LogicalProbe, slotPrefix, subscriptionPrefix, type LogicalState } from './probe.ts';
import { logicalSchema, logSkippedUpdates, publicationName, publishKeyTable } from './schema.ts';
import { preparePgCopy } from '../baseline.ts';

/** The role of one server in logical replication. */
export interface LogicalPlan {
  /** The nodes to which it subscribes. */
  readonly sources: readonly NodeId[];
  /** The nodes that subscribe to it. Each has a slot, which keeps the WAL that the node lacks. */
  readonly readers: readonly NodeId[];
  /** Multi-leader: with `origin = none`, sources send only their own changes. */
  readonly isMesh: boolean;
  readonly settings: PgSettings;
}

type Planner = (node: ServerNode) => LogicalPlan;

export function defineLogicalRecipe<C extends ServerControl>(
  plan: Planner,
  control: (server: LogicalServer) => C,
): ServerRecipe<C> {
  return {
    refusesRoot: true,
    stopSignal: 'SIGINT',
    async prepare(node) {
      await cleanUpPostgres(node.dir);
      writePgConfig(node, plan(node).settings);
      if (hasPgData(node.dir)) return { server: buildPgCommand(node) };
      if (!node.isFirstStart && node.readSetting().members.length > 1)
        throw new ReplabError('unsupported', {
          detail: `${node.id} has an empty disk, and replab cannot add a node to logical replication that already runs`,
          advice:
            'For more nodes, start a cluster with --nodes. To replace a lost disk, empty all disks: `replab reset`.',
        });
      await initPgData(node, logicalSchema);
      return { server: buildPgCommand(node) };
    },
    control: (view) => control(new LogicalServer(view, plan)),
    cleanUp: cleanUpPostgres,
  };
}

/** The control of a server with a publication and subscriptions. */
export class LogicalServer {
  readonly #plan: Planner;
  readonly #lines: Readonly<Record<'probe' | 'digest' | 'steps', PgLine>>;
  readonly #probe: LogicalProbe;
  readonly #localCommits: LocalCommits;
  #started: ServerNode | null = null;
  #keys = 0;

  constructor(view: ServerView, plan: Planner) {
    const open = (): PgLine =>
      new PgLine(buildPgControlEndpoint(view, view.endpoint.database!), 'set synchronous_commit = local');
    this.#plan = plan;
    this.#lines = { probe: open(), digest: open(), steps: open() };
    this.#probe = new LogicalProbe(view, this.#lines.probe);
    this.#localCommits = new LocalCommits(this.#lines.probe);
  }

  async read(): Promise<LogicalState & { readonly keys: number }> {
    return { ...(await this.#probe.read()), keys: this.#keys };
  }

  /** Only a server that merely subscribes has one: see `LocalCommits`. */
  readLocalCommit(): Promise<string | undefined> {
    return this.#localCommits.read();
  }

  /** The methods that are the same in all modes. */
  get common(): Required<Omit<ServerControl, 'status' | 'prepareStop' | 'repeatRead'>> {
    return {
      begin: async (node) => {
        this.#started = node;
        this.#probe.watchLog(node);
        if (this.#plan(node).isMesh && readMajorVersion(node.installation) < 18)
          await this.#lines.steps.query(logSkippedUpdates);
        await this.#lines.steps.query(publishKeyTable);
      },
      baseline: { prepareCopy: () => preparePgCopy(this.#lines.steps) },
      configure: () => this.#configure(),
      digest: async () => digestPgTables(await this.#lines.digest.connect(), (keys) => (this.#keys = keys)),
      close: () => Object.values(this.#lines).forEach((line) => line.close()),
    };
  }

  /** Skips the transaction at which the subscription to `source` has halted. With null, the first halted one is meant. */
  async skip(source: NodeId | null): Promise<void> {
    const { subscriptions } = await this.#probe.read();
    const halted = subscriptions.find(({ node, halt }) => halt !== null && (source ?? node) === node);
    if (halted === undefined) return;
    const lsn = formatLsn(halted.halt!.finish);
    await this.#lines.steps.query(
      `alter subscription ${subscriptionPrefix}${halted.node} skip (lsn = '${lsn}')`,
    );
  }

  async #configure(): Promise<void> {
    const node = this.#started;
    assert(node !== null, 'a server is configured only after `begin`');
    const plan = this.#plan(node);
    await reloadPgConfig(this.#lines.steps, writePgConfig(node, plan.settings));
    await this.#fitSubscriptions(node, plan);
    await this.#fitSlots(plan);
    if (plan.sources.length > 0 && !plan.isMesh) await this.#localCommits.begin();
  }

  /** The first call comes before any client, so the slots have every write. */
  async #fitSlots({ readers }: LogicalPlan): Promise<void> {
    const line = this.#lines.steps;
    const wanted = readers.map((reader) => `${slotPrefix}${reader}`);
    const rows = await line.query(
      `select slot_name from pg_replication_slots where slot_name ~ '^${slotPrefix}n\\d+$'`,
    );
    const slots = rows.map((row) => row['slot_name']!);
    for (const name of wanted.filter((slot) => !slots.includes(slot)))
      await line.query(`select pg_create_logical_replication_slot('${name}', 'pgoutput')`);
    for (const name of slots.filter((slot) => !wanted.includes(slot)))
      await line.query(`select pg_terminate_backend(active_pid, 5000) from pg_replication_slots where slot_name = '${name}';
        select pg_drop_replication_slot('${name}')`);
  }

  /** Creates, updates and drops subscriptions, until there is exactly one for each source. */
  async #fitSubscriptions(node: ServerNode, { sources, isMesh }: LogicalPlan): Promise<void> {
    const line = this.#lines.steps;
    const rows = await line.query(
      `select subname, subconninfo from pg_subscription where subname ~ '^${subscriptionPrefix}n\\d+$'`,
    );
    const stale = new Map(rows.map((row) => [row['subname']!, row['subconninfo']!]));
    for (const source of sources) {
      const name = `${subscriptionPrefix}${source}`;
      const conninfo = buildPgConninfo(node, source, node.id, node.endpoint.database!);
      const connection = `connection ${quotePgText(conninfo)}`;
      // `local` makes the worker flush each commit, so that it confirms the commit at once.
      const options = `connect = false, slot_name = '${slotPrefix}${node.id}', streaming = off, synchronous_commit = local`;
      if (!stale.has(name))
        await line.query(`create subscription ${name} ${connection} publication ${publicationName}
            with (${options}${isMesh ? ', origin = none' : ''});
          select replab.subscribe_tables(); alter subscription ${name} enable`);
      else if (stale.get(name) !== conninfo) await line.query(`alter subscription ${name} ${connection}`);
      stale.delete(name);
    }
    for (const name of stale.keys())
      await line.query(`alter subscription ${name} disable; alter subscription ${name} set (slot_name = none);
        drop subscription ${name}`);
  }
}
