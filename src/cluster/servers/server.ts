/**
 * The contract with which an engine lets replab run its database servers. The engine implements two interfaces, and gets two:
 *
 *     ServerRecipe     how to start a server; for example, run `initdb` on an empty disk, and then `postgres -D …`
 *     ServerControl    the supervisor's connection to a running server: its status and its settings
 *     ServerNode       the facts that the recipe gets for a start: the directory, the ports, the node to follow
 *     ServerView       the part of these facts that the control gets
 */
import type { Durability, ServerConfig } from '../../model/spec.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ModeOptions, ReplicaStatus } from '../../replication/protocol.ts';
import type { EmitEvent } from '../../replication/events/event.ts';
import type { Endpoint } from '../state/attachment.ts';
import type { Installation } from './kind.ts';
import type { BaselineControl } from './baseline-control.ts';
import type { ServerPace } from './lagging.ts';
import type { Repeated, SuspectRead } from '../../wire/reads/read.ts';

/** An engine has one recipe for each mode. `process/server-process.ts` carries it out. */
export interface ServerRecipe<C extends ServerControl = ServerControl> {
  /**
   * The listeners that all other nodes reach at one address, by name. Each gets a port in `ports`, and a *hub*: a port of the
   * proxy that finds out which node calls. An engine that takes one address for each peer uses `peers` instead.
   * The name `peer` marks a service without a login: its hub lets only nodes through.
   */
  readonly services?: readonly string[];
  /** The name of a port in `ports` that only other nodes call. The links in `peers` then lead there. */
  readonly peerService?: string;
  /** The programs dial from `sourceAddressOf` their node, which spares a hub the search for the calling process. */
  readonly dialsFromOwnAddress?: boolean;
  /** The programs refuse to run as root, so they run as another user then. */
  readonly refusesRoot?: true;
  /** The signal for an orderly end. */
  readonly stopSignal: 'SIGINT' | 'SIGTERM' | 'SIGKILL';
  /**
   * Makes the directory ready before each start: it may create the data, copy them from `source`, or rewind them. A
   * kill can end it at any point, and the next call must cope with what is left.
   */
  prepare(node: ServerNode): Promise<ServerCommands>;
  /** Runs after the server has been started. Until it resolves, the hubs of the node refuse calls. */
  awaitServices?(node: ServerNode): Promise<void>;
  /** True while a server cannot answer because it misses other nodes. It counts as started without an answer then. */
  missesPeers?(node: ServerNode): boolean;
  /** The reason, if this error of a starting server shows that it will never answer. */
  explainFailedStart?(node: ServerNode, error: unknown): string | undefined;
  /** Opens no connection yet. */
  control(node: ServerView): C;
  /** Removes what a killed server leaves outside its directory, such as shared memory. Another process may call it. */
  cleanUp?(dir: string): Promise<void>;
}

export interface ServerCommands {
  /** The program and its arguments. It must stay in the foreground. Its output goes to the log of the node. */
  readonly server: readonly string[];
  /** Further programs of the node, such as a Sentinel. They pause and die together with the server. */
  readonly companions?: readonly (readonly string[])[];
}

/** The part of a node's facts that changes while it runs. */
export interface ServerSetting extends ServerPace {
  readonly members: readonly NodeId[];
  /** The options in force. */
  readonly options: ModeOptions;
  /** The id of the cluster's data, which each `reset` renews. Absent for an attached server. */
  readonly incarnation?: string;
  /** The user's settings of all servers. */
  readonly config?: ServerConfig | undefined;
  /** The port on 127.0.0.1 of the link to each other node. It leads to its `peerService`, or else to its `endpoint.port`. */
  readonly peers: Readonly<Record<NodeId, number>>;
  /** The ports on 127.0.0.1 at which all nodes reach a service of a node, by node and service. It includes this node. */
  readonly hubs: Readonly<Record<NodeId, Readonly<Record<string, number>>>>;
}

/** A server, as its probes see it. replab may not have started it: then `isAttached` is true, and probes only read. */
export interface ServerView {
  readonly id: NodeId;
  /** The server's own address, which bypasses the proxy. */
  readonly endpoint: Endpoint;
  /** The port of each of `ServerRecipe.services`. The service `server` has the port of `endpoint`. */
  readonly ports: Readonly<Record<string, number>>;
  readonly isAttached: boolean;
  readSetting(): ServerSetting;
  /** The node that a server means by an address in its settings; null if it is none of the cluster. */
  findNode(host: string, port: number): NodeId | null;
  /** Adds an event of this node to the events of the cluster. */
  readonly note: EmitEvent;
}

export interface ServerNode extends ServerView {
  /** The directory of the disk. It exists, and it is empty for a new disk. */
  readonly dir: string;
  /** The file to which the output of the server goes. Before the offset `logStart`, it has that of earlier starts. */
  readonly logFile: string;
  readonly logStart: number;
  readonly installation: Installation;
  readonly durability: Durability;
  /** The cluster is new or was reset, and all nodes start together, with empty disks or those of the baseline. */
  readonly isFirstStart: boolean;
  /**
   * The node to follow. Null: start as the disk says; with an empty disk, or if `leads` is true, as the leader. A node
   * with data that `source` lacks discards them, if the links let it and `rejoin` is not `refuse`. Otherwise it starts
   * as a follower that makes no progress.
   */
  readonly source: NodeId | null;
  /** The supervisor regards this node as the leader. */
  readonly leads: boolean;
  /** Aborts when the node is killed. */
  readonly signal: AbortSignal;
  /** The port on 127.0.0.1 at which clients reach this server through the proxy. */
  readonly linkPort: number;
  /** With false, the addresses of this node refuse new clients, and cluster addresses let them wait. Open connections stay. */
  admitClients(admits: boolean): Promise<void>;
  /** Resolves when another node serves. Rejects if that node is down or fails to start. */
  awaitNode(id: NodeId): Promise<void>;
  /** False while a fault cuts the links between this node and another one, or while that one does not run. */
  reaches(id: NodeId): boolean;
  /** Runs a program as the user of the server, and returns its output. Rejects if it fails. It dies with the node. */
  run(command: readonly string[], options?: RunOptions): Promise<string>;
}

export interface RunOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
  /** Ends the program before the node ends. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * The supervisor's direct connection to a server. Each method rejects if the server cannot be reached, and the next
 * call connects again. A slow method must not delay `status`. Each mode extends this interface.
 */
export interface ServerControl<S extends ReplicaStatus = ReplicaStatus> {
  /** The server counts as started once this resolves. It must be cheap: the supervisor calls it 5 times a second. */
  status(): Promise<S>;
  /** Runs once after each start, before clients get to the server: it creates replab's table, or begins to follow. */
  begin?(node: ServerNode): Promise<void>;
  /** Puts `readSetting()` into force. Called after `begin`, and after each change of the options, the members or the pace. */
  configure(): Promise<void>;
  /** Runs before the signal for an orderly end. If it fails, the server is killed instead. */
  prepareStop?(): Promise<void>;
  readonly baseline?: BaselineControl;
  /** At a leader: repeats a read of a replica, and compares the rows. It writes nothing, and keeps no lock. */
  repeatRead?(read: SuspectRead): Promise<Repeated>;
  /**
   * A hash of all data of the users that does not depend on their order on disk, and the number of keys. Absent if
   * `status` has both.
   */
  digest?(): Promise<ServerDigest>;
  close(): void;
}

export interface ServerDigest {
  readonly value: string;
  readonly keys: number;
}
