/** Reads the data of a simulated node from its store, which works while the node is down too. Each mode has its own format. */
import { formatDot, labelDot, sameDot } from '../../../replication/causality/version-vector.ts';
import { parseVersions, valuesOf } from '../../../replication/leaderless/siblings.ts';
import type { Entry } from '../../../replication/log/entry.ts';
import { formatPosition } from '../../../replication/log/position.ts';
import type { ModeName } from '../../../replication/modes.ts';
import { changesIn } from '../../../replication/multi-leader/data/change.ts';
import type { ConflictRecord } from '../../../replication/multi-leader/data/conflicts.ts';
import { conflictPolicyOf } from '../../../replication/multi-leader/data/policies.ts';
import { readRow, readStoredKey, rowNames, scanRows } from '../../../replication/multi-leader/data/rows.ts';
import { showKey } from '../../../replication/multi-leader/data/views.ts';
import { multiLeaderSettings } from '../../../replication/multi-leader/settings.ts';
import { asKeyChange, changesOf } from '../../../replication/store/rows.ts';
import type { Store } from '../../../replication/store/store.ts';
import { calendarStart } from '../../../verify/sim/machine.ts';
import type { World } from '../../../verify/sim/world.ts';

export interface NodeData {
  /** The values that a read of this node alone would show: none, one, or several siblings. */
  readonly values: readonly string[];
  /** Its log, the oldest entry first. A leaderless node has no log, and shows the versions of the key. */
  readonly log: readonly LogCell[];
}

export interface LogCell {
  /** The position of the write, which is the same on each node. */
  readonly at: string;
  /** Null for the entry with which an epoch begins. */
  readonly value: string | null;
  /** The epoch that begins, the name of the version, such as `n1:2`, or the timestamp that last-write-wins compares. */
  readonly label: string;
  readonly timestampMs?: number | undefined;
  /** The write has lost a conflict, and this node no longer shows it. */
  readonly isLoser?: boolean;
}

export const readData: Readonly<Record<ModeName, (store: Store, key: string, world: World) => NodeData>> = {
  'single-leader'(store, key) {
    const value = readRow(store.state, key);
    const log = readLog(store).flatMap(({ at, body }): readonly LogCell[] => {
      // An epoch means nothing to a visitor until there is a second one.
      if (body.kind === 'epochStart')
        return at.epoch.number === 1
          ? []
          : [{ at: formatPosition(at), value: null, label: `e${at.epoch.number}` }];
      return changesOf(body).map((change) => ({
        at: formatPosition(at),
        value: asKeyChange(change)!.new,
        label: '',
      }));
    });
    return { values: value === null ? [] : [value], log };
  },
  'multi-leader'(store, key, world) {
    const { options, layout } = world.configuration!;
    const settings = multiLeaderSettings(options, layout);
    const versions = readLog(store)
      .flatMap(changesIn)
      .map(({ version }) => version);
    const policy = conflictPolicyOf(settings.policy);
    const timestamps = formatTimestamps(versions.flatMap((version) => policy.timeOf?.(version) ?? []));
    const stored = readStoredKey(store.state, key);
    // A node that has overwritten a write before the conflict has no record of its loss, so all nodes are asked.
    const conflicts = [...world.nodes.values()].flatMap((node) => readConflicts(node.store));
    const losers = conflicts.flatMap((conflict) => conflict.versions.filter(({ lost }) => lost));
    const log = versions.map((version, i) => {
      const at = formatDot(version);
      const isShown = stored.winner !== undefined && sameDot(stored.winner, version);
      const isLoser = !isShown && losers.some((loser) => loser.at === at);
      return {
        at,
        value: version.value,
        label: timestamps[i] ?? '',
        timestampMs: policy.timeOf?.(version),
        isLoser,
      };
    });
    return { values: showKey(stored, settings), log };
  },
  leaderless(store, key) {
    const versions = parseVersions(store.versions.get(key));
    const log = versions.siblings.map((one) => ({
      at: formatDot(one),
      value: one.value,
      label: labelDot(one),
    }));
    return { values: valuesOf(versions), log };
  },
};

function readLog({ log }: Store): readonly Entry[] {
  return log.read(log.base(), Infinity);
}

/**
 * Times of day on a clock that shows 12:00:00 when the simulation begins. They get ms only if two share a second. A hybrid
 * clock has its logical counter in the microseconds, and the write after `12:45:04` can have `12:45:04+1`.
 */
function formatTimestamps(timesMs: readonly number[]): readonly string[] {
  const noonMs = 12 * 3_600_000;
  const exact = timesMs.map((ms) =>
    new Date(noonMs + Math.floor(ms) - calendarStart).toISOString().slice(11, 23),
  );
  const seconds = exact.map((text) => text.slice(0, 8));
  const physical = new Set(seconds).size === new Set(exact).size ? seconds : exact;
  return timesMs.map((ms, i) => {
    const counter = Math.round((ms % 1) * 1000);
    return counter === 0 ? physical[i]! : `${physical[i]}+${counter}`;
  });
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
