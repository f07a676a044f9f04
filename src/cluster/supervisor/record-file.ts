import { setImmediate as immediate } from 'node:timers/promises';
import { writeRecord, type ClusterRecord } from '../state/cluster-record.ts';
import type { DirLock } from '../state/dir-lock.ts';
import { ReplabError } from '../control/errors/errors.ts';
import type { ProcessIdentity } from '../os/process-identity.ts';
import type { DiskId, NodeId } from '../../replication/node-id.ts';

/**
 * The record of the cluster (`cluster.json`), in memory and on disk. When `change` returns, the change is on disk. On a
 * full disk it throws `disk-full`, so the command is refused and the cluster goes on.
 */
export interface RecordFile {
  /** The directory of the cluster. */
  readonly dir: string;
  readonly now: ClusterRecord;
  change(fields: Partial<ClusterRecord>): void;
  /**
   * The error `state-lost` if the directory is gone or belongs to another cluster; else null. After this error nothing
   * may be written there.
   */
  lost(): ReplabError | null;
  /**
   * Like `change`, but only logs an error. For steps that must go on even if the disk is full or the directory is gone.
   */
  tryChange(fields: Partial<ClusterRecord>): void;
  /**
   * Records the new process of a node, and settles when that is on disk. Nodes that start together share one change,
   * because each change writes the whole record.
   */
  started(node: NodeId, process: ProcessIdentity): Promise<void>;
  /** Records the new disks of nodes. */
  tookDisks(disks: ReadonlyMap<NodeId, DiskId>): void;
  /** Refuses all later changes with `stopping`, because another cluster may soon use the directory. */
  close(): void;
}

/** Writes the record and returns it for changes. The caller must have locked the directory. */
export function openRecordFile(dir: string, initial: ClusterRecord, lock: DirLock): RecordFile {
  let now = initial;
  let closed = false;
  const lost = (): ReplabError | null =>
    lock.isOurs() ? null : new ReplabError('state-lost', { cluster: now.spec.name, path: dir });
  const change = (fields: Partial<ClusterRecord>): void => {
    if (closed) throw new ReplabError('stopping', { cluster: now.spec.name });
    const error = lost();
    if (error !== null) throw error;
    const next = { ...now, ...fields };
    writeRecord(dir, next);
    now = next;
  };

  // Processes that start in the same turn of the event loop go into one write.
  let starting = new Map<NodeId, ProcessIdentity>();
  let noted: Promise<void> | null = null;
  const noteStarted = async (): Promise<void> => {
    await immediate();
    const processes = starting;
    starting = new Map();
    noted = null;
    change({
      nodes: now.nodes.map((node) => ({ ...node, process: processes.get(node.id) ?? node.process })),
    });
  };

  change({});
  return {
    dir,
    get now() {
      return now;
    },
    change,
    lost,
    tryChange(fields) {
      try {
        change(fields);
      } catch (error) {
        console.error(error);
      }
    },
    started(node, process) {
      starting.set(node, process);
      noted ??= noteStarted();
      return noted;
    },
    tookDisks: (disks) =>
      change({ nodes: now.nodes.map((node) => ({ ...node, disk: disks.get(node.id) ?? node.disk })) }),
    close: () => (closed = true),
  };
}
