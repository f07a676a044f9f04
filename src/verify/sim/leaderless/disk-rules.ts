import type { LeaderlessMessage } from '../../../replication/leaderless/message.ts';
import {
  covers,
  includesClock,
  type Dot,
  type KeyVersions,
  type Sibling,
} from '../../../replication/leaderless/siblings.ts';
import type { Effect } from '../../../replication/protocol.ts';
import { must } from '../must.ts';
import type { KeyUpdate } from './disks.ts';
import type { LeaderlessFacts } from './facts.ts';
import type { KnownVersion } from './known-versions.ts';

/** Checks each change of a key on a disk. */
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
      const message = effect.message as LeaderlessMessage;
      if (message.class === 'store') this.#meet(message.key, message.versions);
    }
  }

  check(updates: readonly KeyUpdate[]): void {
    for (const update of updates) {
      this.#checkShape(update);
      this.#meet(update.key, update.after);
    }
    for (const update of updates) {
      if (this.#facts.settings.versions === 'lww') this.#keepsNewest(update);
      else this.#losesNothing(update);
    }
  }

  #checkShape({ node, key, before, after }: KeyUpdate): void {
    const facts = () => ({ node, key, before: JSON.stringify(before), after: JSON.stringify(after) });
    must(this.#facts.disks.homesOf(key).includes(node), 'only the homes of a key have it', facts);
    must(includesClock(after.clock, before.clock), 'the clock of a key on a disk never shrinks', facts);
    must(
      after.siblings.every((version) => covers(after.clock, version)),
      'the clock of a key covers its versions',
      facts,
    );
    must(!hasTwice(after.siblings), 'a home does not make a version again that it still has', facts);
  }

  #meet(key: string, { siblings, clock }: KeyVersions): void {
    for (const version of siblings) this.#facts.known.meet(key, version, clock);
  }

  /** Versions that the clock of the disk covers, but that the disk does not have. */
  *#missing({ key, before, after }: KeyUpdate): Iterable<KnownVersion> {
    const { known } = this.#facts;
    for (const version of before.siblings) {
      if (!has(after, version)) yield known.find(key, version)!;
    }
    for (const version of known.between(key, before.clock, after.clock)) {
      if (!has(after, version)) yield version;
    }
  }

  #losesNothing(update: KeyUpdate): void {
    const { node, key, after } = update;
    for (const version of this.#missing(update)) {
      must(
        this.#facts.known.isReplaced(version, after.clock),
        'a version leaves a disk only for a write whose client had seen it',
        () => ({ node, key, lost: JSON.stringify(version), after: JSON.stringify(after) }),
      );
    }
  }

  #keepsNewest(update: KeyUpdate): void {
    const { node, key, after } = update;
    for (const version of this.#missing(update)) {
      must(
        after.siblings.length === 1 && isNewer(after.siblings[0]!, version),
        'with lww, the newest version stays',
        () => ({ node, key, lost: JSON.stringify(version), after: JSON.stringify(after) }),
      );
    }
  }
}

/** True if the same disk has made two versions of one write. */
function hasTwice(siblings: readonly Sibling[]): boolean {
  const names = siblings.flatMap(({ actor, client, seq }) =>
    client === undefined || seq === undefined ? [] : [`${actor} ${client} ${seq}`],
  );
  return new Set(names).size < names.length;
}

function has({ siblings }: KeyVersions, { actor, counter }: Dot): boolean {
  return siblings.some((one) => one.actor === actor && one.counter === counter);
}

function isNewer(a: Sibling, b: Sibling): boolean {
  return (a.wall - b.wall || a.actor - b.actor || a.counter - b.counter) > 0;
}
