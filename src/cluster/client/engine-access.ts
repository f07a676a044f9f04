import type { ClusterConnection } from './cluster-connection.ts';
import type { ClientTarget } from './cluster-view.ts';
import type { NodeConnection } from './node-connection.ts';

/** The way in which clients talk to the nodes of an engine. */
export interface EngineAccess {
  /** The connection opens with its first operation. */
  connect(cluster: ClusterConnection, target: ClientTarget): NodeConnection;
}
