/**
 * Between the runs of a sweep, resets a MySQL or MariaDB cluster to its *baseline*, the saved initial data, without a restart.
 * The usual reset stops the servers and puts saved copies of their disks back, which is slow. Here each server keeps a copy of
 * its rows in temporary tables, and restores them itself (`RowReset`):
 *
 *     begin(true), keep()   the baseline is saved, and each server copies its 10 orders
 *     (the program runs)    now there are 12 orders
 *     restore()             true: each server has the 10 orders again, and clients are locked out
 *     admitClients()        the next run can connect
 *
 * Copies and restores bypass the binary log, so the servers stay equal only if all are at the same log position throughout.
 * A failure is no error: `restore` returns false, and the caller resets from the saved disks and calls `keep` again.
 */
import { awaitAll } from '../../../lib/await-all.ts';
import { pollUntil, within } from '../../os/poll.ts';
import type { RowReset } from '../../servers/baseline-control.ts';
import type { ManagedNode } from '../nodes/node.ts';

/** After this many failed restores in a row, `keep` stops copying: the next would fail too, and copies cost time. */
const maxFailedRestores = 3;
/** How long a restore waits for lagging followers. Beyond that, a reset from the disks is faster. */
const catchUpMs = 1000;
/** A copy or restore that takes longer has failed. */
const hangMs = 30_000;

export class KeptRows {
  /** Why the last attempt to copy or restore failed; null if it succeeded. */
  obstacle: string | null = null;
  readonly #nodes: readonly ManagedNode[];
  /** The log position of the baseline. Null: this kind of reset is not wanted, or not possible. */
  #baselinePosition: string | null = null;
  /** The servers that have a copy. */
  #servers: readonly RowReset[] = [];
  #failedRestores = 0;

  constructor(nodes: readonly ManagedNode[]) {
    this.#nodes = nodes;
  }

  /** Forgets the old copies, and notes the log position of a new baseline. Call it before the disks are saved. */
  async begin(isWanted: boolean): Promise<void> {
    const server = isWanted ? this.#listServers()[0] : undefined;
    this.#baselinePosition = (await server?.readPosition().catch(() => null)) ?? null;
    this.#servers = [];
    this.#failedRestores = 0;
  }

  /** Has each server copy its rows. Call it when all nodes have the data of the baseline. */
  async keep(): Promise<void> {
    if (this.#baselinePosition === null || this.#failedRestores >= maxFailedRestores) return;
    const servers = this.#listServers();
    const isKept = await this.#attempt(async () => {
      await awaitAll(servers.map((server) => server.keep()));
      await requirePosition(servers, this.#baselinePosition);
    });
    this.#servers = isKept ? servers : [];
  }

  /** True if the baseline is back. Either way, clients may stay locked out until `admitClients` or a restart. */
  async restore(): Promise<boolean> {
    const servers = this.#servers;
    const isRestored = this.#haveAllCopies() && (await this.#attempt(() => restoreAll(servers)));
    this.#failedRestores = isRestored ? 0 : this.#failedRestores + 1;
    return isRestored;
  }

  async admitClients(): Promise<void> {
    await Promise.all(this.#servers.map((server) => server.admitClients()));
  }

  /** Whether exactly the servers that made the copies still run. One that has restarted is a new object, without a copy. */
  #haveAllCopies(): boolean {
    const running = this.#listServers();
    if (running.length === 0 || running.length !== this.#servers.length) return false;
    return this.#servers.every((server) => running.includes(server));
  }

  /** Returns whether `work` succeeded in time. If not, `obstacle` has the reason. */
  async #attempt(work: () => Promise<void>): Promise<boolean> {
    this.obstacle = await within(work(), hangMs).then(
      (done) => (done === null ? 'a server does not answer' : null),
      (error: unknown) => (error as Error).message,
    );
    return this.obstacle === null;
  }

  /** The `RowReset` of each node. Empty unless all nodes are running and have one. */
  #listServers(): readonly RowReset[] {
    const servers = this.#nodes
      .filter(({ state }) => state === 'running')
      .flatMap(({ process }) => process?.control?.baseline?.rows ?? []);
    return servers.length === this.#nodes.length ? servers : [];
  }
}

async function restoreAll(servers: readonly RowReset[]): Promise<void> {
  await awaitAll(servers.map((server) => server.lockOutClients()));
  const position = await pollUntil(() => readCommonPosition(servers), { pauseMs: 5, withinMs: catchUpMs });
  if (position === null) throw new Error('a follower has not caught up');

  await awaitAll(servers.map((server) => server.restore()));
  await requirePosition(servers, position);
}

/** The log position of all servers; null if they differ. */
async function readCommonPosition(servers: readonly RowReset[]): Promise<string | null> {
  const positions = await Promise.all(servers.map((server) => server.readPosition()));
  return new Set(positions).size === 1 ? positions[0]! : null;
}

async function requirePosition(servers: readonly RowReset[], position: string | null): Promise<void> {
  if ((await readCommonPosition(servers)) !== position) throw new Error('a client has written meanwhile');
}
