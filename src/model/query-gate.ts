import type { NodeId } from '../replication/node-id.ts';

/** A digest that is equal for requests which differ only in their values. */
export type RequestKind = string;

/** The `nth` request of this kind. */
export interface KindTarget {
  readonly kind: RequestKind;
  readonly nth: number;
}

/** The `nth` request that has none of these kinds. */
export interface OtherTarget {
  readonly except: readonly RequestKind[];
  readonly nth: number;
}

/** The requests that have to wait. `old` is each request on a connection that is older than the rule. */
export type GateTarget = KindTarget | OtherTarget | 'old' | 'all';

/** The gate of the proxy sees the requests of a user's server to these nodes. */
export interface GateRule {
  readonly nodes: readonly NodeId[];
  /** The gate ignores the processes below `drill`, such as probes, unless they are below `server` too. */
  readonly pids: { readonly drill: number; readonly server: number };
  /** Null: the gate only lists the kinds. */
  readonly holds: GateTarget | null;
}

export interface GateView {
  /** One for each request since the gate got a rule that holds nothing. */
  readonly kinds: readonly RequestKind[];
  /** The requests that the present rule has held. */
  readonly held: number;
  /** Those of `held` that were the first of their connection. */
  readonly logins: number;
  /** The requests that any rule has held, and that their client has not given up. */
  readonly waiting: number;
}
