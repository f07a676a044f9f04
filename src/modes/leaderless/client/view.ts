import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import type { Layout } from '../../../replication/layout.ts';
import type { PlacedCluster } from '../../../replication/leaderless/findings.ts';
import type { LeaderlessReplicaReport } from '../../../replication/leaderless/observer.ts';
import { Ring } from '../../../replication/leaderless/ring.ts';
import { leaderlessSettings } from '../../../replication/leaderless/settings.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';

/** Throws `unsupported` for a cluster of another mode, or of database servers. `subject` is what only this mode has, such as `hints`. */
export function readPlacement(
  snapshot: Snapshot & { readonly layout?: Layout },
  subject = 'partitions',
): PlacedCluster {
  const { cluster, mode, engine, options, layout } = snapshot;
  if (layout === undefined && mode === 'leaderless')
    throw new ReplabError('unsupported', {
      cluster,
      detail: `The engine ${engine} has no ${subject}`,
      advice: `\`replab engines ${engine}\` says why.`,
    });
  if (layout === undefined)
    throw new ReplabError('unsupported', {
      cluster,
      detail: `The mode ${mode} has no ${subject}; this needs the mode leaderless`,
      neededMode: 'leaderless',
    });
  const settings = leaderlessSettings(options as ModeOptions, layout.nodes);
  return { settings, ring: new Ring(layout, settings) };
}

/** Null: the node did not answer. */
export function readReplicaReport(node: NodeView): LeaderlessReplicaReport | null {
  return node.role === null ? null : (node as unknown as LeaderlessReplicaReport);
}
