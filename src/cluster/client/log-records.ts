import type { Snapshot } from '../../model/snapshot.ts';
import type { LogRecord } from '../../verify/history/operation.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { isOnRealEngine } from './servers/drivers.ts';
import { clientRules } from './client-rules.ts';
import { openNodeReader, type ReaderOf } from '../../engines/replab/node-reader.ts';

/**
 * Reads which positions the logs of all nodes contain now, for every shard; null for a node that does not answer. The
 * result is empty in a mode without logs. It is empty on a real engine too: there a position may be later than its write,
 * so checkers must judge by values.
 */
export async function readLogRecords(
  { nodes, engine, mode }: Pick<Snapshot, 'nodes' | 'engine' | 'mode'>,
  cluster: string,
): Promise<readonly LogRecord[]> {
  if (!clientRules({ engine, mode }).hasCommonLog || isOnRealEngine({ engine })) return [];
  const replicas = nodes.flatMap((view) => view.replicas.map(({ shard, role }) => ({ view, shard, role })));
  return Promise.all(
    replicas.map(async ({ view, shard, role }) => ({
      node: view.id,
      shard,
      // A node that did not answer the supervisor is not asked again.
      log: role === null ? null : await contentsOf(view, { cluster, shard }),
    })),
  );
}

async function contentsOf(view: Snapshot['nodes'][number], of: ReaderOf): Promise<LogRecord['log']> {
  try {
    const reader = openNodeReader(view, of);
    return await reader.contents().finally(() => reader.close());
  } catch (error) {
    if (error instanceof ReplabError) return null;
    throw error;
  }
}
