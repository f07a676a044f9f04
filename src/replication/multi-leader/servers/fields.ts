/**
 * Declares what a *mesh* (database servers that all take writes) adds to a snapshot of its status, and how tables and
 * pictures show that. For example, a server that cannot apply a transaction of n2 gets the cell "n2" in the column HALTED
 * AT.
 */
import { objectShape, scalar, type ValueShape } from '../../../lib/shape.ts';
import { describeBytes } from '../../../lib/size.ts';
import { pluralOf, someOf } from '../../../lib/text.ts';
import type { ModeFields, ReplicaField } from '../../status/observer.ts';
import { formatBehind, multiLeaderFields, sketchMissing } from '../observer/fields.ts';
import type { MeshReplicaReport } from './observer.ts';
import type { MeshSource } from './status.ts';
import { listOfflineNodes } from './topology.ts';
import { createGauge } from '../../status/mode-page.ts';
import { noteIf } from '../../status/mode-picture.ts';

const text = scalar('string');
const numbers: ValueShape = { kind: 'record', of: scalar('number') };

/** `unit` is what the engine's positions count, such as `byte` or `transaction`. */
export function listMeshFields(unit: string): ModeFields {
  const formatLag = (behind: unknown): string =>
    unit === 'byte' ? describeBytes(Number(behind)) : String(behind);
  return {
    page: {
      ...multiLeaderFields.page,
      gauges: [
        createGauge('Lag of each node', pluralOf(unit), ['behind']),
        createGauge('Conflicts found so far', 'conflicts', ['conflicts']),
      ],
    },
    picture: {
      lagUnit: unit,
      sketch: ({ id, behind, missingAtLeast, sources, have }, options) => ({
        ...sketchMissing({ behind, missingAtLeast }),
        have: have as MeshReplicaReport['have'],
        isOffline: listOfflineNodes(options).includes(String(id)),
        notes: [
          ...noteIf(listOfflineNodes(options).includes(String(id)), 'offline'),
          ...(sources as readonly MeshSource[]).flatMap(({ node, halt }) =>
            noteIf(halt !== null, `halted at ${node}`),
          ),
          ...noteIf(Number(missingAtLeast) > 0, `lacks ${formatLag(missingAtLeast)} or more`, 'lag'),
          ...noteIf(Number(behind) > 0, `${formatLag(behind)} behind`, 'lag'),
        ],
      }),
    },
    cluster: { regions: multiLeaderFields.cluster['regions']!, origins: numbers, unit: text },
    replica: [
      ...multiLeaderFields.replica.filter(({ name }) => ['sendsTo', 'have', 'missingAtLeast'].includes(name)),
      {
        name: 'behind',
        shape: scalar('number'),
        title: 'BEHIND',
        means: `the ${pluralOf(unit)} in the logs of the other nodes that this one has not applied`,
        cell: (replica) => formatBehind(replica, formatLag),
      },
      {
        name: 'sources',
        shape: objectShape({
          node: text,
          isHeard: scalar('boolean'),
          halt: text,
          needsSkip: scalar('boolean'),
          manualFix: { kind: 'scalar', type: 'string', isOptional: true },
        }),
        title: 'HALTED AT',
        means: 'the nodes whose next transaction this one cannot apply',
        cell: ({ sources }) => {
          const halted = (sources as readonly MeshSource[]).filter(({ halt }) => halt !== null);
          return halted.length === 0 ? '-' : { text: someOf(halted.map(({ node }) => node)), paint: 'bad' };
        },
      },
      { name: 'conflicts', shape: scalar('number') },
      { name: 'conflictKinds', shape: numbers },
      { name: 'digest', shape: text },
    ],
    briefOptions: (options) => [`topology ${options['topology']}`],
  };
}

/**
 * The fields for servers that keep concurrent writes as revisions, as CouchDB does. They never halt, and they count only the
 * conflicts that are still open.
 */
export function listRevisionMeshFields(unit: string): ModeFields {
  const { page, cluster, replica, ...usual } = listMeshFields(unit);
  const overrides: Readonly<Record<string, Partial<ReplicaField>>> = {
    behind: { means: `the ${pluralOf(unit)} of which another node has a revision that this one lacks` },
    conflicts: {
      ...multiLeaderFields.replica.find(({ name }) => name === 'conflicts'),
      means: 'keys that have several values on this node',
    },
  };
  return {
    ...usual,
    page: { ...page, gauges: [page.gauges[0]!, createGauge('Open conflicts', 'keys', ['conflicts'])] },
    cluster: { ...cluster, database: text, unreplicated: text },
    replica: [
      ...replica.map((field) =>
        field.name === 'sources'
          ? { name: field.name, shape: field.shape }
          : { ...field, ...overrides[field.name] },
      ),
      { name: 'unsent', shape: scalar('number') },
    ],
  };
}
