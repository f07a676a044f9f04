// Keeps a few past digests (hashes of all data). A lagging follower is never at the leader's position, so the two must
// be compared at a past one. For each power of two, a replica keeps the digest at the newest index that is an odd
// multiple of it. At entry 13, the powers 1, 2, 4 and 8 give the digests at 13, 10, 12 and 8. A follower at entry 11
// has those at 11, 10, 4 and 8, so both have 10.
//
// The positions depend only on the index, and not on how entries were batched. Two replicas that are d entries apart
// share one within 2d entries of the slower replica, and a million entries need 20 digests.
import type { Entry } from '../../log/entry.ts';
import type { Digest } from '../../store/store.ts';
import type { PastDigest } from '../status.ts';

export class PastDigests {
  /** By the largest power of two that divides the index. */
  readonly #byPower = new Map<number, PastDigest>();

  /** `digest` is that of the state right after `entry`. */
  add({ at: { index }, chain }: Entry, digest: Digest): void {
    this.#byPower.set(index & -index, { digest, chain });
  }

  list(): readonly PastDigest[] {
    return [...this.#byPower.values()];
  }
}
