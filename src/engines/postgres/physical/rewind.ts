import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../../../replication/node-id.ts';
import type { ServerNode } from '../../../cluster/servers/server.ts';
import { buildPgConninfo } from '../config.ts';
import { changePgData, listPgSyncFlags, locatePgFiles, runPgAlone } from '../data-dir.ts';
import { flushWal } from '../wal-point.ts';
import { askPgSource } from './source.ts';

/** Runs pg_rewind, to undo the WAL that `source` lacks. False: that is not possible, and the node needs a new copy. */
export async function rewindPgData(node: ServerNode, source: NodeId): Promise<boolean> {
  const tool = node.installation.programs['pg_rewind'];
  if (tool === undefined) return false;
  const began = performance.now();
  try {
    // Before version 16, pg_rewind sees the new timeline of a promoted server only after a checkpoint.
    await askPgSource(node, source, (connection) => connection.query('checkpoint'));
    await changePgData(node, () => runRewind(node, source, tool));
    node.note('rewound', { from: source, by: 'pg_rewind', ms: Math.round(performance.now() - began) });
    return true;
  } catch {
    node.signal.throwIfAborted();
    return false;
  }
}

async function runRewind(node: ServerNode, source: NodeId, tool: string): Promise<void> {
  const { data } = locatePgFiles(node.dir);
  // pg_rewind needs a clean shutdown, so recover in single-user mode first. The recovery that pg_rewind would run by
  // itself lacks replab's settings, and removes WAL that the rewind needs.
  rmSync(join(data, 'standby.signal'), { force: true });
  await runPgAlone(node, [], 'wal_keep_size=1000GB');
  await node.run([
    tool,
    `--target-pgdata=${data}`,
    // The source would spend half a second on compiling the query that lists its files.
    `--source-server=${buildPgConninfo(node, source, `rewind of ${node.id}`)} options='-c jit=off'`,
    '--no-ensure-shutdown',
    ...listPgSyncFlags(node),
  ]);
  // `backup_label` names the first WAL segment to replay. If pg_rewind saw nothing to do, the file is missing and this
  // throws. That is right, because the recovery has just written a checkpoint that the source lacks.
  const first = /\(file (\w{24})\)/.exec(readFileSync(join(data, 'backup_label'), 'utf8'))![1]!;
  if (!existsSync(join(data, 'pg_wal', first)))
    throw new Error('the source lacks the WAL since the common checkpoint');
  // The node takes connections only when it has replayed all that the source has written, flushed or not.
  await askPgSource(node, source, (connection) => connection.query(flushWal));
}
