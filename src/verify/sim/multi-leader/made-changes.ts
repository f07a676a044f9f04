/**
 * A reference model of multi-leader replication. It records each write, and computes which versions of a key a replica
 * must have after it has applied some of them. It uses none of the replica's code for that, so a bug there shows.
 *
 * Example: n1 writes x=a, and n2 concurrently x=b. A replica that has applied both must have two versions. If n1 then
 * writes x=c after it has applied both, a replica with all three must have only c.
 *
 * A write is called a change, and its origin is the leader that accepted it.
 */
import type { Change, KeyVersion } from '../../../replication/multi-leader/data/change.ts';
import {
  covers,
  formatDot,
  type Dot,
  type VersionVector,
} from '../../../replication/causality/version-vector.ts';
import { must } from '../must.ts';

interface MadeChange {
  readonly change: Change;
  /** All that its origin had applied before, according to the log and not to the change. */
  readonly past: VersionVector;
  /** The first change of each origin that replaces it. */
  readonly replacers: Dot[];
}

export class MadeChanges {
  readonly #byDot = new Map<string, MadeChange>();
  readonly #byKey = new Map<string, MadeChange[]>();

  get keys(): readonly string[] {
    return [...this.#byKey.keys()];
  }

  find({ actor, counter }: Dot): MadeChange | undefined {
    return this.#byDot.get(`${actor}/${counter}`);
  }

  /** `past`: all that the origin had applied before this change. */
  add(change: Change, past: VersionVector): void {
    const { key, version } = change;
    must(this.find(version) === undefined, 'no two writes have the same origin and counter', {
      dot: formatDot(version),
    });

    // The change replaces the versions that its writer had seen.
    const changesOfKey = this.#byKey.getOrInsert(key, []);
    const seenByWriter = change.context ?? past;
    for (const { change: older, replacers } of changesOfKey) {
      const isReplaced = mayReplace(version, older.version) && covers(seenByWriter, older.version);
      if (isReplaced && !replacers.some(({ actor }) => actor === version.actor)) replacers.push(version);
    }

    const made = { change, past, replacers: [] };
    changesOfKey.push(made);
    this.#byDot.set(`${version.actor}/${version.counter}`, made);
  }

  /** The versions of a key, without deletions, at a replica that has applied the changes in `applied`. */
  listLive(key: string, applied: VersionVector): readonly KeyVersion[] {
    const live: KeyVersion[] = [];
    for (const { change, replacers } of this.#byKey.get(key) ?? []) {
      const { version } = change;
      if (version.value === null || !covers(applied, version)) continue;
      if (!replacers.some((replacer) => covers(applied, replacer))) live.push(version);
    }
    return live;
  }
}

/** Whether both writes concern the same part of a key. A typed value, such as a set, has one part for each `field`. */
function mayReplace(newer: KeyVersion, older: KeyVersion): boolean {
  // A plain write or a deletion concerns the whole key.
  if (newer.type === undefined) return true;
  if (newer.type === older.type) return newer.field === older.field;
  // A write of another type replaces the old contents, unless it is an increment.
  return newer.type !== 'counter';
}
