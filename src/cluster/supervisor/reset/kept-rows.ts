import { awaitAll } from '../../../lib/await-all.ts';
import { pollUntil, within } from '../../os/poll.ts';
import type { RowReset } from '../../servers/baseline-control.ts';
import type { ManagedNode } from '../nodes/node.ts';

/** A program that has needed the disks so often in a row will go on to, and more copies would only cost time. */
const maxMisses = 3;
/** The disks are faster than a follower that needs longer. */
const catchUpMs = 1000;
const hangMs = 30_000;

/**
 * Steers the `RowReset` of all servers. Their work is in no log, so it is right only while all logs end at the same
 * position. A failure is no error, because the disks can replace whatever it has left.
 */
export class KeptRows {
  /** The reason why the last copy or restore has failed. */
  obstacle: string | null = null;
  readonly #nodes: readonly ManagedNode[];
  /** The end of the log on the saved disks. Null: the cluster keeps no rows. */
  #position: string | null = null;
  /** The servers that have a copy. */
  #servers: readonly RowReset[] = [];
  #misses = 0;

  constructor(nodes: readonly ManagedNode[]) {
    this.#nodes = nodes;
  }

  /** Call it before the disks are saved. */
  async begin(isWanted: boolean): Promise<void> {
    const [first] = isWanted ? this.#listServers() : [];
    this.#position = (await first?.readPosition().catch(() => null)) ?? null;
    [this.#servers, this.#misses] = [[], 0];
  }

  /** Call it when all nodes have the data of the saved disks. */
  async keep(): Promise<void> {
    if (this.#position === null || this.#misses >= maxMisses) return;
    const servers = this.#listServers();
    const isKept = await this.#attempt(async () => {
      await awaitAll(servers.map((server) => server.keep()));
      await requirePosition(servers, this.#position);
    });
    this.#servers = isKept ? servers : [];
  }

  /** False: the reset needs the disks. In both cases, clients stay out until `admitClients` or a restart. */
  async restore(): Promise<boolean> {
    const [servers, present] = [this.#servers, this.#listServers()];
    const haveCopies =
      servers.length > 0 &&
      servers.length === present.length &&
      servers.every((one) => present.includes(one));
    const isRestored = haveCopies && (await this.#attempt(() => restoreAll(servers)));
    this.#misses = isRestored ? 0 : this.#misses + 1;
    return isRestored;
  }

  async admitClients(): Promise<void> {
    await Promise.all(this.#servers.map((server) => server.admitClients()));
  }

  async #attempt(work: () => Promise<void>): Promise<boolean> {
    this.obstacle = await within(work(), hangMs).then(
      (done) => (done === null ? 'a server does not answer' : null),
      (error: unknown) => (error as Error).message,
    );
    return this.obstacle === null;
  }

  /** Empty unless all nodes can take part. */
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

async function readCommonPosition(servers: readonly RowReset[]): Promise<string | null> {
  const positions = await Promise.all(servers.map((server) => server.readPosition()));
  return new Set(positions).size === 1 ? positions[0]! : null;
}

async function requirePosition(servers: readonly RowReset[], position: string | null): Promise<void> {
  if ((await readCommonPosition(servers)) !== position) throw new Error('a client has written meanwhile');
}
