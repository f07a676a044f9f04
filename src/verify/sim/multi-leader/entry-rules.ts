/**
 * Checks each entry that a leader appends to its log in a multi-leader run, and the keys that result from it.
 *
 * An entry applies changes: writes of the leader's own clients, or writes that came from another leader, their origin.
 * A version vector says which changes a leader has applied. Example: a leader at n1:4,n2:7 may apply n2:8 next, but not
 * n2:9. With causal delivery, it must also have applied all that n2 had when it accepted that write.
 */
import type { Entry } from '../../../replication/log/entry.ts';
import { changesIn, contextOfChange, type Change } from '../../../replication/multi-leader/data/change.ts';
import type { ConflictRecord } from '../../../replication/multi-leader/data/conflicts.ts';
import { conflictPolicyOf } from '../../../replication/multi-leader/data/policies.ts';
import {
  haveAround,
  readAfter,
  readStoredKey,
  readTotals,
  rowNames,
} from '../../../replication/multi-leader/data/rows.ts';
import type { MultiLeaderSettings } from '../../../replication/multi-leader/settings.ts';
import { formatEpoch, formatPosition, sameEpoch } from '../../../replication/log/position.ts';
import { asKeyChange, changesOf } from '../../../replication/store/rows.ts';
import {
  counterIn,
  formatDot,
  includesClock,
  sameDot,
  withDot,
  type Dot,
  type VersionVector,
} from '../../../replication/causality/version-vector.ts';
import { must } from '../must.ts';
import type { SimNode } from '../node.ts';
import { MadeChanges } from './made-changes.ts';

export class EntryRules {
  readonly made = new MadeChanges();
  /** True once a leader has ignored a timestamp too far ahead. Timestamps may then go backward. */
  hasIgnoredStamp = false;
  readonly #settings: MultiLeaderSettings;
  /** By epoch: the last entry that was checked. */
  readonly #checked = new Map<string, number>();

  constructor(settings: MultiLeaderSettings) {
    this.#settings = settings;
  }

  /** Checks the entries that this node has written as a leader since the last call. */
  checkNewEntries(node: SimNode): void {
    const { log } = node.store;
    const touchedKeys = new Set<string>();
    const ownEpochs = log.epochs().filter(({ epoch }) => epoch.disk === node.disk);
    for (const { epoch, firstIndex } of ownEpochs) {
      const from = Math.max(this.#checked.get(formatEpoch(epoch)) ?? firstIndex, log.base().index);
      if (log.contains({ epoch, index: from + 1 }) !== 'yes') continue;

      for (const entry of readAfter(log, from, Infinity).filter(({ at }) => sameEpoch(at.epoch, epoch))) {
        this.#checked.set(formatEpoch(epoch), entry.at.index);
        const changes = changesIn(entry);
        if (changes.length > 0) this.#checkChanges(changes, entry);
        // An entry without changes, such as a merge with another leader's state, may touch any key.
        const keys = changes.length === 0 ? this.made.keys : changes.map(({ key }) => key);
        for (const key of keys) touchedKeys.add(key);
      }
    }
    if (touchedKeys.size > 0) this.checkKeys(node, touchedKeys);
  }

  /** Compares the stored versions of these keys with the reference model. */
  checkKeys({ id, store: { state } }: SimNode, keys: Iterable<string>): void {
    const applied = readTotals(state).have;
    for (const key of keys) {
      const found = formatDots(readStoredKey(state, key).versions);
      const expected = formatDots(this.made.listLive(key, applied));
      must(found === expected, 'a replica has exactly the versions that none of its changes replaces', {
        node: id,
        key,
        found,
        expected,
      });
    }
  }

  #checkChanges(changes: readonly Change[], entry: Entry): void {
    const { before, after } = haveAround(entry)!;
    const conflicts = changesOf(entry.body)
      .map((row) => asKeyChange(row)!)
      .filter(({ key }) => key.startsWith(rowNames.conflict))
      .map((row) => JSON.parse(row.new!) as ConflictRecord);
    // A recorded conflict belongs to the last change of this entry that takes part in it.
    const takesPart = ({ version }: Change, { versions }: ConflictRecord): boolean =>
      versions.some((other) => sameDot(other, version));
    const withConflict = conflicts.map((conflict) =>
      changes.findLast((change) => takesPart(change, conflict)),
    );

    let applied = before;
    for (const change of changes) {
      this.#checkChange(change, entry, applied, withConflict.includes(change));
      applied = withDot(applied, change.version);
    }
    must(String(applied) === String(after), 'an entry names all changes that it applies', {
      at: formatPosition(entry.at),
    });
  }

  /** `before`: the changes that the leader had applied. `isListed`: the entry records a conflict for this change. */
  #checkChange(change: Change, entry: Entry, before: VersionVector, isListed: boolean): void {
    const { key, version } = change;
    const { isCausal } = this.#settings;
    const policy = conflictPolicyOf(this.#settings.policy);
    const facts = () => ({
      at: formatPosition(entry.at),
      key,
      dot: formatDot(version),
      before: String(before),
    });

    const isAtOrigin = change.path.length === 1;
    if (isAtOrigin) {
      this.made.add(change, before);
      // Only under a policy that shows all siblings does the client's context choose what a write replaces.
      const replacesEnough = policy.showsAll === true || includesClock(contextOfChange(change), before);
      must(replacesEnough, 'a write without a context replaces all that its leader has', facts);
      const isNewest = before.every(
        ([actor, counter]) => this.made.find({ actor, counter })!.change.version.stamp < version.stamp,
      );
      must(isNewest || this.hasIgnoredStamp, 'the stamp of a write is above those of its causes', facts);
    }

    const isNextOfOrigin = counterIn(before, version.actor) === version.counter - 1;
    must(isNextOfOrigin, 'the changes of an origin are applied once and in order', facts);
    if (!isCausal) return;
    must(includesClock(before, this.made.find(version)!.past), 'a change is applied after its causes', facts);

    // Typed values, such as sets and counters, merge without conflicts.
    if (version.type !== undefined) return;
    const hasSibling = this.made
      .listLive(key, withDot(before, version))
      .some((live) => !sameDot(live, version));
    // A policy that ignores causes also lists a write that loses against an earlier one.
    const isListedRightly = hasSibling === isListed || (isListed && policy.ignoresCauses === true);
    must(isListedRightly, 'a conflict is listed exactly if a write leaves other versions', facts);
  }
}

function formatDots(dots: readonly Dot[]): string {
  return dots.map(formatDot).toSorted().join();
}
