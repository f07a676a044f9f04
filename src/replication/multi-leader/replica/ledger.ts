/**
 * The only part of a leader that writes rows. It applies a change, whether local or from another leader, to its key, records
 * any conflict, and updates the totals of the region. A put of "cart" thus changes the rows `k/cart` and `t/`.
 *
 * The changes of one turn (one batch of inputs) share a log entry, which the ledger buffers. Until `save`, only the
 * ledger knows those rows. The region's `have` is the version vector of all applied changes. This leader's changes
 * count under its `actor`.
 */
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
import { findRivals, maxConflictRecords, recordConflict, findMergeRivals } from '../data/conflicts.ts';
import { conflictPolicyOf } from '../data/policies.ts';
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

/**
 * A larger merge becomes several entries, because each must fit into a message to a follower. So a follower can show a
 * part of a merge. If that follower is then promoted, and all other copies are lost, it keeps versions that its `have`
 * does not cover.
 */
const mergeEntryChars = 4 * 1024 * 1024;
/** Changes share an entry up to this size. It is small, because entries are sent and trimmed only as a whole. */
const changesEntryChars = 64 * 1024;
const keysPerTick = 256;

export class Ledger {
  readonly actor: ActorId;
  readonly deletions: OwnDeletions;
  readonly #core: MultiLeaderCore;
  readonly #epoch: Epoch;
  readonly #totals: { -readonly [K in keyof RegionTotals]: RegionTotals[K] };
  #entry: OpenEntry;
  /** Where `finishKeys` goes on. */
  #lastVisitedKey: string | null = null;
  /** The first pass of `finishKeys` retries keys whose conflict handler failed, as a restart may have fixed it. */
  #retriesFailures = true;

  constructor(core: MultiLeaderCore, epoch: Epoch) {
    // Each promotion begins a new actor. An epoch has one log that only grows, so no counter is used twice.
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

  /** The dot and the times for the next write of this leader. `stamp` is a hybrid logical clock in microseconds. */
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

  /** Appends the buffered entry to the log. Call it before anything else uses the rows or the log, and before the commit. */
  save(): void {
    if (this.hasUnsaved) this.#append();
    else this.#entry = new OpenEntry(this.#core);
  }

  /** Applies a deliverable change to its key, whose stored state is `before`, and returns the key's new state. */
  apply(change: Change, before: StoredKey, writes: readonly IdentifiedWrite[] = []): StoredKey {
    const { key, version, path } = change;
    this.#totals.have = withDot(this.have, version);
    if (version.value === null && version.actor === this.actor) this.deletions.add(key, version.counter);
    this.#followStamp(version.stamp, version.actor);

    const changed = applyToKey({ stored: before, have: this.have }, change, this.#core.settings);
    const after = this.#write(key, before, changed);
    const rivals = findRivals(before, after, change);
    if (rivals.length > 0) this.#noteConflict(key, [...rivals, version], after);

    this.#entry.add({ ...change, path: [...path, this.actor] }, writes);
    if (this.#entry.chars >= changesEntryChars) this.#append();
    return after;
  }

  /**
   * Merges all keys of another leader into the local ones, and returns the number of keys that changed. A merge never shares
   * an entry with changes. Both leaders hold the whole state in memory, and serve nothing during that step.
   */
  merge(
    from: ActorId,
    { have, stamp }: Pick<RegionTotals, 'have' | 'stamp'>,
    rows: ReadonlyMap<string, string>,
  ): number {
    this.save();
    const localRows = new Map(scanRows(this.#core.store.state, rowNames.key));
    let changed = 0;
    for (const key of new Set([...localRows.keys(), ...rows.keys()])) {
      const localText = localRows.get(key) ?? null;
      const remoteText = rows.get(key) ?? null;
      if (localText === remoteText) continue;
      if (!this.#mergeKey(key, parseStoredKey(localText), { stored: parseStoredKey(remoteText), have }))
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

  /**
   * Visits a page of the keys that are marked as unfinished. It forgets each *early* change (one that came before the
   * versions which it replaces) once those have arrived, and calls the conflict handler again where it gave no value.
   */
  finishKeys(): void {
    const { settings, store } = this.#core;
    const retriesFailures = this.#retriesFailures;
    const mayHaveWork = !settings.isCausal || this.#totals.postponed !== 0 || retriesFailures;
    if (!mayHaveWork || !this.#core.canAppend) return;

    this.save();
    const { pairs, more } = pageOf(
      scanRows(store.state, rowNames.unfinished, this.#lastVisitedKey),
      keysPerTick,
    );
    this.#lastVisitedKey = more ? pairs.at(-1)![0] : null;
    this.#retriesFailures &&= more;

    for (const [key] of pairs) {
      const { stored } = this.read(key);
      const { error, isPostponed = false } = stored.computed ?? {};
      const early = keepEarly(stored.early ?? [], this.have);
      const callsHandler = isPostponed || (retriesFailures && error !== undefined);
      const computed = callsHandler ? computeValue(this.#core, key, stored) : stored.computed;
      if (early?.length === stored.early?.length && computed?.error === error) continue;
      this.#write(key, stored, { ...stored, early, computed });
      this.#append();
    }
  }

  #mergeKey(key: string, stored: StoredKey, other: KeyAtReplica): boolean {
    const local = { stored, have: this.have };
    const merged = mergeKeys(local, other, this.#core.settings);
    if (merged.early === undefined && serializeVersions(merged) === serializeVersions(stored)) return false;
    const after = this.#write(key, stored, merged);
    const rivals = findMergeRivals(local, other);
    if (rivals.length > 0) this.#noteConflict(key, rivals, after);
    return true;
  }

  /**
   * Moves the hybrid clock up to a stamp, unless that is more than `max-skew` ahead: one wrong clock must not move the
   * clocks of all leaders for good. The change is applied in either case.
   */
  #followStamp(stamp: number, origin: ActorId): void {
    if (stamp <= this.#totals.stamp) return;
    const aheadMs = Math.round(stamp / 1000 - this.#core.wall);
    if (origin === this.actor || aheadMs <= this.#core.settings.maxSkewMs) this.#totals.stamp = stamp;
    else this.#core.rateLimited.trace('stamp-ignored', { origin: formatActor(origin), aheadMs });
  }

  /** Stores a key with its computed value, and returns it in that form. A deleted key loses its row. */
  #write(key: string, before: StoredKey, changed: StoredKey): StoredKey {
    const hasSameVersions =
      before.versions.length === changed.versions.length &&
      before.versions.every((version, i) => sameDot(version, changed.versions[i]!));
    const computed =
      changed.computed ?? (hasSameVersions ? before.computed : computeValue(this.#core, key, changed));
    const after = computed === undefined ? changed : { ...changed, computed };

    const isEmpty =
      after.versions.length === 0 &&
      (after.winner ?? after.resets) === undefined &&
      after.early === undefined;
    const row = isEmpty ? null : JSON.stringify(after);
    const replaced = this.#entry.set(rowNames.key + key, row);

    this.#updateTotals(key, before, replaced, -1);
    this.#updateTotals(key, after, row, 1);
    if (isUnfinished(before) !== isUnfinished(after))
      this.#entry.set(rowNames.unfinished + key, isUnfinished(after) ? '' : null);
    return after;
  }

  /** Adds a key to the totals, or takes it out. */
  #updateTotals(key: string, stored: StoredKey, row: string | null, sign: 1 | -1): void {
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
    this.#entry.set(
      `${rowNames.conflict}${this.#totals.conflicts % maxConflictRecords}`,
      JSON.stringify(record),
    );
    this.#totals.conflicts += 1;
    const { timeOf } = conflictPolicyOf(this.#core.settings.policy);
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

/** Runs Yjs or the user's handler, if the key's value depends on them. Each region computes and stores its own result. */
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
  const result = tools.handler(versions, key);
  if (result.isPostponed) return result;
  traffic.handlerCalls += 1;
  if (result.error !== undefined)
    core.rateLimited.trace('handler-failed', { key: key.slice(0, 100), error: result.error });
  return result;
}
