import type { SharingStatus } from '../agreement.ts';

/** The status of a database server in a cluster without a leader. */
export interface QuorumStatus extends SharingStatus {
  /** False while the digests and the counts do not cover all of the server's data yet. */
  readonly isAudited: boolean;
  /** The number of keys that have several values on this server. */
  readonly siblings: number;
  /** The number of writes that the server has stored. Only its growth has a meaning. */
  readonly stored: number;
}
