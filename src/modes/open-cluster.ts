import {
  connectCluster,
  type ClusterConnection,
  type OpenOptions,
} from '../cluster/client/cluster-connection.ts';
import { explained } from './explain.ts';
import { loadClientKind } from './modes.ts';

/** Connects to a cluster, and resolves its mode and engine. `connectCluster` lists the errors. */
export function openCluster(options: OpenOptions): Promise<ClusterConnection> {
  return connectCluster(options, loadClientKind);
}

/** Opens a cluster while `use` runs. If `use` fails, the error gets the cause that the cluster shows. */
export async function withCluster<T>(
  options: OpenOptions,
  use: (cluster: ClusterConnection) => Promise<T>,
): Promise<T> {
  const cluster = await openCluster(options);
  try {
    return await use(cluster);
  } catch (error) {
    throw await explained(error, cluster);
  } finally {
    cluster.close();
  }
}
