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

/** The simulator's own record of all writes. It says what a replica must contain, without the code of the replica. */
export class MadeChanges {
  readonly #byDot = new Map<string, MadeChange>();
  readonly #byKey = new Map<string, MadeChange[]>();

  get keys(): readonly string[] {
    return [...this.#byKey.keys()];
  }

  find({ actor, counter }: Dot): MadeChange | undefined {
    return this.#byDot.get(`${actor}/${counter}`);
  }

  add(change: Change, past: VersionVector): void {
    const { key, version } = change;
    must(this.find(version) === undefined, 'no two writes have the same origin and counter', {
      dot: formatDot(version),
    });
    const others = this.#byKey.get(key) ?? [];
    for (const { change: other, replacers } of others) {
      const old = other.version;
      const isMeant =
        version.type === undefined ||
        (version.type === old.type && version.field === old.field) ||
        (version.type !== 'counter' && version.type !== old.type);
      if (
        isMeant &&
        !replacers.some(({ actor }) => actor === version.actor) &&
        covers(change.context ?? past, old)
      )
        replacers.push(version);
    }
    const made = { change, past, replacers: [] };
    others.push(made);
    this.#byKey.set(key, others);
    this.#byDot.set(`${version.actor}/${version.counter}`, made);
  }

  /** The versions of a key at a replica that has applied `have`. */
  listLive(key: string, have: VersionVector): readonly KeyVersion[] {
    return (this.#byKey.get(key) ?? [])
      .filter(
        ({ change: { version }, replacers }) =>
          !replacers.some((one) => covers(have, one)) && version.value !== null && covers(have, version),
      )
      .map(({ change }) => change.version);
  }
}
