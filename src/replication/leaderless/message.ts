/**
 * The messages between the nodes of a leaderless cluster. A write is `store` and `stored`, a read is `fetch` and `fetched`,
 * and anti-entropy is `repair` and `repaired`. A response has the `id` of its request.
 */
import type { Hash48 } from '../../lib/hash.ts';
import type { DiskId, NodeId } from '../node-id.ts';
import type { Outcome, Request } from '../requests/request.ts';
import type { VersionVector } from '../causality/version-vector.ts';
import type { HashRange, PartDigest } from '../store/versions.ts';
import type { PartitionClock } from './partition-clocks.ts';
import type { KeyVersions } from './siblings.ts';

/**
 * Identifies an operation that waits for other nodes: `disk.boot.number`. It is never used again, so an answer to an
 * earlier incarnation of a node is never taken for an answer to the present one.
 */
export type OperationId = string;

/** One incarnation of a replica, from its creation to its end. */
export interface ReplicaIncarnation {
  readonly disk: DiskId;
  readonly boot: number;
  readonly startedAt: number;
}

export type LeaderlessMessage =
  /**
   * Both times come from the sender's monotonic clock. `startedAt` is the start of its replica. By `sentAt`, the
   * receiver ignores a heartbeat that a newer one has overtaken.
   */
  | { readonly class: 'heartbeat'; readonly sentAt: number; readonly startedAt: number }
  /**
   * Asks a replica of the key to join these versions with its own. `for`: the incarnation of the receiver that a write
   * is meant for. A node that starts later was down at the time of the write, so it must not get the write from a
   * queue. Any incarnation accepts `read-repair`, and null, which means that the sender has not heard the receiver yet.
   */
  | {
      readonly class: 'store';
      readonly id: OperationId;
      readonly for: ReplicaIncarnation | 'read-repair' | null;
      readonly key: string;
      readonly versions: KeyVersions;
    }
  /** Asks a fallback node to keep these versions as a hint for `home`, a replica that is suspected to be down. */
  | {
      readonly class: 'hint';
      readonly id: OperationId;
      readonly for: ReplicaIncarnation | null;
      readonly home: NodeId;
      readonly key: string;
      readonly versions: KeyVersions;
    }
  /** Delivers hints to the replica that they are meant for. */
  | {
      readonly class: 'handoff';
      readonly id: OperationId;
      readonly for: ReplicaIncarnation;
      readonly rows: readonly KeyRow[];
    }
  | {
      readonly class: 'repair';
      readonly id: OperationId;
      /** The number of the sender's layout (its list of the cluster's nodes). */
      readonly layout: number;
      readonly question: RepairQuestion;
    }
  /** `answer` is null if the two nodes have different layouts. */
  | { readonly class: 'repaired'; readonly id: OperationId; readonly answer: RepairAnswer | null }
  /** Confirms that the versions of the message with this id are durable at the sender. */
  | { readonly class: 'stored'; readonly id: OperationId }
  /** With `hints`, it asks a fallback node for its hints. */
  | { readonly class: 'fetch'; readonly id: OperationId; readonly key: string; readonly hints?: true }
  | { readonly class: 'fetched'; readonly id: OperationId; readonly versions: KeyVersions }
  /**
   * Asks a replica of the key to carry out a write, because the sender does not store the key, or its disk is full.
   * `number` ascends within one boot of the sender, so that the receiver can ignore a duplicate. Only the incarnation
   * `for` accepts the message, because a later one cannot know which writes the earlier one carried out.
   */
  | {
      readonly class: 'forward';
      readonly id: OperationId;
      readonly number: number;
      readonly for: ReplicaIncarnation;
      readonly request: Request;
      readonly withinMs: number;
    }
  | { readonly class: 'forwarded'; readonly id: OperationId; readonly outcome: Outcome };

type KeyRow = readonly [key: string, versions: KeyVersions];

/** The levels of the hash tree are the root, partitions, buckets and keys. Partitions and buckets are ranges. */
export type RepairQuestion =
  | { readonly about: 'root'; readonly hash: Hash48 }
  /** A partition comes with the sender's digest of it. */
  | { readonly about: 'ranges'; readonly ranges: readonly (HashRange & { readonly digest?: Hash48 })[] }
  | { readonly about: 'keys'; readonly hashes: readonly Hash48[] };

/** An answer may cover only the first ranges or keys of its question. */
export type RepairAnswer =
  /** Null: the roots are equal. */
  | { readonly about: 'root'; readonly partitions: readonly PartDigest[] | null }
  | { readonly about: 'ranges'; readonly ranges: readonly RangeAnswer[] }
  | {
      readonly about: 'keys';
      /** How many of the hashes in the question `rows` covers. */
      readonly answered: number;
      readonly rows: readonly KeyRow[];
      /** For each partition, the clock that covers its collected tombstones. */
      readonly floors: Readonly<Record<number, VersionVector>>;
    };

export interface RangeAnswer {
  /** The width of the parts; 1 if they are single keys. */
  readonly step: number;
  /** Null: the digests are equal. */
  readonly parts: readonly PartDigest[] | null;
  /** Present if the range is a whole partition. */
  readonly clock?: PartitionClock;
}

export type MessageOf<C extends LeaderlessMessage['class']> = Extract<LeaderlessMessage, { class: C }>;

/** The origin of an operation: a client of this node, or the node that forwarded it. */
export type Asker =
  | { readonly kind: 'client'; readonly id: number }
  | { readonly kind: 'node'; readonly node: NodeId; readonly id: OperationId };
