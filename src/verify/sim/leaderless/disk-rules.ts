/**
 * Checks each change that a turn makes on the disk of a leaderless node: no version may vanish, or come back.
 *
 * Example: a disk has x=milk. After a turn it has only x=eggs. That is right only if the client that wrote eggs had
 * seen milk, or if a later write replaced such a write. Otherwise both values must stay, as siblings.
 *
 * A clock is a version vector. Each partition of keys has two: `applied` covers the versions that the disk has
 * received, and `floor` the versions of the keys whose tombstones were collected.
 */
import { termOfActor } from '../../../replication/causality/actor.ts';
import { unbundle } from '../../../replication/leaderless/bundles.ts';
import type { Ring } from '../../../replication/leaderless/ring.ts';
import {
  knownClock,
  parseVersions,
  type KeyVersions,
  type Sibling,
} from '../../../replication/leaderless/siblings.ts';
import type { Effect } from '../../../replication/protocol.ts';
import { covers, includesClock, type Dot } from '../../../replication/causality/version-vector.ts';
import { must } from '../must.ts';
import type { DiskChanges, KeyUpdate } from './disks.ts';
import type { LeaderlessFacts } from './facts.ts';
import type { KnownVersion } from './known-versions.ts';

export class DiskRules {
  readonly #facts: LeaderlessFacts;

  constructor(facts: LeaderlessFacts) {
    this.#facts = facts;
  }

  /**
   * Learns versions from messages too. A version that is replaced in the turn that made it is on no disk, but the turn
   * may still send it.
   */
  sent(effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (effect.type !== 'send') continue;
      for (const message of unbundle(effect.message))
        if (message.class === 'store' || message.class === 'hint')
          this.#record(message.key, message.versions);
    }
  }

  learn({ keys, addedHints }: DiskChanges): void {
    for (const { key, after } of keys) this.#record(key, after);
    for (const { key, text } of addedHints) this.#record(key, parseVersions(text));
  }

  /** `rings`: the layouts under which the node may have made these changes. */
  check(changes: DiskChanges, rings: readonly Ring[]): void {
    const { node } = changes;
    const updates: KeyUpdate[] = [];
    for (const update of changes.keys) {
      const { key, after } = update;
      const isReplicaByRing = rings.map((ring) => ring.placeKey(key).keepers.includes(node));
      // A node may drop a key that has moved to other nodes.
      if (knownClock(after).length === 0 && isReplicaByRing.includes(false)) continue;
      must(isReplicaByRing.includes(true), 'only the homes of a key have it', { node, key });
      updates.push(update);
    }

    for (const update of updates) this.#checkKey(update);
    this.#checkClocks(changes, rings);

    // The settings `versions=single` and `versions=vectors` lose writes by design.
    for (const update of updates) {
      if (this.#facts.settings.versions === 'lww') this.#checkNewestStays(update);
      if (this.#facts.settings.versions === 'dotted') this.#checkNothingLost(update);
    }
  }

  #checkClocks({ node, clocks }: DiskChanges, rings: readonly Ring[]): void {
    const { disks, known } = this.#facts;
    for (const { partition, before, after } of clocks) {
      const facts = () => ({ node, partition, before: JSON.stringify(before), after: JSON.stringify(after) });

      // A floor may rise only over versions that all natural replicas have had.
      const newFloor = after.floor.filter((entry) => !includesClock(disks.collected.get(partition), [entry]));
      const hasHadAll = (replica: string): boolean =>
        includesClock(disks.everApplied.get(`${replica} ${partition}`), newFloor);
      const mayCollect = rings.some((ring) => ring.place(partition).keepers.every(hasHadAll));
      must(mayCollect, 'a tombstone goes only when all homes have had it', facts);
      disks.collected.add(partition, newFloor);

      for (const version of known.inPartition(partition, before.applied, after.applied)) {
        const isThere =
          covers(disks.clockOf(node, version.key), version) || known.isBelowFloor(version.key, version);
        must(isThere, 'the clock of a partition covers only versions that its disk has got', facts);
      }
    }
  }

  #checkKey({ node, key, before, after }: KeyUpdate): void {
    const facts = () => ({ node, key, before: JSON.stringify(before), after: JSON.stringify(after) });
    const replaced = this.#facts.settings.versions === 'dotted' ? knownClock(before) : (before.floor ?? []);
    must(
      after.siblings.every((version) => has(before, version) || !covers(replaced, version)),
      'a replaced or deleted value never comes back to a disk',
      facts,
    );
    must(
      includesClock(knownClock(after), knownClock(before)),
      'the clock of a key on a disk never shrinks',
      facts,
    );
    must(
      after.siblings.every((version) => covers(after.clock, version)),
      'the clock of a key covers its versions',
      facts,
    );
    must(!hasDuplicateWrite(after.siblings), 'a home does not make a version again that it still has', facts);
  }

  #record(key: string, { siblings, clock }: KeyVersions): void {
    for (const version of siblings) this.#facts.known.record(key, version, clock);
  }

  /** Versions that the clock of the disk covers, but that the disk does not have. */
  *#listMissing({ key, before, after }: KeyUpdate): Iterable<KnownVersion> {
    const { known } = this.#facts;
    for (const version of before.siblings) {
      if (!has(after, version)) yield known.find(key, version)!;
    }
    for (const version of known.between(key, knownClock(before), knownClock(after))) {
      if (!has(after, version)) yield version;
    }
  }

  #isCollected(version: KnownVersion): boolean {
    return version.value === null && this.#facts.known.isBelowFloor(version.key, version);
  }

  #checkNothingLost(update: KeyUpdate): void {
    const { node, key, after } = update;
    for (const version of this.#listMissing(update)) {
      must(
        this.#isCollected(version) || this.#facts.known.isReplaced(version, after.clock),
        'a version leaves a disk only for a write whose client had seen it',
        () => ({ node, key, lost: JSON.stringify(version), after: JSON.stringify(after) }),
      );
    }
  }

  #checkNewestStays(update: KeyUpdate): void {
    const { node, key, after } = update;
    for (const version of this.#listMissing(update)) {
      // The writer of a version (its actor) is a disk in some term. Above term 0, it may have written without keeping a
      // copy. It then did not know its earlier writes, so its clock entry says nothing about them.
      if (termOfActor(version.actor) > 0 && !has(update.before, version)) continue;
      must(
        after.siblings.length === 1 && isNewer(after.siblings[0]!, version),
        'with lww, the newest version stays',
        () => ({ node, key, lost: JSON.stringify(version), after: JSON.stringify(after) }),
      );
    }
  }
}

/** True if the same disk has made two versions of one write. */
function hasDuplicateWrite(siblings: readonly Sibling[]): boolean {
  const names = siblings.flatMap(({ actor, client, seq }) =>
    client === undefined || seq === undefined ? [] : [`${actor} ${client} ${seq}`],
  );
  return new Set(names).size < names.length;
}

function has({ siblings }: KeyVersions, { actor, counter }: Dot): boolean {
  return siblings.some((sibling) => sibling.actor === actor && sibling.counter === counter);
}

/** The order of last-write-wins: the wall clock decides, and the version's dot breaks a tie. */
function isNewer(a: Sibling, b: Sibling): boolean {
  return (a.wall - b.wall || a.actor - b.actor || a.counter - b.counter) > 0;
}
