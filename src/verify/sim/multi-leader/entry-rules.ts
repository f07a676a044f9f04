import type { Entry } from '../../../replication/log/entry.ts';
import { changesIn, contextOfChange, type Change } from '../../../replication/multi-leader/data/change.ts';
import type { ConflictRecord } from '../../../replication/multi-leader/data/conflicts.ts';
import { rowOfPolicy } from '../../../replication/multi-leader/data/policies.ts';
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
  type VersionVector,
} from '../../../replication/causality/version-vector.ts';
import { must } from '../must.ts';
import type { SimNode } from '../node.ts';
import { MadeChanges } from './made-changes.ts';

/** The rules about the entries that leaders append, and about the keys that result from them. */
export class EntryRules {
  readonly made = new MadeChanges();
  /** True once a leader has ignored a timestamp too far ahead. Timestamps may then go backward. */
  hasIgnoredStamp = false;
  readonly #rules: MultiLeaderSettings;
  /** By epoch: the last entry that was checked. */
  readonly #checked = new Map<string, number>();

  constructor(settings: MultiLeaderSettings) {
    this.#rules = settings;
  }

  checkNewEntries(node: SimNode): void {
    const { log } = node.store;
    const keys = new Set<string>();
    for (const { epoch, firstIndex } of log.epochs().filter((one) => one.epoch.disk === node.disk)) {
      const from = Math.max(this.#checked.get(formatEpoch(epoch)) ?? firstIndex, log.base().index);
      if (log.contains({ epoch, index: from + 1 }) !== 'yes') continue;
      for (const entry of readAfter(log, from, Infinity).filter(({ at }) => sameEpoch(at.epoch, epoch))) {
        this.#checked.set(formatEpoch(epoch), entry.at.index);
        const changes = changesIn(entry);
        if (changes.length > 0) this.#checkChanges(changes, entry);
        for (const key of changes.length === 0 ? this.made.keys : changes.map((one) => one.key))
          keys.add(key);
      }
    }
    if (keys.size > 0) this.checkKeys(node, keys);
  }

  checkKeys({ id, store: { state } }: SimNode, keys: Iterable<string>): void {
    const { have } = readTotals(state);
    for (const key of keys) {
      const [found, expected] = [readStoredKey(state, key).versions, this.made.listLive(key, have)].map(
        (all) => all.map(formatDot).toSorted().join(),
      );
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
    // A conflict is found by the last of its versions that is applied.
    const listed = conflicts.map(({ versions }) =>
      changes.findLast(({ version }) => versions.some((one) => sameDot(one, version))),
    );
    let have = before;
    for (const change of changes) {
      this.#checkChange(change, entry, have, listed.includes(change));
      have = withDot(have, change.version);
    }
    must(String(have) === String(after), 'an entry names all changes that it applies', {
      at: formatPosition(entry.at),
    });
  }

  #checkChange(change: Change, entry: Entry, before: VersionVector, isListed: boolean): void {
    const { key, version } = change;
    const facts = () => ({
      at: formatPosition(entry.at),
      key,
      dot: formatDot(version),
      before: String(before),
    });
    if (change.path.length === 1) {
      this.made.add(change, before);
      const isBlind =
        rowOfPolicy(this.#rules.policy).showsAll !== true && !includesClock(contextOfChange(change), before);
      must(!isBlind, 'a write without a context replaces all that its leader has', facts);
      const isNewest = before.every(
        ([actor, counter]) => this.made.find({ actor, counter })!.change.version.stamp < version.stamp,
      );
      must(isNewest || this.hasIgnoredStamp, 'the stamp of a write is above those of its causes', facts);
    }
    must(
      counterIn(before, version.actor) === version.counter - 1,
      'the changes of an origin are applied once and in order',
      facts,
    );
    must(
      !this.#rules.isCausal || includesClock(before, this.made.find(version)!.past),
      'a change is applied after its causes',
      facts,
    );
    if (!this.#rules.isCausal || version.type !== undefined) return;
    const hasRival = this.made.listLive(key, withDot(before, version)).some((one) => !sameDot(one, version));
    must(
      hasRival === isListed || (isListed && rowOfPolicy(this.#rules.policy).ignoresCauses === true),
      'a conflict is listed exactly if a write leaves other versions',
      facts,
    );
  }
}
