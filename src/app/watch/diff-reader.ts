import { diffShard } from '../../cluster/client/diff-cluster.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { toReplabError } from '../../cluster/control/errors/errors.ts';
import { stampContents } from './observe/observe-cluster.ts';
import type { DiffView } from './scene.ts';
import type { ClusterConnection } from '../../cluster/client/cluster-connection.ts';

/** The largest share of the time that reading the keys of all nodes may take. */
const share = 0.1;
const minPauseMs = 1000;

export interface DiffReader {
  /**
   * Reads the contents of the nodes if they may have changed. During a read and the pause after it, the next read
   * waits.
   */
  poll(snapshot: Snapshot): void;
  stop(): void;
}

/** `onRead` gets the result of each read, also if it failed. */
export function createDiffReader(cluster: ClusterConnection, onRead: (diff: DiffView) => void): DiffReader {
  let read = '';
  let busy = false;
  let stopped = false;
  let timer: NodeJS.Timeout | null = null;
  let waiting: Snapshot | null = null;

  const start = async (snapshot: Snapshot): Promise<void> => {
    busy = true;
    const begun = performance.now();
    let diff: DiffView;
    try {
      diff = { kind: 'read', diff: await diffShard(cluster, snapshot) };
      read = stampContents(snapshot);
    } catch (error) {
      diff = { kind: 'failed', reason: toReplabError(error).message };
    }
    if (stopped) return;
    onRead(diff);
    const pauseMs = Math.max(minPauseMs, (performance.now() - begun) / share);
    timer = setTimeout(() => {
      busy = false;
      const next = waiting;
      waiting = null;
      if (next !== null) poll(next);
    }, pauseMs);
  };

  const poll = (snapshot: Snapshot): void => {
    if (stopped || stampContents(snapshot) === read) return;
    if (busy) waiting = snapshot;
    else void start(snapshot);
  };

  return {
    poll,
    stop() {
      stopped = true;
      if (timer !== null) clearTimeout(timer);
    },
  };
}
