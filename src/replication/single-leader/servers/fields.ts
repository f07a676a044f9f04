/**
 * The fields of a snapshot, and their columns, for a single-leader cluster of real database servers. They are those of the
 * built-in nodes, but the lag has the unit of the engine's log: `3 transactions`, or `1.2 kB` where offsets count bytes.
 */
import { formatDuration } from '../../../lib/duration.ts';
import { objectShape, scalar } from '../../../lib/shape.ts';
import { pluralOf } from '../../../lib/text.ts';
import type { OptionSpec } from '../../mode.ts';
import type { Cell, ClusterReport, ModeFields, ReplicaField, ShownReplica } from '../../status/observer.ts';
import { epochFields, singleLeaderFields } from '../observer/fields.ts';
import { formatCopied } from '../observer/join-view.ts';
import type { LogReplicaReport } from '../observer/replica-view.ts';
import { createLeaderPage } from '../observer/page.ts';
import { createLeaderPicture } from '../observer/picture.ts';
import { formatDistance } from '../../status/distance.ts';
import { findServerObstacle, type SyncChoice } from './write-obstacle.ts';
import { createServerLossFinder } from './write-outcome.ts';

const branchShape = objectShape({
  branch: scalar('string'),
  epoch: objectShape(epochFields),
  parent: objectShape({ branch: scalar('string'), offset: scalar('number') }),
  lacksAtLeast: { kind: 'scalar', type: 'number', isOptional: true },
  isRewritten: { kind: 'scalar', type: 'boolean', isOptional: true },
});

const syncRuleShape = objectShape({
  needed: scalar('number'),
  connected: scalar('string'),
  setting: scalar('string'),
  timeoutMs: { kind: 'scalar', type: 'number', isOptional: true },
  waitsForApply: { kind: 'scalar', type: 'boolean', isOptional: true },
});

const refusalShape = objectShape({
  why: scalar('string'),
  clause: scalar('string'),
  isBlocking: { kind: 'scalar', type: 'boolean', isOptional: true },
  isUncertain: { kind: 'scalar', type: 'boolean', isOptional: true },
});

/** `electsSafely`: the engine's elections keep every acknowledged write. `syncChoice`: only some clients wait for followers. */
export function createServerFields(
  unit: string,
  options: readonly OptionSpec[],
  {
    electsSafely = false,
    syncChoice,
    forwardsWrites = false,
    formatPosition = String,
  }: {
    readonly electsSafely?: boolean;
    readonly syncChoice?: SyncChoice | undefined;
    readonly forwardsWrites?: boolean;
    readonly formatPosition?: (offset: number) => string;
  } = {},
): ModeFields {
  return {
    ...singleLeaderFields,
    page: {
      ...createLeaderPage(pluralOf(unit)),
      createLossFinder: createServerLossFinder,
      forwardsWrites,
      findWriteObstacle: (situation) => findServerObstacle(situation, syncChoice),
    },
    picture: {
      ...createLeaderPicture(unit, syncChoice !== undefined),
      formatPosition,
      describeFailover({ log }) {
        if (log === 'logical') return 'is not possible with a logical log';
        return electsSafely ? 'loses no acknowledged write: only a node that has them all is elected' : null;
      },
    },
    cluster: { ...singleLeaderFields.cluster, branches: branchShape, unit: scalar('string') },
    replica: [
      ...singleLeaderFields.replica.map((field) =>
        field.name === 'lag' ? adaptLagField(field, unit) : field,
      ),
      { name: 'errant', shape: scalar('string') },
      { name: 'losesAtKill', shape: scalar('boolean') },
      { name: 'syncRule', shape: syncRuleShape },
      { name: 'refusal', shape: refusalShape },
      { name: 'isApplyPaused', shape: scalar('boolean') },
    ],
    // With a logical log, no command can make a follower take over.
    recount: (snapshot) =>
      (snapshot as Pick<ClusterReport, 'options'>).options['log'] === 'logical'
        ? []
        : singleLeaderFields.recount!(snapshot),
    briefOptions: (inForce) =>
      options.flatMap(({ name, fallback }) =>
        name === 'sync' || (inForce[name] ?? fallback) !== fallback
          ? [`${name} ${inForce[name] ?? '?'}`]
          : [],
      ),
  };
}

function adaptLagField(field: ReplicaField, unit: string): ReplicaField {
  const [behindColumn, durationColumn] = field.screen!;
  return {
    ...field,
    cell: (replica) => describeLag(replica, unit, true),
    screen: [
      {
        ...behindColumn!,
        means: `how many ${unit === 'entry' ? 'entries' : `${unit}s`} of the leader's log the node lacks`,
        width: 8,
        cell: (replica) => describeLag(replica, unit, false),
      },
      durationColumn!,
    ],
  };
}

/**
 * `isLong`: the cell is for a table, and not for the narrow column of the live screen. `shortfall` is the known lower bound
 * of the lag while no leader answers.
 */
function describeLag(replica: ShownReplica, unit: string, isLong: boolean): Cell {
  const { lag, role, behind, shortfall, copy } = replica as unknown as LogReplicaReport;
  if (copy?.phase === 'copying') return { text: `has ${formatCopied(copy)}`, paint: 'caution' };
  if (lag.forked === true) return { text: 'forked', paint: 'bad' };
  const format = (amount: number): string =>
    isLong || unit === 'byte' ? formatDistance(amount, unit) : String(amount);
  if (shortfall) {
    const amount = format(shortfall.atLeast);
    return { text: isLong ? `at least ${amount}` : `${amount}+`, paint: 'caution' };
  }
  if (behind === null) return { text: '?', paint: 'dim' };
  if (behind === 0) {
    // `forked` is null if there is no leader to compare with.
    if (role === 'leader' || lag.forked === null) return { text: '-', paint: 'dim' };
    return isLong ? { text: 'no', paint: 'good' } : '0';
  }
  const since = isLong && lag.appliedMs ? `, ${formatDuration(lag.appliedMs)}` : '';
  return { text: `${format(behind)}${since}`, paint: 'caution' };
}
