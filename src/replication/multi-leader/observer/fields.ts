/**
 * Declares what a multi-leader cluster adds to a snapshot of its status, and how tables, pictures and reports show that. For
 * example, a replica's field `behind: 59` becomes the cell "59" in the column BEHIND, or "59+" if that is a lower bound.
 */
import { objectShape, scalar } from '../../../lib/shape.ts';
import { someOf } from '../../../lib/text.ts';
import type { Cell, ModeFields, ReplicaField, ShownReplica } from '../../status/observer.ts';
import { multiLeaderOptions } from '../options.ts';
import { policyIn } from '../settings.ts';
import { noTraffic } from '../status.ts';
import type { RegionReplicaReport } from './observer.ts';
import { findDetectionObstacle } from './write-obstacle.ts';
import { createGauge } from '../../status/mode-page.ts';
import { noteIf, type ReplicaSketch } from '../../status/mode-picture.ts';

const trafficNames = Object.keys(noTraffic);
const trafficShape = objectShape(Object.fromEntries(trafficNames.map((name) => [name, scalar('number')])));
const text = scalar('string');

/** A column with a number that is 0 while all is well. */
function countField(name: keyof RegionReplicaReport, means: string): ReplicaField {
  return {
    name,
    shape: scalar('number'),
    title: name.toUpperCase(),
    means,
    cell: (replica) => (replica[name] === 0 ? '-' : { text: String(replica[name]), paint: 'caution' }),
  };
}

/** `behind` compares only the nodes that answer, so it is too small while a silent node has changes that all others lack. */
export function sketchMissing({ behind, missingAtLeast }: ShownReplica): Pick<ReplicaSketch, 'lag'> {
  if (!missingAtLeast) return {};
  return { lag: { amount: Math.max(Number(behind), Number(missingAtLeast)), isLowerBound: true } };
}

/** The lag of a node in tables: `59`, or `59+` for a lower bound. */
export function formatBehind(replica: ShownReplica, format: (lag: unknown) => string = String): Cell {
  const { lag } = sketchMissing(replica);
  if (lag) return { text: `${format(lag.amount)}+`, paint: 'caution' };
  return replica['behind'] === 0 ? '-' : { text: format(replica['behind'] ?? '?'), paint: 'caution' };
}

export const multiLeaderFields: ModeFields = {
  page: {
    gauges: [
      createGauge('Lag of each node', 'changes', ['behind']),
      createGauge('Conflicts found so far', 'conflicts', ['conflicts']),
    ],
    isLeading: ({ role }) => role === 'leader',
    findWriteObstacle: findDetectionObstacle,
  },
  picture: {
    lagUnit: 'change',
    sketch(replica, options) {
      const { have, held, conflicts, missingAtLeast = 0 } = replica as unknown as RegionReplicaReport;
      const length = Object.values(have).reduce((sum, changes) => sum + changes, 0);
      const isOffline = (options['offline'] ?? '')
        .split(',')
        .includes(String(replica['region'] ?? replica['id']));
      const notes = [
        ...noteIf(isOffline, 'offline'),
        ...noteIf(missingAtLeast > 0, `lacks ${missingAtLeast} or more`, 'lag'),
        ...noteIf(held > 0, `holds ${held} back`),
      ];
      return {
        log: { length, unit: 'change', isForked: false },
        ...sketchMissing(replica),
        have,
        conflicts,
        heldBack: held,
        isOffline,
        notes,
      };
    },
    // `at` is an origin and its counter, such as `1@n2/7`. `have` has the last applied counter of each origin.
    hasWrite(replica, at) {
      const [actor = '', counter] = at.split('/');
      return ((replica as unknown as RegionReplicaReport).have[actor] ?? 0) >= Number(counter);
    },
  },
  cluster: {
    regions: objectShape({
      name: text,
      nodes: text,
      leader: text,
      offline: scalar('boolean'),
      sendsTo: text,
      reaches: text,
    }),
    traffic: trafficShape,
    lostChanges: objectShape({ atLeast: scalar('number') }),
  },
  replica: [
    {
      name: 'sendsTo',
      shape: text,
      title: 'SENDS TO',
      means: 'the regions to which this leader sends changes',
      cell: ({ sendsTo }) => someOf(sendsTo as readonly string[]) || '-',
    },
    { ...countField('behind', 'changes that another node has, and this one lacks'), cell: formatBehind },
    { name: 'missingAtLeast', shape: scalar('number') },
    countField('held', 'changes that have arrived, and wait for their causes'),
    countField('conflicts', 'the conflicts that its region has found'),
    {
      name: 'have',
      shape: { kind: 'record', of: scalar('number') },
      cell: ({ have }) =>
        Object.entries(have as object)
          .map((dot) => dot.join('/'))
          .join(' ') || '-',
    },
    {
      name: 'traffic',
      shape: trafficShape,
      unknown: Object.fromEntries(trafficNames.map((name) => [name, null])),
    },
  ],
  briefOptions: listBriefOptions,
};

/** The topology, the policy, and those options of replication that differ from their defaults. */
function listBriefOptions(options: Readonly<Record<string, string | null>>): readonly string[] {
  const names = ['detection', 'avoid', 'causal', 'eager', 'loop-guard'];
  const changed = multiLeaderOptions.filter(
    ({ name, fallback }) => names.includes(name) && options[name] !== fallback,
  );
  return [
    `topology ${options['topology']}`,
    `conflict ${policyIn(options)}`,
    ...changed.map(({ name }) => `${name} ${options[name]}`),
  ];
}
