import {
  connectCluster,
  type ClusterConnection,
  type OpenOptions,
} from '../cluster/client/cluster-connection.ts';
import { loadClientKind } from './modes.ts';

/** Connects to a cluster, and resolves its mode and engine. `connectCluster` lists the errors. */
export function openCluster(options: OpenOptions): Promise<ClusterConnection> {
  return connectCluster(options, loadClientKind);
}
