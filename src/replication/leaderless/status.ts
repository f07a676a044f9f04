import type { Hash48 } from '../../lib/hash.ts';
import type { NodeId } from '../node-id.ts';
import type { ReplicaStatus } from '../protocol.ts';

export interface LeaderlessStatus extends ReplicaStatus {
  /** The number of versions that the node has made since its replica started. */
  readonly written: number;
  /** How often a read has brought this node versions that it lacked, since its replica started. */
  readonly repairs: number;
  /** The peers that the node has heard since its replica started. It cannot know yet whether the others live. */
  readonly heard: readonly NodeId[];
  /**
   * For each peer, a digest of the keys that belong to both nodes. Two nodes have the same versions of these keys if
   * their digests for each other are equal.
   */
  readonly shared: Readonly<Record<NodeId, Hash48>>;
}
