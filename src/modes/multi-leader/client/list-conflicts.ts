import { nodeOfActor } from '../../../replication/causality/actor.ts';
import {
  compareStamps,
  isCollectionType,
  type KeyVersion,
} from '../../../replication/multi-leader/data/change.ts';
import {
  recordConflict,
  shorten,
  type ConflictRecord,
  maxConflictRecords,
} from '../../../replication/multi-leader/data/conflicts.ts';
import { conflictPolicyOf, type ConflictRules } from '../../../replication/multi-leader/data/policies.ts';
import {
  hasVersion,
  parseStoredKey,
  type StoredKey,
} from '../../../replication/multi-leader/data/stored-key.ts';
import { collectionTypes } from '../../../replication/multi-leader/data/types.ts';
import { showKey, versionsOfType, viewKey } from '../../../replication/multi-leader/data/views.ts';
import type { MultiLeaderSettings } from '../../../replication/multi-leader/settings.ts';
import { type NodeId, nodeList } from '../../../replication/node-id.ts';
import { formatDot, sameDot } from '../../../replication/causality/version-vector.ts';
import type {
  ListedConflict,
  VersionConflicts,
  ConflictSearch,
} from '../../../cluster/client/listed-conflict.ts';
import { userOfClient } from '../../../cluster/client/session/state.ts';
import { type NodeRows, readClusterRows } from './read-rows.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { readRegionSettings } from './view.ts';

interface Sighting {
  readonly node: NodeId;
  readonly record: ConflictRecord;
}

export async function readRegionConflicts(
  snapshot: Snapshot,
  { cluster, key, progress }: ConflictSearch,
): Promise<VersionConflicts> {
  progress('reading the conflicts of all nodes');
  const { read, silent } = await readClusterRows(snapshot.nodes, cluster, key ?? '');
  const all = listConflicts(read, readRegionSettings(snapshot));
  const doubts = [
    ...(silent.length > 0
      ? [`${nodeList(silent.map(({ node }) => node))} did not answer, and may have more`]
      : []),
    ...(snapshot.nodes.some(({ behind }) => (behind ?? 0) > 0)
      ? ['some changes have not reached all nodes, so more conflicts may appear']
      : []),
    ...(read.some(({ totals }) => totals.conflicts > maxConflictRecords)
      ? ['there were more, which the regions no longer remember']
      : []),
    ...(read.some(({ totals }) => totals.hasMerged)
      ? ['leaders have merged whole states, which shows only conflicts between the last versions']
      : []),
  ];
  return { kind: 'versions', conflicts: all.filter((one) => (key ?? one.key) === one.key), doubts };
}

/** Joins the conflicts that the regions have found, the newest first. */
export function listConflicts(
  read: readonly NodeRows[],
  settings: MultiLeaderSettings,
): readonly ListedConflict[] {
  const sightings = read.flatMap((rows) =>
    [...rows.conflicts, ...recordLive(rows, settings)].map((record) => ({ node: rows.node, record })),
  );
  const groups = [...Map.groupBy(sightings, ({ record }) => record.versions.map(formatDot).join()).values()];
  const byDot = Map.groupBy(
    groups.flatMap(([first]) =>
      first!.record.versions.map((one) => ({ dot: formatDot(one), record: first!.record })),
    ),
    ({ dot }) => dot,
  );
  // Three concurrent writes are one conflict, although each leader first sees two of them.
  const isPartial = ({ versions }: ConflictRecord): boolean =>
    byDot
      .get(formatDot(versions[0]!))!
      .some(
        ({ record }) =>
          record.versions.length > versions.length && versions.every((one) => hasVersion(record, one)),
      );
  return groups
    .filter(([first]) => !isPartial(first!.record))
    .toSorted(([a], [b]) => compareStamps(b!.record.versions.at(-1)!, a!.record.versions.at(-1)!))
    .map((same) => describeConflict(same, read, settings));
}

/** A key can keep its versions for longer than the record of their conflict, and a postponed handler answers later. */
function recordLive({ keys }: NodeRows, rules: ConflictRules): readonly ConflictRecord[] {
  return [...keys].flatMap(([key, stored]) => {
    const puts = versionsOfType(stored, null);
    return puts.length > 1 ? [recordConflict(key, puts, stored, rules)] : [];
  });
}

/** A deletion leaves no version, so only the values show whether a later write has followed it. */
function isCurrent({ versions, shown }: ConflictRecord, stored: StoredKey, rules: ConflictRules): boolean {
  const values = showKey(stored, rules).map(shorten);
  const isLeft = (one: KeyVersion): boolean =>
    one.value === null ||
    hasVersion(stored, one) ||
    (stored.winner !== undefined && sameDot(stored.winner, one));
  if (!versions.every(isLeft)) return false;
  if (!versions.some(({ type, value }) => type === undefined && value === null)) return true;
  return Math.min(values.length, shown.length) > 1 || JSON.stringify(values) === JSON.stringify(shown);
}

/** The whole answers of the handler, because records have only their beginning. `count`: the versions that it got. */
function listAnswers(
  keys: readonly { readonly stored: StoredKey }[],
  count: number,
): readonly (string | undefined)[] {
  return keys
    .filter(({ stored }) => stored.versions.length === count && stored.computed?.isPostponed !== true)
    .map(({ stored }) => stored.computed?.value);
}

function describeConflict(
  same: readonly Sighting[],
  read: readonly NodeRows[],
  settings: MultiLeaderSettings,
): ListedConflict {
  const byNode = new Map(same.map(({ node, record }) => [node, record]));
  const { key, versions } = same[0]!.record;
  const found = read.flatMap(({ node, keys }) => {
    const record = byNode.get(node);
    return record === undefined ? [] : [{ node, record, stored: keys.get(key) ?? parseStoredKey(null) }];
  });
  const current = found.filter(({ record, stored }) => isCurrent(record, stored, settings));
  const { record, stored: now } = current[0] ?? found[0]!;
  const { losers, resolution } = record;
  // A record of an older release lacks `equals`, but `recordLive` adds one while the key has its versions.
  const equals = same.flatMap((one) => one.record.equals ?? []);
  const { usesHandler, timeOf, ignoresCauses } = conflictPolicyOf(settings.policy);
  // A write survives a concurrent deletion whatever their times are, unless the policy ignores causes.
  const isOrdered = versions.every(
    ({ type, value }) => type === undefined && (value !== null || ignoresCauses === true),
  );
  const differs =
    usesHandler === true &&
    versions.every(({ type }) => type === undefined) &&
    new Set(
      current.length > 0
        ? listAnswers(current, versions.length)
        : found.map((one) => JSON.stringify(one.record.shown)),
    ).size > 1;
  const answers = found.map(
    ({ node, record: one }) =>
      `${node} ${one.error === undefined ? JSON.stringify(one.shown[0]) : `failed (${one.error})`}`,
  );
  const isOpen = current.some(({ stored }) => showKey(stored, settings).length > 1);
  const unsettled = differs ? 'diverged' : isOpen ? 'open' : 'resolved';
  return {
    key,
    state: current.length === 0 ? 'replaced' : unsettled,
    versions: versions.map((one) => ({
      at: formatDot(one),
      value: one.value,
      edit: isCollectionType(one.type)
        ? collectionTypes[one.type].describe(one)
        : one.type === undefined
          ? null
          : 'increments',
      node: nodeOfActor(one.actor),
      region: settings.regions.regionOfActor(one.actor),
      user: one.client === undefined ? null : userOfClient(one.client),
      time: one.wall,
      timestamp: isOrdered ? (timeOf?.(one) ?? null) : null,
      // A loser shows again if the winner is deleted by a leader that has not seen the loser.
      lost:
        losers.includes(formatDot(one)) &&
        !equals.includes(formatDot(one)) &&
        !(
          current.length === 0 &&
          found.some(({ stored }) => hasVersion({ versions: viewKey(stored, settings).sources }, one))
        ),
    })),
    result: current.length === 0 ? record.shown : showKey(now, settings).map(shorten),
    resolution: current.length === 0 ? 'a later write has changed the key' : resolution,
    error: differs ? `the handler answered differently: ${answers.join(', ')}` : (record.error ?? null),
    seenBy: [...byNode.keys()],
  };
}
