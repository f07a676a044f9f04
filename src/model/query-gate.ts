import type { NodeId } from '../replication/node-id.ts';

/** The `nth` request of a connection, but only after `skip` other connections have made theirs. */
export interface RequestPlace {
  readonly nth: number;
  readonly skip: number;
}

/** The gate of the proxy counts the requests on each connection of a client to these nodes. */
export interface GateRule {
  readonly nodes: readonly NodeId[];
  /** The request that has to wait. Null: the gate only counts. */
  readonly holds: RequestPlace | null;
}

export interface GateView {
  /** The requests of each connection since the gate got its rule, in the order of their first ones. */
  readonly requests: readonly number[];
  /** The requests that wait, also because of earlier rules. */
  readonly held: number;
}
