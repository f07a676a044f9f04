import { cutEventKey } from '../../events/conflict-event.ts';
import { addHash, hash48, subtractHash } from '../../../lib/hash.ts';
import { actorOf, formatActor, type ActorId, nodeOfActor } from '../../causality/actor.ts';
import type { IdentifiedWrite } from '../../log/entry.ts';
import type { Epoch } from '../../log/position.ts';
import { pageOf } from '../../store/read-answer.ts';
import type { Result } from '../../requests/request.ts';
import {
  counterIn,
  formatDot,
  joinClocks,
  sameDot,
  withDot,
  type VersionVector,
} from '../../causality/version-vector.ts';
import type { Change, KeyVersion } from '../data/change.ts';
import { findRivals, keptConflicts, recordConflict, findMergeRivals } from '../data/conflicts.ts';
import { rowOfPolicy } from '../data/policies.ts';
import { readTotals, rowNames, scanRows, type RegionTotals } from '../data/rows.ts';
import {
  applyToKey,
  serializeVersions,
  keepEarly,
  mergeKeys,
  parseStoredKey,
  type KeyAtReplica,
  type StoredKey,
} from '../data/stored-key.ts';
import { showKey, versionsOfType, collectionsOf } from '../data/views.ts';
import type { MultiLeaderCore } from './core.ts';
import { OwnDeletions } from './deletions.ts';
import { OpenEntry } from './open-entry.ts';
import type { HandlerAnswer } from '../data/tools.ts';

/** A larger merge becomes several entries, because each entry must fit into a message to a follower. */
const mergeEntryChars = 4 * 1024 * 1024;
/** Changes share an entry up to this size. A sender and the trimming of the log cannot take a part of one. */
const changesEntryChars = 64 * 1024;
const finishedPerTick = 256;

/** Makes all writes of a leader to the rows of its region, and appends them to the log. */
export class Ledger {
  readonly actor: ActorId;
  readonly deletions: OwnDeletions;
  readonly #core: MultiLeaderCore;
  readonly #epoch: Epoch;
  readonly #totals: { -readonly [K in keyof RegionTotals]: RegionTotals[K] };
  #entry: OpenEntry;
  #lastFinished: string | null = null;
  /** A new process may have a corrected handler, so it asks once more where the handler has failed. */
  #retriesFailures = true;

  constructor(core: MultiLeaderCore, epoch: Epoch) {
    // M11: an epoch has one log that only grows, so its counters are never used twice.
    this.actor = actorOf(epoch.disk, epoch.number);
    this.#core = core;
    this.#epoch = epoch;
    this.#entry = new OpenEntry(core);
    const { isMerging: _, ...totals } = readTotals(core.store.state);
    this.#totals = totals;
    this.deletions = new OwnDeletions(counterIn(this.have, this.actor));
  }

  get have(): VersionVector {
    return this.#totals.have;
  }

  /** The dot and the times for the next write of this leader. */
  get next(): Omit<KeyVersion, 'value'> {
    const { actor } = this;
    const wall = Math.floor(this.#core.wall);
    return {
      actor,
      counter: counterIn(this.have, actor) + 1,
      stamp: Math.max(wall * 1000, this.#totals.stamp + 1),
      wall,
    };
  }

  read(key: string): KeyAtReplica {
    return { stored: parseStoredKey(this.#entry.get(rowNames.key + key)), have: this.have };
  }

  /** The result of a write that the region has made before. */
  findResult(client: string, seq: number): Result | undefined {
    return (this.#entry.findWrite(client, seq) ?? this.#core.store.state.repeated(client, seq))?.result;
  }

  /** Whether it has applied changes that the store does not have yet. */
  get hasUnsaved(): boolean {
    return this.#entry.hasChanges;
  }

  /** M13: call it before anything else uses the rows or the log, and before the commit. */
  save(): void {
    if (this.hasUnsaved) this.#append();
    else this.#entry = new OpenEntry(this.#core);
  }

  /** Applies a deliverable change, and returns its key. `before`: the key as it is now. */
  apply(change: Change, before: StoredKey, writes: readonly IdentifiedWrite[] = []): StoredKey {
    const { key, version, path } = change;
    this.#totals.have = withDot(this.have, version);
    if (version.value === null && version.actor === this.actor) this.deletions.add(key, version.counter);
    this.#followStamp(version.stamp, version.actor);
    const after = this.#write(
      key,
      before,
      applyToKey({ stored: before, have: this.have }, change, this.#core.settings),
    );
    const rivals = findRivals(before, after, change);
    if (rivals.length > 0) this.#noteConflict(key, [...rivals, version], after);
    this.#entry.add({ ...change, path: [...path, this.actor] }, writes);
    if (this.#entry.chars >= changesEntryChars) this.#append();
    return after;
  }

  /** M12: merges all keys of another leader into the own ones. Returns the number of keys that changed. */
  merge(
    from: ActorId,
    { have, stamp }: Pick<RegionTotals, 'have' | 'stamp'>,
    rows: ReadonlyMap<string, string>,
  ): number {
    this.save();
    const ownRows = new Map(scanRows(this.#core.store.state, rowNames.key));
    let changed = 0;
    for (const key of new Set([...ownRows.keys(), ...rows.keys()])) {
      const [ownText = null, otherText = null] = [ownRows.get(key), rows.get(key)];
      if (
        ownText === otherText ||
        !this.#mergeKey(key, parseStoredKey(ownText), { stored: parseStoredKey(otherText), have })
      )
        continue;
      changed += 1;
      if (this.#entry.chars >= mergeEntryChars) this.#append({ ...this.#totals, isMerging: true });
    }
    this.#totals.have = joinClocks(this.have, have);
    this.#totals.hasMerged = true;
    this.#followStamp(stamp, from);
    this.#append();
    return changed;
  }

  /** Looks at some unfinished keys: forgets early changes whose causes have arrived, and asks the handler again. */
  finishKeys(): void {
    const { settings, store } = this.#core;
    const retries = this.#retriesFailures;
    if ((settings.isCausal && this.#totals.postponed === 0 && !retries) || !this.#core.canAppend) return;
    this.save();
    const { pairs, more } = pageOf(
      scanRows(store.state, rowNames.unfinished, this.#lastFinished),
      finishedPerTick,
    );
    this.#lastFinished = more ? pairs.at(-1)![0] : null;
    this.#retriesFailures &&= more;
    for (const [key] of pairs) {
      const { stored } = this.read(key);
      const { error, isPostponed = false } = stored.computed ?? {};
      const early = keepEarly(stored.early ?? [], this.have);
      const computed =
        isPostponed || (retries && error !== undefined)
          ? computeValue(this.#core, key, stored)
          : stored.computed;
      if (early?.length === stored.early?.length && computed?.error === error) continue;
      this.#write(key, stored, { ...stored, early, computed });
      this.#append();
    }
  }

  #mergeKey(key: string, stored: StoredKey, other: KeyAtReplica): boolean {
    const own = { stored, have: this.have };
    const merged = mergeKeys(own, other, this.#core.settings);
    if (merged.early === undefined && serializeVersions(merged) === serializeVersions(stored)) return false;
    const after = this.#write(key, stored, merged);
    const rivals = findMergeRivals(own, other);
    if (rivals.length > 0) this.#noteConflict(key, rivals, after);
    return true;
  }

  /** M8: one clock that is far ahead must not move the clocks of all leaders for good. */
  #followStamp(stamp: number, origin: ActorId): void {
    if (stamp <= this.#totals.stamp) return;
    const aheadMs = Math.round(stamp / 1000 - this.#core.wall);
    if (origin === this.actor || aheadMs <= this.#core.settings.maxSkewMs) this.#totals.stamp = stamp;
    else this.#core.rateLimited.trace('stamp-ignored', { origin: formatActor(origin), aheadMs });
  }

  #write(key: string, before: StoredKey, changed: StoredKey): StoredKey {
    const isSame =
      before.versions.length === changed.versions.length &&
      before.versions.every((one, i) => sameDot(one, changed.versions[i]!));
    const computed = changed.computed ?? (isSame ? before.computed : computeValue(this.#core, key, changed));
    const after = computed === undefined ? changed : { ...changed, computed };
    const isEmpty =
      after.versions.length === 0 &&
      (after.winner ?? after.resets) === undefined &&
      after.early === undefined;
    const row = isEmpty ? null : JSON.stringify(after);
    const replaced = this.#entry.set(rowNames.key + key, row);
    this.#count(key, before, replaced, -1);
    this.#count(key, after, row, 1);
    if (isUnfinished(before) !== isUnfinished(after))
      this.#entry.set(rowNames.unfinished + key, isUnfinished(after) ? '' : null);
    return after;
  }

  /** Adds a key to the totals, or takes it out. */
  #count(key: string, stored: StoredKey, row: string | null, sign: 1 | -1): void {
    const versions = serializeVersions(stored, row);
    if (versions === '') return;
    const totals = this.#totals;
    const combine = sign === 1 ? addHash : subtractHash;
    const { value, isPostponed } = stored.computed ?? {};
    const values = showKey(stored, this.#core.settings).length;
    totals.digest = combine(totals.digest, hash48(versions, hash48(key)));
    if (value !== undefined) totals.answers = combine(totals.answers, hash48(value, hash48(key)));
    if (values > 0) totals.keys += sign;
    if (values > 1) totals.open += sign;
    if (isPostponed) totals.postponed += sign;
  }

  #noteConflict(key: string, versions: readonly KeyVersion[], stored: StoredKey): void {
    const record = recordConflict(key, versions, stored, this.#core.settings);
    this.#entry.set(`${rowNames.conflict}${this.#totals.conflicts % keptConflicts}`, JSON.stringify(record));
    this.#totals.conflicts += 1;
    const { timeOf } = rowOfPolicy(this.#core.settings.policy);
    this.#core.rateLimited.trace('conflict', {
      key: cutEventKey(key),
      versions: record.versions.map(formatDot).join(' '),
      resolution: record.resolution,
      losers: record.losers.join(' '),
      ...(timeOf !== undefined && { timestamps: record.versions.map(timeOf).join(' ') }),
    });
  }

  #append(totals: RegionTotals = this.#totals): void {
    this.#entry.append(this.#epoch, totals);
    this.#entry = new OpenEntry(this.#core);
  }
}

function isUnfinished({ early, computed }: StoredKey): boolean {
  return early !== undefined || computed?.error !== undefined;
}

/** Runs Yjs or the user's handler, if the value of the key depends on them. */
function computeValue(core: MultiLeaderCore, key: string, stored: StoredKey): HandlerAnswer | undefined {
  const { tools, settings, traffic } = core;
  if (collectionsOf(stored).includes('text'))
    return { value: tools.text.show(versionsOfType(stored, 'text').map(({ value }) => value!)) };
  if (tools.handler === null) return undefined;
  const versions = versionsOfType(stored, null).map(({ value, actor, wall }) => ({
    value: value!,
    node: nodeOfActor(actor),
    region: settings.regions.regionOfActor(actor),
    time: wall,
  }));
  if (versions.length < 2) return undefined;
  const answer = tools.handler(versions, key);
  if (answer.isPostponed) return answer;
  traffic.handlerCalls += 1;
  if (answer.error !== undefined)
    core.rateLimited.trace('handler-failed', { key: key.slice(0, 100), error: answer.error });
  return answer;
}
