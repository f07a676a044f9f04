/**
 * The contract through which the supervisor runs nodes, whether they are built-in or the servers of a real engine:
 *
 *     const process = runner.start(…)    a process exists, but has no role yet
 *     await process.boot(init)           it serves, and reports its ports
 *     await process.probe(500)           its status, or null after 500 ms
 *     await process.stop()
 *
 * *Conditions* are the effects of the faults on a node, such as a clock skew. Their *hits* count how often each had an effect.
 */
import type { ProcessIdentity, ProcessState } from '../os/process-identity.ts';
import type { NodeConditions } from '../../faults/conditions.ts';
import type { MemberAddresses, NodeInit, NodeReport } from '../../node/process/ipc.ts';
import type { ConditionHits } from '../../faults/machine.ts';
import type { DiskId, NodeId } from '../../replication/node-id.ts';
import type { OperatorCommand, ShutDownOrder } from '../../replication/protocol.ts';
import type { EmitEvent } from '../../replication/events/event.ts';
import type { Outcome } from '../../replication/requests/request.ts';
import type { StoreErrorCode } from '../../node/store/store-error.ts';
import { nothingSynced, type LostUnsynced, type Synced } from '../../node/store/disk-files.ts';
import type { ServerControl } from './server.ts';

export { nothingSynced, type LostUnsynced, type Synced };

export interface NodeRunner {
  /** A node has this long from the start of its process until it serves. */
  readonly bootMs: number;
  readonly disk: EngineDisk;
  /** The services of each node that need a hub: one port of the proxy at which all other nodes reach the service. */
  readonly services?: readonly string[] | undefined;
  /** See `ServerRecipe.dialsFromOwnAddress`. */
  readonly dialsFromOwnAddress?: boolean | undefined;
  /** Called when the cluster serves, after `up` and after `reset`. */
  onServing?(): void;
  /** Starts the process of a node. Where the system can do it, the process dies with its parent. Throws `node-failed`. */
  start(options: NodeStart): NodeProcess;
}

/**
 * Operations on the files of a node's disk, whose content only the engine knows. No process may write to the disk meanwhile,
 * except during `sync`: either none has it open, or the process is stopped. A copy is durable when the call returns.
 */
export interface EngineDisk {
  /**
   * Copies a disk to an empty directory, and returns its size in bytes. `as`: the id of the new disk; null: the same id.
   */
  copy(from: string, to: string, as: DiskId | null): Promise<number>;
  /** Fsyncs everything that is on the disk now, even while a process writes. `loseUnsynced` needs the result. */
  sync(dir: string): Promise<Synced>;
  /** Copies a disk without the data that were not fsynced. If all were, it copies nothing. */
  loseUnsynced(
    what: { readonly from: string; readonly synced: Synced },
    copy: { readonly to: string; readonly as: DiskId },
  ): Promise<LostUnsynced>;
}

export interface NodeStart {
  readonly node: NodeId;
  /** The output of the process is appended to this file. */
  readonly logFile: string;
  /** Set in the environment of the process, so that leftover processes can be found (`markVariable`). */
  readonly mark: string;
  readonly onEvent: EmitEvent;
  /** Other nodes may call these services from now on, although the node does not serve clients yet. */
  onServices?(ports: Readonly<Record<string, number>>): void;
  /** The links of other nodes lead to this port from now on, although the node does not serve clients yet. */
  admitPeers?(replicationPort: number): Promise<void>;
  /** With false, the addresses of the node refuse new clients until true or the next start. Never rejects. */
  admitClients?(admits: boolean): Promise<void>;
  /** The node asks for the end of a node: of another one, or of itself. */
  onShutDown(order: ShutDownOrder): void;
}

/**
 * The supervisor's handle on a running node. Requests have deadlines, because a process may be stopped, busy or dying.
 * Signals go to exactly this process, or to none.
 */
export interface NodeProcess {
  /** Null for a server that runs elsewhere. */
  readonly identity: ProcessIdentity | null;
  /** Resolves when the process has ended, for whatever reason. Never rejects. */
  readonly exited: Promise<NodeExit>;
  /** The connection to the server of a real engine; null while it does not serve. */
  readonly control?: ServerControl | null;
  /** Gives the process its role as a node, and resolves when it serves. Rejects with the reason if it fails before that. */
  boot(init: NodeInit): Promise<NodeReady>;
  /** Null when the node has not answered within the deadline. */
  probe(deadlineMs: number): Promise<ProbeReport | null>;
  /** The time when the oldest unanswered probe was sent (`performance.now`); null when the node has answered all. */
  silentSince(): number | null;
  /** For servers, whose digests read all data: probes leave them out until this is called with false. */
  holdDigests?(isHeld: boolean): void;
  /** The error with which a server answered the last probe; null after a status, and after silence. */
  probeError?(): string | null;
  /** Null when the node has not answered within the deadline. The outcome is unknown then. */
  operate(command: OperatorCommand, shard: number, deadlineMs: number): Promise<Outcome | null>;
  /**
   * Applies new conditions, and returns the hits under the old ones. Null when the node has not answered within the
   * deadline: a stopped process applies them when it runs again.
   */
  condition(conditions: NodeConditions, deadlineMs: number): Promise<ConditionHits | null>;
  /** Lets a server put its `ServerPace` into force, and waits for that until the deadline. */
  changePace?(deadlineMs: number): Promise<void>;
  /** Tells the node which nodes the cluster has now. A stopped process learns it when it runs again. */
  changeMembers(addresses: MemberAddresses): void;
  /** The state that the operating system shows; null once the process has ended. */
  state(): ProcessState | null;
  /**
   * Asks the node to stop, then sends SIGTERM, then SIGKILL. Resolves when the process has ended. It first resumes a paused
   * process, on which only SIGKILL has an effect.
   */
  stop(): Promise<void>;
  /** Sends SIGKILL. */
  kill(): Promise<void> | void;
  /**
   * Stops the node but not its process: open requests are answered, and the store is closed. `boot` can then start it
   * again, even as another node. False when it has not answered within the deadline.
   */
  halt(deadlineMs: number): Promise<boolean>;
  /** Sends SIGSTOP to every process of the node. Resolves when the operating system shows them as stopped. */
  pause(): Promise<void>;
  resume(): Promise<void>;
}

type OfBuiltInNodes = 'memory' | 'clockErrorMs' | 'waiting' | 'dropped';

/** The answer to a probe. Some facts are not known of a real engine. */
export type ProbeReport = Omit<NodeReport, OfBuiltInNodes> & {
  readonly [K in OfBuiltInNodes]: NodeReport[K] | null;
};

/** The reason why a node could not start. */
export class BootError extends Error {
  override name = 'BootError';
  /** The reason why its data cannot be used; null if the start failed for another reason. */
  readonly store: StoreErrorCode | null;

  constructor(message: string, store: StoreErrorCode | null) {
    super(message);
    this.store = store;
  }
}

export interface NodeReady {
  readonly boot: number;
  /** Only a server that runs elsewhere has another host than 127.0.0.1. */
  readonly host?: string;
  readonly replicationPort: number;
  readonly clientPort: number;
  /** The ports of the requested `listeners`, by name. */
  readonly listenerPorts: Readonly<Record<string, number>>;
  /** The ports of a real engine's services, by name. */
  readonly servicePorts?: Readonly<Record<string, number>>;
}

export interface NodeExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** The reason that the process itself gave; null when it gave none. */
  readonly reason: string | null;
}
