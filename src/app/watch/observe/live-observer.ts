import { watch, type FSWatcher } from 'node:fs';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { paths } from '../../../cluster/state/state-dir.ts';
import { tryOr } from '../../../lib/try-or.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { TrafficReader } from './motion/seen-traffic.ts';
import { orUnknown } from './node-values.ts';
import type { Observation } from './observation.ts';
import { ClusterObserver, stampContents } from './observe-cluster.ts';

/** The largest share of a core that looking may take, and the limits of the pause between two polls. */
const share = { withValues: 0.1, historiesOnly: 0.005 } as const;
const pauseMs = { min: 500, max: 2000 } as const;
/** A command writes two lines to its history. This wait lets one poll see both. */
const settleMs = 40;

export interface ObservationListener {
  seen(observation: Observation): void;
  /** Only for a bug in replab. */
  failed(error: unknown): void;
}

/** Only the nodes of a user's program count their messages, and the picture shows each of those. */
function stampSent({ nodes }: Snapshot): string {
  return nodes.map((view) => ('sent' in view ? view.sent : 0)).join();
}

/** Looks at a cluster whenever its contents or its histories change. It does nothing while both stay the same. */
export class LiveObserver {
  readonly #dir: string;
  readonly #observer: ClusterObserver;
  readonly #listener: ObservationListener;
  readonly #stopping = new AbortController();
  #snapshot: Snapshot | null = null;
  #isDue = false;
  #readsValues = true;
  #isPolling = false;
  /** Not null from a change until the end of the pause after its poll. */
  #timer: NodeJS.Timeout | null = null;
  #watcher: FSWatcher | null = null;

  constructor(cluster: ClusterConnection, listener: ObservationListener) {
    this.#dir = cluster.dir;
    this.#observer = new ClusterObserver(cluster, {
      signal: this.#stopping.signal,
      traffic: new TrafficReader(cluster.dir, 'live'),
    });
    this.#listener = listener;
  }

  /** Takes the newest snapshot of all shards. Without `readsValues`, the observations have no keys and no messages. */
  follow(snapshot: Snapshot, readsValues = true): void {
    const before = this.#snapshot;
    const lacksValues = readsValues && !this.#readsValues;
    this.#snapshot = snapshot;
    this.#readsValues = readsValues;
    // Polls at once after a switch to the boxes, which have no values yet.
    if (lacksValues && !this.#isPolling) {
      clearTimeout(this.#timer ?? undefined);
      this.#timer = null;
    }
    if (
      before === null ||
      lacksValues ||
      before.events !== snapshot.events ||
      stampSent(before) !== stampSent(snapshot) ||
      stampContents(before) !== stampContents(snapshot)
    )
      this.#noteChange();
  }

  stop(): void {
    this.#stopping.abort();
    clearTimeout(this.#timer ?? undefined);
    this.#watcher?.close();
  }

  #noteChange(): void {
    this.#isDue = true;
    if (this.#timer === null) this.#pollIn(settleMs);
  }

  #pollIn(ms: number): void {
    if (this.#stopping.signal.aborted) return;
    this.#timer = setTimeout(() => void this.#poll().catch(this.#listener.failed), ms);
  }

  async #poll(): Promise<void> {
    if (!this.#isDue || this.#snapshot === null) {
      this.#timer = null;
      return;
    }
    // Without a watcher, only the next poll can notice a read.
    this.#isDue = !this.#watchHistories();
    const used = process.cpuUsage();
    const readsValues = this.#readsValues;
    this.#isPolling = true;
    const seen = await orUnknown(
      readsValues ? this.#observer.poll(this.#snapshot) : this.#observer.pollHistories(this.#snapshot),
    );
    this.#isPolling = false;
    if (seen !== null && !this.#stopping.signal.aborted) this.#listener.seen(seen);
    // The wait for a slow node must not lengthen the pause too.
    const { user, system } = process.cpuUsage(used);
    const dueMs = (user + system) / 1000 / (this.#readsValues ? share.withValues : share.historiesOnly);
    this.#pollIn(Math.min(pauseMs.max, Math.max(pauseMs.min, dueMs)));
  }

  /** A read changes no snapshot. The watcher ends at its first event, because a load causes fifty a second. */
  #watchHistories(): boolean {
    const onChange = (): void => {
      this.#watcher?.close();
      this.#noteChange();
    };
    const open = (dir: string): FSWatcher | null =>
      tryOr(() => watch(dir, onChange).on('error', onChange), null);
    this.#watcher?.close();
    // The first operation creates the folder of the histories.
    this.#watcher = open(paths.histories(this.#dir)) ?? open(this.#dir);
    return this.#watcher !== null;
  }
}
