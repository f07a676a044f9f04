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

/**
 * The requests that have to wait. `old` is each request on a connection that is older than the rule. `unacknowledged`
 * repeats the last target with `nth`, but the packet loss begins before the client sends that request.
 */
export type GateTarget = KindTarget | OtherTarget | 'old' | 'all' | 'unacknowledged';

/** The gate of the proxy sees the requests of a user's server to these nodes. */
export interface GateRule {
  readonly nodes: readonly NodeId[];
  /** The gate ignores the processes below `drill`, such as probes, unless they are below `server` too. */
  readonly pids: { readonly drill: number; readonly server: number };
  /** Null: the gate only lists the kinds. */
  readonly holds: GateTarget | null;
  /** A connection loses all packets after its held request. With `all`, the open connections lose them at once. */
  readonly dropsPackets?: boolean | undefined;
  /**
   * The node gets the request that `holds` names, and the client gets nothing more on that connection. The request counts as
   * `held` once the node has answered. The next rule resets the connection.
   */
  readonly losesReply?: true;
}

export interface WaitingRequest {
  readonly forMs: number;
  /** It is the first request of its connection. */
  readonly isLogin: boolean;
  /** Null unless each request on its connection but the first has had this size, and has followed a pause. */
  readonly heartbeatBytes: number | null;
  /** The state of the client's socket, if its packets are lost. `keepaliveMs` is null unless that timer runs. */
  readonly loss: { readonly isAcknowledged: boolean; readonly keepaliveMs: number | null } | null;
}

export interface GateView {
  /** The requests of all clients so far, with or without a rule. */
  readonly requests: number;
  /** One for each request since the gate got a rule that holds nothing. */
  readonly kinds: readonly RequestKind[];
  /** The bytes of each of these requests. */
  readonly sizes: readonly number[];
  /** The requests that the present rule has held. */
  readonly held: number;
  /** Those of `held` that were the first of their connection, and cancel no query. */
  readonly logins: number;
  /** The requests that the present rule has ignored. */
  readonly fromProbes: number;
  /** The open connections on which Redis has refused a write since the gate saw a request there. */
  readonly readOnly: number;
  /** With `dropsPackets`: the time from the last of `held` until TCP keepalive fires on its socket; null without keepalive. */
  readonly keepaliveMs: number | null;
  /** The requests that any rule has held, and that their client has not given up. */
  readonly waiting: readonly WaitingRequest[];
}
