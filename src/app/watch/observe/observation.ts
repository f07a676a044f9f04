import type { ClientKind } from '../../../cluster/client/client-rules.ts';
import type { ListedConflict } from '../../../cluster/client/listed-conflict.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { StaleRead } from '../../../verify/checkers/staleness/stale-reads.ts';
import type { Value } from '../../../verify/history/value.ts';
import type { Dot } from '../../../replication/causality/version-vector.ts';
import type { SeenTraffic } from './motion/seen-traffic.ts';

/** Everything that was seen of a cluster at one time. The picture draws nothing else. */
export interface Observation {
  readonly kind: ClientKind;
  readonly snapshot: Snapshot;
  /** The last operations since `up` or `reset`, the oldest first. */
  readonly operations: readonly SeenOperation[];
  readonly loadReads?: LoadReads | undefined;
  /** The most important first. */
  readonly keys: readonly SeenKey[];
  /** No node changed while the keys were read. Absent in replays. */
  readonly isAtRest?: boolean | undefined;
  /** The conflicts of the first of these keys. For each key, the newest comes first. */
  readonly conflicts: readonly ListedConflict[];
  /** The stores that `sink` fills inside the cluster's folder. Only labs read them. */
  readonly stores?: readonly SeenStore[];
  /** The recent messages, and those that are under way. Absent if it is not known when the poll was made. */
  readonly traffic?: SeenTraffic;
}

/** An operation of one of replab's clients. Its times are on the axis of the recording. */
export interface SeenOperation {
  /** Null: a command without `--as`. */
  readonly client: string | null;
  /** Null: a single command. */
  readonly load: string | null;
  /** The name of the operation in histories, such as `write`. */
  readonly f: string;
  readonly key: string | null;
  readonly input: Value;
  readonly startMs: number;
  /** Null while no end is recorded. */
  readonly answer: SeenAnswer | null;
  /** In slow motion: the node at which it waits for its answer. */
  readonly waitsAt?: NodeId;
  /** The write was acknowledged, and is known to be lost. */
  readonly isLost?: true;
  /** The time that last-write-wins compared, for a write that lost as soon as it was made. Only labs read it. */
  readonly timestamp?: number;
  /** The judge has called this read stale. */
  readonly stale?: StaleRead<SeenOperation>;
  /** The read would be stale, but the write that it has missed is lost. */
  readonly missesLostWrite?: boolean;
}

/** The newest reads of a load. */
export interface LoadReads {
  readonly load: string;
  readonly total: number;
  /** A lower bound, because the end of a history does not prove every stale read. */
  readonly stale: number;
  /** False if no acknowledged write among these operations could prove an old value stale, as while writes are refused. */
  readonly canFindStale: boolean;
  /** The reads that got several concurrent values. */
  readonly siblings: number;
  /** When the newest began; -Infinity if none was answered. */
  readonly lastMs: number;
}

export interface SeenAnswer {
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly value: Value;
  readonly endMs: number;
  readonly node: NodeId | null;
  /** The position of a write, or that at which a read was made. A write's can begin with its shard: `1=2@n2/7`. */
  readonly at: string | null;
  /** The nodes that took part, in modes that choose them for each key. */
  readonly replicas: readonly NodeId[];
  /** The new value of a counter. */
  readonly result?: string | null;
  /** For the write of a user with contexts: the last version of each maker that the user had seen. */
  readonly context?: readonly Dot[];
  /** The context as text from the history. A context of revisions has only this form. */
  readonly contextText?: string;
  /** The code of the error. */
  readonly error: string | null;
}

export interface SeenKey {
  readonly key: string;
  readonly shard: number;
  /** Why it was read: the caller has chosen it, a command has used it, or it was found at a node. */
  readonly reason: 'chosen' | 'used' | 'found';
  /** It is a row of an SQL table, or a cell of one. Commands and messages do not name it. */
  readonly isRow?: true;
  /** The name of a row or cell in a sentence, such as `the city of row 1 of users`. */
  readonly description?: string;
  /** For a chosen key in a mode with the setting `versions`: its value, and the number of nodes in the cluster. */
  readonly versioning?: { readonly rule: string; readonly nodes: number };
  /** A node is absent if it was not read. */
  readonly copies: Readonly<Record<NodeId, SeenCopy>>;
}

/**
 * A key at one node. `stored`: the node keeps the key. `deleted`: it keeps only a tombstone. `elsewhere`: it is no
 * home of the key. `hint`: it holds the values for a home. `answered`: the last answer to a client, which says nothing
 * about what the node stores now. `old`: the last values that were read or have arrived, but the node may have others
 * by now.
 */
export interface SeenCopy {
  readonly state: 'stored' | 'deleted' | 'elsewhere' | 'hint' | 'answered' | 'old';
  /** Empty if the key does not exist there. Several values are siblings. */
  readonly values: readonly string[];
  /** The version of each value, in modes that number the versions of a key. */
  readonly versions?: readonly Dot[];
  /** On a server with revisions, these stand for `versions`, in their short form. The winner is the last. */
  readonly revisions?: readonly string[];
  /** The time that last-write-wins compares, in ms. */
  readonly timestamp?: number;
  /** The time of the answer, on the axis of the snapshot. Absent if the node has given none about this key. */
  readonly answeredMs?: number;
}

/** A store of documents outside the cluster. */
export interface SeenStore {
  readonly name: string;
  /** The text of each document by its name, such as `users/1`. */
  readonly documents: ReadonlyMap<string, string>;
}

/** The current copies at the nodes that should have the key. */
export function listHomeCopies({ copies }: SeenKey): readonly (readonly [NodeId, SeenCopy])[] {
  return Object.entries(copies).filter(([, { state }]) => state === 'stored' || state === 'deleted');
}

/** Copies with the same values, and only those, have the same text. */
export function identifyCopy({ values }: Pick<SeenCopy, 'values'>): string {
  return JSON.stringify(values.toSorted());
}

/** The newest operation that is not part of a load. */
export function findLastCommand({ operations }: Observation): SeenOperation | undefined {
  return operations.findLast(({ load }) => load === null);
}

/** True if nothing has happened between two polls that would make what the first one showed old news. */
export function isSameEpisode(a: Observation, b: Observation): boolean {
  const stamp = (seen: Observation): string =>
    JSON.stringify([
      findLastCommand(seen)?.startMs,
      seen.snapshot.faults.map(({ id }) => id),
      seen.snapshot.nodes.map(({ state }) => state),
    ]);
  return stamp(a) === stamp(b);
}
