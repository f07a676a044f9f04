/**
 * The interface between a replica and its *host*: a node's process, or the simulator. The host feeds the replica inputs
 * in *turns*: it calls `step` for a batch of inputs, commits the store once, and only then carries out the effects. For
 * example, the input `request` with a get yields the effect `reply`.
 */
import type { TraceEvent } from './events/event.ts';
import type { Rng } from '../lib/rng.ts';
import type { Entry } from './log/entry.ts';
import type { Configuration, Layout } from './layout.ts';
import type { MessageClass, Lane } from './messages/message-class.ts';
import type { DiskId, NodeId } from './node-id.ts';
import type { Epoch, Position } from './log/position.ts';
import type { Outcome, Request, RequestId } from './requests/request.ts';
import type { Store } from './store/store.ts';

/**
 * A replica is a state machine. One step reads and writes the store, and returns the effects that the host carries out
 * once the step is durable. It uses no clock, promise or callback: time and random numbers come from outside.
 */
export interface Replica<S extends ReplicaStatus = ReplicaStatus> {
  step(input: Input): readonly Effect[];
  /** Called after the last step before a commit. It writes what the steps have gathered, and has no effects. */
  finishTurn?(): void;
  /** Gets all effects of a turn, and may replace several messages to a node by one. */
  bundle?(effects: readonly Effect[]): readonly Effect[];
  status(): S;
}

/** Each step gets the time: `now` is the monotonic clock of this process, `wall` the calendar clock, both in ms. */
interface Timed {
  readonly now: number;
  readonly wall: number;
}

export type Input = Timed &
  (
    | { readonly type: 'start' }
    | MessageInput
    | { readonly type: 'request'; readonly id: RequestId; readonly request: Request }
    | { readonly type: 'timer'; readonly name: string }
    /**
     * Comes after the commit, with the entries that the turn appended or received. Only now may the replica send these
     * entries and answer what waited for them.
     */
    | { readonly type: 'appended'; readonly entries: readonly Entry[] }
    | { readonly type: 'operator'; readonly id: RequestId; readonly command: OperatorCommand }
  );

export interface MessageInput {
  readonly type: 'message';
  readonly from: NodeId;
  /** The sender's disk, and its count of starts, from its `hello`. A message counts only for the disk that sent it. */
  readonly disk: DiskId;
  readonly boot: number;
  readonly message: Message;
}

/** A message of a mode: its class, and the fields that the mode defines for that class. */
export interface Message {
  readonly class: MessageClass;
  /** Log entries. Pass the same array to all nodes that get the same entries: it is then encoded only once. */
  readonly entries?: readonly Entry[];
}

export type OperatorCommand =
  /** Lead under this epoch. The supervisor has already made the checks that the operator asked for. */
  | {
      readonly kind: 'promote';
      readonly epoch: Epoch;
      readonly settings?: Readonly<Record<string, string>>;
      /** For the first promotion and a forced one: ask for no votes, and make these disks the voters of their nodes. */
      readonly imposedVoters?: readonly DiskId[];
    }
  /** For every replica: the cluster should have these nodes from now on. It replaces `Boot.members`. */
  | { readonly kind: 'members'; readonly nodes: readonly NodeId[] }
  /** For every replica of a mode without a log. It replaces `Boot.options` and `Boot.layout`. */
  | ({ readonly kind: 'configure' } & Configuration)
  /**
   * Begin to copy what these nodes have and this one lacks; the status shows the progress under `id`. `collect`: then
   * remove the tombstones that are no longer needed.
   */
  | {
      readonly kind: 'repair';
      readonly id: string;
      readonly from: readonly NodeId[];
      readonly collect: boolean;
    }
  /** For a halted follower: go on after the entry that it cannot apply. The answer has the position of that entry. */
  | { readonly kind: 'skip' }
  /** For a leader: change these settings. They become a log entry, so that every replica learns them. */
  | { readonly kind: 'set'; readonly settings: Readonly<Record<string, string>> }
  /**
   * For a leader: hold new writes back for `forMs`, because another node will take over. The answer says where the log
   * ends. 0 ends the wait.
   */
  | { readonly kind: 'hold-writes'; readonly forMs: number }
  /**
   * Follow no epoch below `epoch`, under which another node will lead. A leader accepts this only while it holds
   * writes back and its log ends at `at`. For a follower, `at` is null.
   */
  | { readonly kind: 'promise'; readonly epoch: Epoch; readonly at: Position | null };

export type Effect =
  | { readonly type: 'send'; readonly to: NodeId; readonly lane: Lane; readonly message: Message }
  | { readonly type: 'reply'; readonly id: RequestId; readonly outcome: Outcome }
  /** Sets the timer of this name to `at`, a time of the clock `now`; null clears it. */
  | { readonly type: 'timer'; readonly name: string; readonly at: number | null }
  | ShutDownOrder
  | { readonly type: 'trace'; readonly event: TraceEvent };

/** The host has this node killed after `afterMs`, even if the sender has ended by then. */
export interface ShutDownOrder {
  readonly type: 'shut-down';
  readonly node: NodeId;
  readonly afterMs: number;
  readonly why: string;
}

/** All that a replica gets from its host when it is created. */
export interface Boot {
  /** Letters and digits that differ from cluster to cluster. The simulator has only one cluster, and leaves them out. */
  readonly clusterId?: string;
  readonly self: NodeId;
  /** All configured members in the order of their numbers, including this one. */
  readonly members: readonly NodeId[];
  readonly options: ModeOptions;
  /** Without it, all members keep keys, and have no regions. */
  readonly layout?: Layout;
  /** Code that the host loads for this mode alone. The mode defines its type. */
  readonly tools?: unknown;
  readonly store: Store;
  readonly rng: Rng;
}

/** Options as text, by name; each mode parses its own. Settings that changed on the running cluster are in the log. */
export type ModeOptions = Readonly<Record<string, string>>;

/** The status of a replica, as plain data. Each mode adds its own fields. */
export interface ReplicaStatus {
  /** The number of keys that have a value on this node. An attached server that has not counted them reports -1. */
  readonly keys: number;
  /** Nodes from which it has heard nothing for a while, so that they may have failed. */
  readonly suspects: readonly NodeId[];
  /** Why it serves nothing until an operator acts, as a clause after the node's name: `halted at …`. */
  readonly stopped: string | null;
  /** Writes that wait for other replicas. */
  readonly pending: number;
}
