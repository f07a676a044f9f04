import {
  connectCluster,
  type ClusterConnection,
  type OpenOptions,
} from '../cluster/client/cluster-connection.ts';
import { loadClientKind } from './modes.ts';
import { refuseNewerKind } from '../engines/engines.ts';

/** Connects to a cluster, and resolves its mode and engine. `connectCluster` lists the errors. */
export function openCluster(options: OpenOptions): Promise<ClusterConnection> {
  return connectCluster(options, async (spec) => {
    refuseNewerKind(spec.name, spec);
    return await loadClientKind(spec);
  });
}
