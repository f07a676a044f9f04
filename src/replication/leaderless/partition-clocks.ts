/**
 * Each replica has a version vector for each partition (a group of keys), which says what it has received there. A version
 * is identified by its *dot*: its *actor*, and the actor's count of writes in the partition. When n1:1, n1:2 and n1:4 have
 * arrived, `applied` is n1:2. Tombstones can be collected once the clocks of all replicas cover them.
 *
 * This class also issues the dots of this node, which must be unique for ever. An actor is a disk and a *term*. A clock with
 * n1:7 covers all earlier writes of that actor, so a disk begins a new term when it no longer has all that it wrote.
 */
import { actorOf } from '../causality/actor.ts';
import { noDisk, type DiskId } from '../node-id.ts';
import type { Store } from '../store/store.ts';
import { counterIn, joinClocks, type Dot, type VersionVector } from '../causality/version-vector.ts';

export interface PartitionClock {
  /** The replica has each version that this clock covers, unless the version was replaced. */
  readonly applied: VersionVector;
  /** The joined clocks of the keys whose tombstones were collected. `applied` covers it. */
  readonly floor: VersionVector;
}

/** The clock as the store keeps it, with the actor under which this disk makes versions. */
export interface StoredClock extends PartitionClock {
  readonly disk: DiskId;
  readonly term: number;
  readonly counter: number;
  /** True if the node wrote this term's versions as a natural replica, false as a fallback node. Null: the term has ended. */
  readonly asHome: boolean | null;
}

const firstTerm = { term: 0, counter: 0, asHome: true } as const;
const emptyClock: StoredClock = { applied: [], floor: [], disk: noDisk, ...firstTerm };

export function parseStoredClock(text: string | null): StoredClock {
  return text === null ? emptyClock : (JSON.parse(text) as StoredClock);
}

export class PartitionClocks {
  readonly #store: Store;
  readonly #disk: DiskId;
  readonly #parsed = new Map<number, StoredClock>();

  constructor(store: Store) {
    this.#store = store;
    this.#disk = store.local.get().disk;
  }

  get(partition: number): PartitionClock {
    const { applied, floor } = this.#read(partition);
    return { applied, floor };
  }

  /**
   * Issues the dot of a new version. `asHome`: this node is a replica of the key; a new term begins when that changes.
   * `above` returns a counter that the new one must exceed.
   */
  nextDot(partition: number, asHome: boolean, above: (actor: Dot['actor']) => number): Dot {
    const stored = this.#read(partition);
    const disk = this.#disk;
    // A copy of a disk has another id, under which it has written nothing yet.
    const last = stored.disk === disk ? stored : firstTerm;
    const continuesTerm = last.asHome === asHome;
    const term = continuesTerm ? last.term : last.term + 1;
    const lastCounter = continuesTerm ? last.counter : 0;

    const actor = actorOf(disk, term);
    const counter = Math.max(lastCounter, above(actor)) + 1;
    const applied = asHome ? joinClocks(stored.applied, [[actor, counter]]) : stored.applied;
    this.#change(partition, { applied, disk, term, counter, asHome });
    return { actor, counter };
  }

  /** Advances `applied` over versions that arrive in order. After a gap, only anti-entropy advances that counter. */
  noteApplied(partition: number, dots: readonly Dot[]): void {
    for (const { actor, counter } of dots) {
      const { applied } = this.#read(partition);
      if (counter !== counterIn(applied, actor) + 1) continue;
      this.#change(partition, { applied: joinClocks(applied, [[actor, counter]]) });
    }
  }

  /** Takes over another clock. This node must already have joined all versions that `other` covers. */
  merge(partition: number, other: PartitionClock): void {
    const { applied, floor } = this.#read(partition);
    this.#change(partition, {
      applied: joinClocks(applied, other.applied),
      floor: joinClocks(floor, other.floor),
    });
  }

  /** A fallback node keeps the versions that it makes only as hints, so its term ends when a hint is removed. */
  noteHintRemoved(partition: number): void {
    if (this.#read(partition).asHome === false) this.#change(partition, { asHome: null });
  }

  noteDropped(partition: number): void {
    this.#change(partition, { applied: [], floor: [], asHome: null });
  }

  #read(partition: number): StoredClock {
    let clock = this.#parsed.get(partition);
    if (clock === undefined) {
      clock = parseStoredClock(this.#store.versions.partition(partition).clock);
      this.#parsed.set(partition, clock);
    }
    return clock;
  }

  #change(partition: number, changes: Partial<StoredClock>): void {
    const { versions } = this.#store;
    const clock = { ...this.#read(partition), ...changes };
    const text = JSON.stringify(clock);
    if (text !== versions.partition(partition).clock) versions.setClock(partition, text);
    this.#parsed.set(partition, clock);
  }
}
