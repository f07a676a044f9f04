import type { NodeId } from '../replication/node-id.ts';

/** The gate of the proxy counts the requests on each connection of a client to these nodes. */
export interface GateRule {
  readonly nodes: readonly NodeId[];
  /** This request of each connection waits until the next rule. Null: the gate only counts. */
  readonly nth: number | null;
}

/** The counts since the gate got its rule. */
export interface GateView {
  /** The requests of the busiest connection. */
  readonly mostRequests: number;
  /** The connections whose request waits. */
  readonly held: number;
}
