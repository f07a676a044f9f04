/**
 * Counts the writes that lose a conflict under a rule that keeps no siblings. n1 has "Oslo", and n2 has the newer
 * "Lima", which was written without knowledge of "Oslo". Under `lww` (last write wins), their *join* (merge) keeps
 * "Lima", with a version vector that covers both. Afterwards it looks like an ordinary overwrite, so only the node that
 * makes the join can count the loss.
 */
import { covers, formatDot, type Dot, type VersionVector } from '../causality/version-vector.ts';
import type { LeaderlessSettings } from './settings.ts';
import { hasVersion, joinVersions, knownClock, type KeyVersions, type Sibling } from './siblings.ts';

/** Limits the memory. The count is a lower bound anyway. */
const maxCounted = 100_000;

export class Discards {
  /** A set, because each read of a key can make the same join again, until a repair has reached its replicas. */
  readonly #versions = new Set<string>();

  get count(): number {
    return this.#versions.size;
  }

  /** Joins the versions of a key, and counts those that lose. */
  join(
    partition: number,
    local: KeyVersions,
    incoming: KeyVersions,
    settings: LeaderlessSettings,
  ): KeyVersions {
    const joined = joinVersions(local, incoming, settings.versions);
    if (settings.versions === 'dotted') return joined;

    // Either side can lose a version that the other side had not seen.
    this.noteReplaced(partition, incoming, knownClock(local), joined);
    // With `coordinator=any`, a node without a copy of the key can make a write. It knows no earlier version, so each of
    // its writes would look like a conflict with the local one.
    if (settings.coordinator === 'home') this.noteReplaced(partition, local, knownClock(incoming), joined);
    return joined;
  }

  /** Counts the versions of `before` that `after` lacks, unless `seen` covers them: then they were knowingly overwritten. */
  noteReplaced(partition: number, before: KeyVersions, seen: VersionVector, after: KeyVersions): void {
    for (const version of before.siblings) {
      if (hasVersion(after, version) || covers(seen, version)) continue;
      // A client knows its own earlier write, even if the node that took its next one had missed it.
      const isOverwritten = after.siblings.some((winner) => isLaterOfSameClient(winner, version));
      if (!isOverwritten) this.note(partition, version);
    }
  }

  note(partition: number, version: Dot): void {
    if (this.#versions.size < maxCounted) this.#versions.add(`${partition} ${formatDot(version)}`);
  }
}

function isLaterOfSameClient(a: Sibling, b: Sibling): boolean {
  return a.client !== undefined && a.client === b.client && (a.seq ?? 0) > (b.seq ?? 0);
}
