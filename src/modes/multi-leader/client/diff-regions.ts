import { compareText } from '../../../lib/text.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { findMergeRivals } from '../../../replication/multi-leader/data/conflicts.ts';
import type { ConflictRules } from '../../../replication/multi-leader/data/policies.ts';
import {
  serializeVersions,
  parseStoredKey,
  type StoredKey,
} from '../../../replication/multi-leader/data/stored-key.ts';
import { showKey } from '../../../replication/multi-leader/data/views.ts';
import {
  countLacking,
  covers,
  formatDot,
  includesClock,
  joinClocks,
} from '../../../replication/causality/version-vector.ts';
import {
  sampleKeys,
  type ClusterDiff,
  type DiffContext,
  type KeyDiff,
  type NodeResult,
} from '../../../cluster/client/diff-cluster.ts';
import { showValues } from '../../../cluster/client/node-connection.ts';
import { listConflicts } from './list-conflicts.ts';
import { readClusterRows, type NodeRows } from './read-rows.ts';
import { hasTrouble, readRegionSettings } from './view.ts';

/** Compares each node with the one that has the most changes. With the same changes, a difference is a divergence. */
export async function diffRegions(snapshot: Snapshot, { cluster }: DiffContext): Promise<ClusterDiff> {
  const settings = readRegionSettings(snapshot);
  const { read, silent } = await readClusterRows(snapshot.nodes, cluster);
  const all = read.map(({ totals }) => totals.have).reduce(joinClocks, []);
  const [best] = read.toSorted((a, b) => countLacking(a.totals.have, all) - countLacking(b.totals.have, all));
  const nodes = snapshot.nodes.map((view): NodeResult => {
    const node = view.id;
    const own = read.find((one) => one.node === node);
    if (own === undefined) return { ...silent.find((one) => one.node === node)!, state: 'unknown' };
    if (hasTrouble(view, 'salvaging'))
      return { node, state: 'unknown', reason: 'it has yet to return changes from before a failover' };
    const keys = diffKeys(own, best!, settings);
    const state = keys[0]?.state ?? (includesClock(own.totals.have, all) ? 'equal' : 'behind');
    return { node, state, forked: false, keys, at: null, size: own.totals.keys };
  });
  const isAnyBehind = read.some(
    ({ totals }) => countLacking(totals.have, all) > countLacking(best!.totals.have, all),
  );
  const reference = best && {
    name: best.node,
    about: isAnyBehind ? `${best.node}, which has the most changes` : best.node,
    node: best.node,
    at: null,
    keys: best.totals.keys,
    leads: false,
  };
  const sample = sampleKeys(best?.keys ?? [], (stored) => showValues(showKey(stored, settings)));
  return { reference: reference ?? null, nodes, sample, conflicts: listConflicts(read, settings) };
}

function diffKeys(own: NodeRows, best: NodeRows, rules: ConflictRules): readonly KeyDiff[] {
  const isFinal =
    [own, best].every(({ isStill, totals }) => isStill && totals.postponed === 0) &&
    includesClock(own.totals.have, best.totals.have);
  const show = (stored: StoredKey): KeyDiff['node'] => showValues(showKey(stored, rules));
  return [...new Set([...own.keys.keys(), ...best.keys.keys()])].toSorted(compareText).flatMap((key) => {
    const [here = parseStoredKey(null), there = parseStoredKey(null)] = [
      own.keys.get(key),
      best.keys.get(key),
    ];
    if (
      serializeVersions(here) === serializeVersions(there) &&
      here.computed?.value === there.computed?.value
    )
      return [];
    const lacked = there.versions.findLast((one) => !covers(own.totals.have, one));
    const rivals = findMergeRivals(
      { stored: here, have: own.totals.have },
      { stored: there, have: best.totals.have },
    );
    return [
      {
        key,
        state: isFinal ? 'diverged' : 'behind',
        ...(rivals.length > 0 && own.isStill && best.isStill && { willConflict: true }),
        reference: show(there),
        node: show(here),
        changedAt: lacked === undefined ? null : formatDot(lacked),
      } as const,
    ];
  });
}
