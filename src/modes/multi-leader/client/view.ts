import { defaultEngine } from '../../../model/spec.ts';
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import { parseActor } from '../../../replication/causality/actor.ts';
import { firstLayout } from '../../../replication/layout.ts';
import type {
  RegionReplicaReport,
  RegionsReport,
  RegionTrouble,
} from '../../../replication/multi-leader/observer/observer.ts';
import type { RegionView } from '../../../replication/multi-leader/observer/regions.ts';
import { multiLeaderSettings, type MultiLeaderSettings } from '../../../replication/multi-leader/settings.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import type { VersionVector } from '../../../replication/causality/version-vector.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { replaceCluster } from '../../../cluster/control/errors/error-definition.ts';

export type RegionsSnapshot = Snapshot & RegionsReport;

/**
 * Throws `unsupported` for a cluster of another mode. `subject` is what only this mode has, such as `homes`. Without
 * `advice`, the error advises a new cluster.
 */
export function withRegions(
  snapshot: Snapshot,
  subject = 'leaders in regions',
  advice?: string,
): RegionsSnapshot {
  const { cluster, mode, engine } = snapshot;
  if (mode === 'multi-leader') return snapshot as RegionsSnapshot;
  // A user with siblings on a server wants its conflicts. Several leaders on an SQL engine may need another version.
  const keepsEngine = mode === 'leaderless' && engine !== defaultEngine;
  throw new ReplabError('unsupported', {
    cluster,
    detail: `The mode ${mode} has no ${subject}; this needs the mode multi-leader`,
    neededMode: 'multi-leader',
    ...(keepsEngine && { neededEngine: engine }),
    ...(advice !== undefined && { advice }),
  });
}

/** Like `withRegions`, for a subject that needs a setting which an engine may lack. */
export async function readRegionsWith(
  cluster: ClusterConnection,
  setting: string,
  subject = setting,
): Promise<RegionsSnapshot> {
  const snapshot = withRegions(await cluster.freshSnapshot(), subject);
  const { engine, descriptor } = cluster.kind;
  if (descriptor.options.some(({ name }) => name === setting)) return snapshot;
  throw new ReplabError('unsupported', {
    cluster: snapshot.cluster,
    detail: `${engine.title} has no ${subject}; the built-in nodes have them`,
    advice: replaceCluster({ cluster: snapshot.cluster }, 'the built-in nodes', { mode: snapshot.mode }),
  });
}

export function readRegionSettings({ options, nodes }: Snapshot): MultiLeaderSettings {
  const regions = Object.fromEntries(nodes.map(({ id, region }) => [id, region ?? id]));
  return multiLeaderSettings(options as ModeOptions, firstLayout(Object.keys(regions), regions));
}

/** The changes that a node has applied; none if it did not answer. */
export function readHave(node: NodeView & Partial<Pick<RegionReplicaReport, 'have'>>): VersionVector {
  return Object.entries(node.have ?? {}).map(([origin, counter]) => [parseActor(origin)!, counter]);
}

/** False for a node that did not answer. */
export function hasTrouble({ troubles }: NodeView, ...names: readonly RegionTrouble[]): boolean {
  return names.some((name) => troubles?.includes(name));
}

export function regionOfNode(snapshot: Snapshot, node: NodeId): RegionView {
  return withRegions(snapshot).regions.find(({ nodes }) => nodes.includes(node))!;
}
