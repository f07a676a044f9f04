import { setImmediate as nextTurn } from 'node:timers/promises';
import type { NodeId } from '../../../replication/node-id.ts';
import { writeRecord, type ClusterRecord } from '../../state/cluster-record.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import { paths, savedDisksOf } from '../../state/state-dir.ts';
import { toDiskError } from '../../servers/disks/disk-failure.ts';
import type { DiskMigration, EngineHosting } from '../supervisor-kind.ts';
import { findNewerObserverFormat } from '../status/observer-file.ts';

export interface MigrationWatch {
  readonly onProgress?: (line: string) => void;
  /** True when no command waits for the cluster any more, or `down` ends it. */
  readonly isAbandoned?: () => boolean;
}

interface OlderFile {
  readonly node: NodeId;
  readonly path: string;
  readonly isSaved: boolean;
}

/** A migration looks this often whether it is abandoned. */
const sliceMs = 20;

/**
 * Brings the disks and saved disks of a kept cluster to today's schema. It checks all files before it changes one, so
 * `state-newer` and `state-older` leave the cluster untouched. After any other end, the next call does the rest.
 * Returns whether a file has changed.
 */
export async function migrateCluster(
  dir: string,
  record: ClusterRecord,
  { supervisor, socket }: Pick<ClusterRecord, 'supervisor' | 'socket'>,
  { migration }: EngineHosting,
  watch: MigrationWatch,
): Promise<boolean> {
  const schema = findNewerObserverFormat(dir);
  if (schema !== null) throw new ReplabError('state-newer', { ...factsOf(record), schema });
  if (migration === undefined) return false;
  const files = listOlderFiles(dir, record, migration);
  if (files.length === 0) return false;
  // A migration can take minutes. Other commands must see that the cluster starts, and `down` must find this process.
  writeRecord(dir, { ...record, phase: 'starting', supervisor, socket });
  try {
    return await migrateFiles(migration, files, record, watch);
  } catch (error) {
    writeRecord(dir, { ...record, phase: 'kept' });
    throw error;
  }
}

async function migrateFiles(
  { migrateFile }: DiskMigration,
  files: readonly OlderFile[],
  record: ClusterRecord,
  watch: MigrationWatch,
): Promise<boolean> {
  let migrated = false;
  for (const [done, { node, path, isSaved }] of files.entries()) {
    watch.onProgress?.(`migrating the data of an earlier release: file ${done + 1} of ${files.length}`);
    try {
      await runInSlices(migrateFile(path), record.spec.name, watch);
      migrated = true;
    } catch (cause) {
      const error = toDiskError(cause, { ...factsOf(record), node, path });
      // A damaged copy must not keep the cluster down. `disk restore` tries it again, and reports the damage.
      if (!(isSaved && error instanceof ReplabError && error.code === 'store-unusable')) throw error;
    }
  }
  return migrated;
}

function factsOf({ spec, recording }: ClusterRecord): {
  cluster: string;
  version: string | null;
  starting: true;
} {
  return { cluster: spec.name, version: recording?.version ?? null, starting: true };
}

function listOlderFiles(
  dir: string,
  record: ClusterRecord,
  { findOlderFiles }: DiskMigration,
): readonly OlderFile[] {
  return record.nodes.flatMap(({ id: node, disk }) => {
    try {
      const saved = savedDisksOf(dir, node).map((name) => paths.savedDisk(dir, node, name));
      return [
        ...findOlderFiles(paths.nodeData(dir, node, disk)).map((path) => ({ node, path, isSaved: false })),
        ...saved.flatMap(findOlderFiles).map((path) => ({ node, path, isSaved: true })),
      ];
    } catch (error) {
      throw toDiskError(error, { ...factsOf(record), node, path: paths.nodeDir(dir, node) });
    }
  });
}

async function runInSlices(
  work: Iterable<void>,
  cluster: string,
  { isAbandoned }: MigrationWatch,
): Promise<void> {
  let sliceEnd = 0;
  for (const _ of work) {
    if (performance.now() < sliceEnd) continue;
    await nextTurn();
    if (isAbandoned?.() === true) throw new ReplabError('stopping', { cluster });
    sliceEnd = performance.now() + sliceMs;
  }
}
