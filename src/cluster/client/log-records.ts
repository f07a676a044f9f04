import type { LogRecord } from '../../verify/history/operation.ts';
import { ReplabError } from '../control/errors/errors.ts';
import type { ClusterConnection } from './cluster-connection.ts';

/**
 * Reads which positions the logs of all nodes contain now, for every shard, so that a checker can find lost writes. The
 * log is null for a node that does not answer. The result is empty if the mode has no common log, or if the engine cannot tell.
 */
export async function readLogRecords(cluster: ClusterConnection): Promise<readonly LogRecord[]> {
  const { nodes } = await cluster.freshSnapshot();
  const { readLogPositions } = cluster.kind.access;
  if (!cluster.kind.rules.hasCommonLog || readLogPositions === undefined) return [];
  const replicas = nodes.flatMap((view) => view.replicas.map(({ shard, role }) => ({ view, shard, role })));
  return Promise.all(
    replicas.map(async ({ view, shard, role }) => ({
      node: view.id,
      shard,
      // A node that did not answer the supervisor is not asked again.
      log: role === null ? null : await readLogPositions(cluster, view, shard).catch(catchUnread),
    })),
  );
}

/** For `catch`: null if a node could not be read. Throws any other error again. */
export function catchUnread(error: unknown): null {
  if (error instanceof ReplabError) return null;
  throw error;
}
