import type { ClusterLogin } from '../../../cluster/client/cluster-connection.ts';
import { withCluster } from '../shared/with-cluster.ts';
import { readPlacement, readReplicaReport } from '../../../modes/leaderless/client/view.ts';
import { openNodeReader } from '../../../engines/replab/node-reader.ts';
import { formatDuration } from '../../../lib/duration.ts';
import type { NodeView } from '../../../model/snapshot.ts';
import { describeHints, sumHints } from '../../../replication/leaderless/observer.ts';
import { nodeList } from '../../../replication/node-id.ts';
import { defineCommand } from '../../cli/command.ts';
import { flag } from '../../cli/params.ts';
import { quoted } from '../../text/quoted.ts';
import { table } from '../../text/table.ts';
import { runs } from '../../cli/abilities.ts';

export const hintsCommand = defineCommand({
  name: 'hints',
  needs: runs('hints'),
  summary: 'show the writes that are waiting for hinted handoff',
  notes: [
    'For leaderless clusters with `sloppy=on`. A node has one hint for each key and replica. It delivers the hint when that replica is reachable again, and drops it after `hint-ttl`. After that, only read repair or `replab repair` can deliver the write.',
    'Hints are stored on disk. The delivered and expired counters reset when a node starts; `replab events` has the earlier history.',
  ],
  args: {},
  options: { keys: flag('also list the oldest hints of each node, with keys and values') },
  examples: [
    { run: 'replab hints', does: 'count the hints of each node (leaderless)' },
    { run: 'replab hints --keys', does: 'list the pending writes (leaderless)' },
  ],
  run: (context, { options }) =>
    withCluster(context, async (cluster) => {
      const snapshot = await cluster.freshSnapshot();
      const { sloppy } = readPlacement(snapshot, 'hints').settings;
      const nodes = snapshot.nodes.flatMap((node) => {
        const report = readReplicaReport(node);
        return report === null ? [] : [{ id: node.id, ...report.hints }];
      });
      const silent = snapshot.nodes.flatMap(({ id, role }) => (role === null ? [id] : []));
      const holding = snapshot.nodes.filter((node) => (readReplicaReport(node)?.hints.held ?? 0) > 0);
      const keys = options.keys
        ? (await Promise.all(holding.map((node) => listHints(node, cluster)))).flat()
        : null;
      const total = sumHints(nodes);
      const counts = nodes.map(({ id, homes, delivered, expired }) => [
        id,
        Object.entries(homes)
          .map(([home, held]) => `${held} for ${home}`)
          .join(', ') || '-',
        String(delivered),
        String(expired),
      ]);
      const listed = (keys ?? []).map(({ node, home, key, values, ageMs }) => [
        node,
        home,
        quoted(key),
        values.map(quoted).join(', ') || 'deleted',
        formatDuration(ageMs),
      ]);
      return {
        kind: 'document',
        json: { schema: 'replab.hints/1', cluster: cluster.name, ...total, nodes, silent, keys },
        text: (style) =>
          [
            `${describeHints(total)}${sloppy ? '' : ' (sloppy is off)'}`,
            table(['NODE', 'HELD', 'DELIVERED', 'EXPIRED'], counts, style),
            ...(listed.length === 0
              ? []
              : ['', table(['NODE', 'FOR', 'KEY', 'VALUE', 'AGE'], listed, style)]),
            ...(silent.length === 0
              ? []
              : [style.caution(`${nodeList(silent)} did not answer, and may hold more`)]),
          ].join('\n'),
      };
    }),
});

async function listHints(view: NodeView, cluster: ClusterLogin) {
  using reader = openNodeReader(view, { cluster, shard: 0 });
  return (await reader.hints()).map((hint) => ({ node: view.id, ...hint }));
}
