/**
 * The messages between the supervisor (`host.ts`) and the proxy's thread (`worker.ts`). For example, the request
 * `{ id: 7, method: 'discard', params: 'n1' }` gets `{ type: 'result', id: 7, result: { frames: 2, bytes: 180 } }`.
 *
 * The proxy has three kinds of listeners. A link is the path from one node, or from the clients, to one node. An entrance is
 * an address of the cluster, which follows a route to the leader or the followers. A hub is one address of a node for all
 * other nodes. The hits of a fault are the counts of the traffic that it has affected.
 */
import type { ClientEndpoint, LinkId } from '../../model/link-endpoint.ts';
import type { HitView, LinkView } from '../../model/snapshot.ts';
import type { ActiveFault } from '../../faults/fault.ts';
import type { RecordingTarget } from '../../node/process/recording/journal.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { AddressBehaviour, AddressConnections } from '../../model/address.ts';
import type { TrapView } from '../../model/commit.ts';
import type { GateRule, GateView } from '../../model/query-gate.ts';
import type { TracePage, TraceProgress } from '../../model/trace.ts';
import type { CommitNotice } from '../../wire/commit-watch.ts';
import type { WireProtocol } from '../../wire/conversation.ts';
import type { ReadReport } from '../../model/read-report.ts';
import type { Repeated, SuspectRead } from '../../wire/reads/read.ts';

/** A link to open. `latencyMs` is the distance between its ends in each direction, for the link's life (default 0). */
export interface OpenLink extends LinkId {
  readonly latencyMs?: { readonly forward: number; readonly back: number };
  /** The nodes are those of a real engine: both directions carry bytes of a protocol that the proxy does not know. */
  readonly isStream?: boolean;
  /** A cut drops the frames of this link, as a loss of 100% does. Those that a delay already has in flight arrive. */
  readonly cutsDrop?: boolean;
  /** On a link of clients: the protocol in which the proxy finds commits. Without it, the proxy reads nothing. */
  readonly wire?: WireProtocol | undefined;
}

/** The ports of a running node, on 127.0.0.1. */
export interface UpstreamPorts {
  /** Only a server that runs elsewhere has another host. */
  readonly host?: string;
  /** Both are null while the node starts, and only its hubs lead to it. */
  readonly replicationPort: number | null;
  /** Also null while the node takes no new clients. */
  readonly clientPort: number | null;
  /** The ports for clients in a region, by region. Clients of other regions use `clientPort`. */
  readonly listenerPorts?: Readonly<Record<string, number>>;
  /** The ports that the hubs of the node lead to, by service. */
  readonly servicePorts?: Readonly<Record<string, number>>;
}

export interface OpenEntrance {
  readonly from: ClientEndpoint;
  /** Absent or 0: any port. */
  readonly port?: number;
  /** The port must be able to refuse connections, because its route may be `pinned` at a node that is down. */
  readonly mayRefuse?: boolean;
}

export interface EntranceRoute {
  /** The best first. A new connection goes to the first that takes clients. */
  readonly nodes: readonly NodeId[];
  /** For an address of the followers: new connections go to the nodes in turn. */
  readonly spreads?: boolean;
  /** New connections go only here, whatever `nodes` says. While the node is down, the port refuses them. */
  readonly pinned?: { readonly node: NodeId; readonly isDown: boolean };
  /** Nodes besides `nodes` whose open connections are left alone. */
  readonly spared?: readonly NodeId[];
  /** What happens to the open connections at all other nodes, such as a former leader. The default is `close`. */
  readonly old?: AddressBehaviour['kind'];
}

/** How many links a fault acts on, and how many open connections they have. */
export interface Reach {
  readonly links: number;
  readonly connections: number;
}

/** The effects of a change of faults. */
export interface FaultsSet {
  /** How many links now have other faults on one of their flows than before. */
  readonly links: number;
  /** How many open connections those links have. */
  readonly connections: number;
  /** The reach of each fault in force now, by id. */
  readonly reach: Readonly<Record<string, Reach>>;
  /** The traps in force before the change, by id. */
  readonly traps: Readonly<Record<string, TrapView>>;
  /**
   * The hits of each fault in force before or after the change, by id. The counts are final for the faults that ended.
   */
  readonly hits: Readonly<Record<string, HitView>>;
}

/**
 * Frames and bytes that a dead machine had sent and the proxy still had. Bytes in the buffers of the kernel are lost
 * too, but not counted.
 */
export interface LostInFlight {
  readonly frames: number;
  readonly bytes: number;
}

export interface ProxyCounters {
  readonly addressConnections: AddressConnections;
  readonly links: readonly LinkView[];
  readonly traps: Readonly<Record<string, TrapView>>;
  /** The hits of each fault in force, by id. */
  readonly hits: Readonly<Record<string, HitView>>;
}

/** The requests that the host can send to the worker. */
export interface ProxyMethods {
  /** Returns the ports by link name. `maxClients` limits the connections of clients, on all links together. */
  open: {
    params: {
      readonly links: readonly OpenLink[];
      readonly maxClients: number;
      readonly recording?: RecordingTarget | undefined;
    };
    result: Readonly<Record<string, number>>;
  };
  openEntrances: {
    params: {
      readonly entrances: readonly OpenEntrance[];
      readonly waitMs: number;
      readonly speaksResp: boolean;
    };
    result: readonly number[];
  };
  openHubs: {
    params: {
      readonly node: NodeId;
      readonly services: readonly string[];
      readonly wanted?: Readonly<Record<string, number>> | undefined;
      /** Each node dials from `sourceAddressOf` its id, so all other callers are clients. */
      readonly dialsFromOwnAddress?: boolean | undefined;
    };
    result: Readonly<Record<string, number>>;
  };
  identify: { params: { readonly node: NodeId; readonly pids: readonly number[] }; result: null };
  route: { params: readonly EntranceRoute[]; result: null };
  upstream: { params: { readonly node: NodeId; readonly ports: UpstreamPorts | null }; result: null };
  setFaults: { params: readonly ActiveFault[]; result: FaultsSet };
  discard: { params: NodeId; result: LostInFlight };
  closeLinks: { params: NodeId; result: null };
  counters: { params: null; result: ProxyCounters };
  setGate: { params: GateRule | null; result: null };
  viewGate: { params: null; result: GateView };
  switchTrace: { params: boolean; result: null };
  readTrace: { params: null; result: TracePage };
  viewTrace: { params: null; result: TraceProgress };
  startReads: { params: readonly string[]; result: null };
  stopReads: { params: null; result: ReadReport };
  forgetWrites: { params: null; result: null };
  settleRead: { params: { readonly suspect: number; readonly repeated: Repeated }; result: null };
  close: { params: null; result: null };
}

export type ProxyMethod = keyof ProxyMethods;

export type ToProxy = {
  [M in ProxyMethod]: { readonly id: number; readonly method: M; readonly params: ProxyMethods[M]['params'] };
}[ProxyMethod];

export type FromProxy =
  | { readonly type: 'ready' }
  | { readonly type: 'notice'; readonly notice: CommitNotice }
  | { readonly type: 'suspect'; readonly suspect: number; readonly read: SuspectRead }
  | { readonly type: 'result'; readonly id: number; readonly result: ProxyMethods[ProxyMethod]['result'] }
  | { readonly type: 'error'; readonly id: number; readonly error: Error };
