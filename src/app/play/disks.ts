/** Reads the data of a simulated node from its store, which works while the node is down too. Each mode has its own format. */
import { formatDot, labelDot } from '../../replication/causality/version-vector.ts';
import { parseVersions, valuesOf } from '../../replication/leaderless/siblings.ts';
import type { Entry } from '../../replication/log/entry.ts';
import type { ModeName } from '../../replication/modes.ts';
import { changesIn } from '../../replication/multi-leader/data/change.ts';
import type { ConflictRecord } from '../../replication/multi-leader/data/conflicts.ts';
import { readRow, readStoredKey, rowNames, scanRows } from '../../replication/multi-leader/data/rows.ts';
import { showKey } from '../../replication/multi-leader/data/views.ts';
import { multiLeaderSettings } from '../../replication/multi-leader/settings.ts';
import { asKeyChange, changesOf } from '../../replication/store/rows.ts';
import type { Store } from '../../replication/store/store.ts';
import type { World } from '../../verify/sim/world.ts';

export interface NodeData {
  /** The values that a read of this node alone would show: none, one, or several siblings. */
  readonly values: readonly string[];
  /** Its log, the oldest entry first. A leaderless node has no log, and shows the versions of the key. */
  readonly log: readonly LogCell[];
}

export interface LogCell {
  /** Null for the entry with which an epoch begins. */
  readonly value: string | null;
  /** The epoch that begins, or the name of the version, such as `n1:2`. */
  readonly mark: string;
}

export const readData: Readonly<Record<ModeName, (store: Store, key: string, world: World) => NodeData>> = {
  'single-leader'(store, key) {
    const value = readRow(store.state, key);
    const log = readLog(store).flatMap(({ at, body }): readonly LogCell[] => {
      if (body.kind === 'epochStart') return [{ value: null, mark: `e${at.epoch.number}` }];
      return changesOf(body).map((change) => ({ value: asKeyChange(change)!.new, mark: '' }));
    });
    return { values: value === null ? [] : [value], log };
  },
  'multi-leader'(store, key, world) {
    const { options, layout } = world.configuration!;
    const changes = readLog(store).flatMap(changesIn);
    return {
      values: showKey(readStoredKey(store.state, key), multiLeaderSettings(options, layout)),
      log: changes.map(({ version }) => ({ value: version.value, mark: '' })),
    };
  },
  leaderless(store, key) {
    const versions = parseVersions(store.versions.get(key));
    const log = versions.siblings.map((one) => ({ value: one.value, mark: labelDot(one) }));
    return { values: valuesOf(versions), log };
  },
};

function readLog({ log }: Store): readonly Entry[] {
  return log.read(log.base(), Infinity);
}

/** The writes of a conflict between leaders. `lost` means the same as in `replab conflicts`. */
export interface Conflict {
  readonly key: string;
  readonly versions: readonly {
    readonly at: string;
    readonly value: string | null;
    readonly lost: boolean;
  }[];
}

/** The conflicts that a node of a multi-leader cluster has found. */
export function readConflicts({ state }: Store): readonly Conflict[] {
  return [...scanRows(state, rowNames.conflict)].map(([, text]) => {
    const { key, versions, losers, equals = [] } = JSON.parse(text) as ConflictRecord;
    const isLost = (at: string): boolean => losers.includes(at) && !equals.includes(at);
    return {
      key,
      versions: versions.map((one) => ({
        at: formatDot(one),
        value: one.value,
        lost: isLost(formatDot(one)),
      })),
    };
  });
}
