import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { inAnyMode } from '../../../cluster/servers/engine-lists.ts';
import type { ClusterKind } from '../../../cluster/servers/kind.ts';
import { engines } from '../../../engines/engines.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';

export interface CheckOptions {
  readonly allow: readonly string[];
}

const checkedEngines = engines.filter(inAnyMode((mode) => mode.repeatsReads !== undefined));

export async function startCheck(cluster: ClusterConnection, { allow }: CheckOptions): Promise<void> {
  requireStandbys(cluster.kind, cluster.spec.options);
  await cluster.request('reads-start', { allow });
}

export function requireStandbys(kind: ClusterKind, options: ModeOptions): void {
  if (kind.repeatsReads?.(options) === true) return;
  throw usageError(
    'run',
    `--check stale-reads needs --engine ${checkedEngines.map(({ name }) => name).join(' or ')} with one leader, and on PostgreSQL --log wal, because it asks a replica which commits it lacks.`,
  );
}
