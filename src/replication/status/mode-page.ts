/**
 * What a mode tells the code that evaluates a recorded run, such as the HTML page of `replab report`: which numbers to
 * plot, which writes were lost, and why writes were blocked. Single-leader replication, for example, plots the lag of each
 * follower.
 */
import type { ShownReplica } from './observer.ts';
import type { SeenEvent } from '../events/event.ts';
import type { NodeId } from '../node-id.ts';
import type { ModeOptions } from '../protocol.ts';

export interface ModePage {
  readonly gauges: readonly Gauge[];
  /** True if the replica leads. Modes without leaders do not have this function. */
  isLeading?(replica: ShownReplica): boolean;
  /** True if two nodes that lead the same shard at the same time are a split brain. */
  readonly hasOneLead?: true;
  /** The acknowledged writes that a snapshot calls lost, also those of clients without a history. */
  countLost?(snapshot: object): number;
  createLossFinder?(incarnation: RecordedIncarnation): LossFinder;
  /** True if followers pass the writes of clients on to their leader. */
  readonly forwardsWrites?: boolean;
  /** Why a running node cannot get a write acknowledged; null if it can. Absent if a write needs no other node. */
  findWriteObstacle?(situation: WriteSituation): WriteObstacle | null;
}

/** The cluster at one moment, as the node that should take a write sees it. */
export interface WriteSituation {
  readonly node: NodeId;
  readonly members: readonly NodeId[];
  /** The other nodes that have a process, and those of them that can confirm a write of `node`. */
  readonly alive: readonly NodeId[];
  readonly reached: readonly NodeId[];
  /** The nodes whose heartbeats arrive. A fault can hold back their writes, and still let heartbeats pass. */
  readonly heard: readonly NodeId[];
  readonly options: ModeOptions;
  /** The last known fields of the replicas; any of them may be missing. */
  readonly replicas: Readonly<Record<NodeId, ShownReplica>>;
  /** Null in a cluster without regions. */
  regionOf(node: NodeId): string | null;
  /** The time in ms that faults add to the confirmation of a node in `reached`. */
  measureRoundTrip(node: NodeId): number;
}

export interface WriteObstacle {
  /** A few words, such as `no majority`. */
  readonly why: string;
  /**
   * The two clauses of `status`, such as `writes are blocked` and `n1 waits for a synchronous follower`. Absent if the
   * obstacle is only predicted, or stops only some writes. `status` then does not show it.
   */
  readonly notice?: { readonly effect: string; readonly cause: string };
  /** The cause is in the node itself, so it does not help to start nodes or to heal faults. */
  readonly isInternal?: true;
  /** replab cannot tell whether it holds. */
  readonly isUncertain?: true;
  /** Only the clients that ask for a confirmation by followers are blocked, as replab's own are. */
  readonly isOptIn?: true;
  /** Writes stop only after this time. */
  readonly afterMs?: number;
  /** Writes go on after this time. */
  readonly forMs?: number;
}

/** `blocked` writes wait, and may take effect later. `refused` ones fail at once. */
export function describeObstacle(
  why: string,
  writesAre: 'blocked' | 'refused',
  cause: string,
): Required<Pick<WriteObstacle, 'why' | 'notice'>> {
  return { why, notice: { effect: `writes are ${writesAre}`, cause } };
}

/** A recording between two resets. */
export interface RecordedIncarnation {
  readonly events: readonly SeenEvent[];
  readonly snapshots: readonly { readonly tMs: number }[];
  readonly writes: readonly PlacedWrite[];
}

/** An acknowledged write, with its position as a history has it, and its times on the recording clock. */
export interface PlacedWrite {
  readonly f: string;
  readonly at: string;
  readonly floor?: number | undefined;
  readonly startMs: number;
  readonly endMs: number;
}

/** `how` has a few words. `doubtful`: a new leader may lack the write. `unknown`: the recording says nothing about it. */
export type LossFinder = (
  write: PlacedWrite,
) =>
  | { readonly outcome: 'lost'; readonly how: string }
  | { readonly outcome: 'kept' | 'doubtful' | 'unknown' };

/** A number of each replica that changes over time. */
export interface Gauge {
  readonly title: string;
  readonly unit: string;
  /** The path to the number in the fields of a replica, such as `['hints', 'held']`. */
  readonly path: readonly string[];
}

export function createGauge(title: string, unit: string, path: readonly string[]): Gauge {
  return { title, unit, path };
}

/** Null: not known. */
export function readGauge({ path }: Gauge, replica: ShownReplica): number | null {
  const value = path.reduce<unknown>((inner, name) => (inner as ShownReplica | null)?.[name], replica);
  return typeof value === 'number' ? value : null;
}
