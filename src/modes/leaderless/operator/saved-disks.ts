import { paths } from '../../../cluster/state/state-dir.ts';
import type { ClusterOperator, OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import { firstLayout } from '../../../replication/layout.ts';
import { Ring } from '../../../replication/leaderless/ring.ts';
import { leaderlessSettings } from '../../../replication/leaderless/settings.ts';
import { versionPartitions } from '../../../replication/store/versions-core.ts';
import { replacePartitions } from '../../../node/store/deal-partitions.ts';

/** If the nodes are no longer those of the baseline, each gets the partitions whose home it is now. */
export function dealSavedDisks({
  spec,
  record,
}: OperatorDependencies): Pick<ClusterOperator, 'chooseSavedDisk' | 'fitSavedDisks'> {
  return {
    chooseSavedDisk: (node, saved) => (saved.includes(node) ? node : saved[0]!),
    fitSavedDisks(nexts, saved) {
      if (saved.join() === spec.nodes.join()) return;
      const counts = leaderlessSettings(spec.options, spec.nodes);
      const before = new Ring(firstLayout(saved, record.now.baseline!.regions), counts);
      const now = new Ring(firstLayout(spec.nodes, spec.regions?.of), counts);
      const partitions = Array.from({ length: versionPartitions }, (_, partition) => partition);
      for (const { node, dir } of nexts) {
        const own = partitions.filter((partition) => now.place(partition).keepers.includes(node));
        replacePartitions(
          dir,
          Map.groupBy(own, (partition) =>
            paths.baselineDisk(record.dir, before.place(partition).keepers[0]!),
          ),
        );
      }
    },
  };
}
