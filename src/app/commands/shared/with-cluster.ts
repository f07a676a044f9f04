import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { explained } from '../../../modes/explain.ts';
import { openCluster } from '../../../modes/open-cluster.ts';
import type { Context } from '../../cli/command.ts';

type Opener = Pick<Context, 'cluster' | 'root'> &
  Partial<Pick<Context, 'signal' | 'timeoutMs' | 'progress' | 'warn'>>;

/** The caller closes the connection. `--timeout` limits the wait for a supervisor that does not answer. */
export function openClusterOf({
  cluster,
  root,
  signal,
  timeoutMs,
  progress,
  warn,
}: Opener): Promise<ClusterConnection> {
  return openCluster({ name: cluster, root, signal, withinMs: timeoutMs, progress, warn });
}

/** Opens the command's cluster while `use` runs. If `use` fails, the error gets the cause that the cluster shows. */
export async function withCluster<T>(
  context: Opener,
  use: (cluster: ClusterConnection) => Promise<T>,
): Promise<T> {
  using cluster = await openClusterOf(context);
  try {
    return await use(cluster);
  } catch (error) {
    throw await explained(error, cluster);
  }
}

/** The options of a request whose progress the user sees. */
export function relayProgress(context: Context): { onItem(item: { readonly progress: string }): void } {
  return { onItem: ({ progress }) => context.progress(progress) };
}
