/**
 * Takes a base backup for a standby, with pg_basebackup through the link to its source, so that network faults apply.
 * The npm package of PostgreSQL lacks that tool. Then replab copies the source's files itself, between `pg_backup_start` and
 * `pg_backup_stop`. It still waits while the link is cut, but delays and limits do not apply, and the event says so.
 */
import { copyFile, mkdir, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pollUntil } from '../../../cluster/os/poll.ts';
import { copyReasons, type CopyReason } from '../../../replication/log/copy-reasons.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { ServerNode } from '../../../cluster/servers/server.ts';
import { newFileCopyMode } from '../../../cluster/servers/disks/copy-files.ts';
import { buildPgConninfo } from '../config.ts';
import type { PgConnection } from '../connection.ts';
import {
  changePgData,
  emptyPgData,
  giveToPgOwner,
  listPgSyncFlags,
  locatePgFiles,
  syncPgData,
  writePgFile,
} from '../data-dir.ts';
import { readMajorVersion } from '../find-postgres.ts';
import { askPgSource } from './source.ts';

/** A copy has these directories, but not their files. WAL comes last. */
const emptyDirs = new Set([
  'pg_wal',
  'pg_replslot',
  'pg_dynshmem',
  'pg_notify',
  'pg_serial',
  'pg_snapshots',
  'pg_stat_tmp',
  'pg_subtrans',
]);
const skippedFiles = /^(?:postmaster\.|pgsql_tmp|pg_internal\.init|backup_label|standby\.signal)/;

/** Replaces the data of a node with a copy of those of `source`. It waits while a fault cuts the link. */
export async function copyPgSource(node: ServerNode, source: NodeId, reason: CopyReason): Promise<void> {
  const tool = node.installation.programs['pg_basebackup'];
  const began = performance.now();
  let failures = 0;
  const tryCopy = async (): Promise<boolean> => {
    await node.awaitNode(source);
    if (!node.reaches(source)) return false;
    try {
      await changePgData(node, async () => {
        await emptyPgData(node.dir);
        if (tool === undefined) await askPgSource(node, source, (connection) => copyFiles(node, connection));
        else await runBaseBackup(node, source, tool);
      });
      return true;
    } catch (error) {
      // A failure during a network fault does not count.
      if (node.reaches(source)) failures += 1;
      if (failures === 3) throw error;
      return false;
    }
  };
  await pollUntil(tryCopy, { pauseMs: 200, signal: node.signal });

  if (node.isFirstStart && tool !== undefined) return;
  node.note('snapshot-installed', {
    from: source,
    bytes: await measureFiles(locatePgFiles(node.dir).data),
    ms: Math.round(performance.now() - began),
    why: copyReasons[reason],
    ...(tool === undefined
      ? { warning: 'the copy bypassed the link, because pg_basebackup is not installed' }
      : {}),
  });
}

async function runBaseBackup(node: ServerNode, source: NodeId, tool: string): Promise<void> {
  await node.run([
    tool,
    `--pgdata=${locatePgFiles(node.dir).data}`,
    // Under the name of the node, the copy would count as a synchronous standby.
    `--dbname=${buildPgConninfo(node, source, `copy for ${node.id}`)}`,
    '--wal-method=stream',
    '--checkpoint=fast',
    '--no-manifest',
    '--no-password',
    ...listPgSyncFlags(node),
  ]);
}

/** A backup with the low-level functions. It reads the files of the source directly. */
async function copyFiles(node: ServerNode, source: PgConnection): Promise<void> {
  const { data } = locatePgFiles(node.dir);
  const [start, stop] =
    readMajorVersion(node.installation) >= 15
      ? ["pg_backup_start('replab', true)", 'pg_backup_stop(false)']
      : ["pg_start_backup('replab', true, false)", 'pg_stop_backup(false, false)'];
  // The slot keeps the WAL of the backup until the connection ends.
  await source.query("select pg_create_physical_replication_slot('copy_' || pg_backend_pid(), true, true)");
  const [row] = await source.query(`select current_setting('data_directory') as dir, ${start}`);
  const from = row!['dir']!;
  await copyTree(node, from, data);

  const [end] = await source.query(`select labelfile from ${stop}`);
  const label = end!['labelfile']!;
  // The label names the first segment: START WAL LOCATION: 0/300028 (file 000000010000000000000003)
  const firstSegment = /\(file (\w{24})\)/.exec(label)![1]!;
  const isNeeded = (name: string): boolean => !/^[\dA-F]{24}/.test(name) || name >= firstSegment;
  await copyTree(node, join(from, 'pg_wal'), join(data, 'pg_wal'), isNeeded);
  writePgFile(node.dir, join(data, 'backup_label'), label);
  await syncPgData(node);
}

async function copyTree(
  node: ServerNode,
  from: string,
  to: string,
  isWanted = (name: string) => !skippedFiles.test(name),
): Promise<void> {
  for (const entry of await readdir(from, { withFileTypes: true })) {
    node.signal.throwIfAborted();
    if (!isWanted(entry.name)) continue;
    const [original, copy] = [join(from, entry.name), join(to, entry.name)];
    if (entry.isSymbolicLink()) throw new Error('a copy of tablespaces needs pg_basebackup');
    try {
      await (entry.isDirectory() ? mkdir(copy, { mode: 0o700 }) : copyFile(original, copy, newFileCopyMode));
      giveToPgOwner(node.dir, copy);
      if (entry.isDirectory() && !emptyDirs.has(entry.name)) await copyTree(node, original, copy);
    } catch (error) {
      // The source runs, so it may remove a file meanwhile. The WAL repeats that.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  }
}

async function measureFiles(dir: string): Promise<number> {
  const files = (await readdir(dir, { recursive: true, withFileTypes: true })).filter((entry) =>
    entry.isFile(),
  );
  const sizes = await Promise.all(
    files.map(async ({ parentPath, name }) => (await stat(join(parentPath, name))).size),
  );
  return sizes.reduce((sum, size) => sum + size, 0);
}
