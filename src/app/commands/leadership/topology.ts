import { withCluster } from '../shared/with-cluster.ts';
import { withRegions } from '../../../modes/multi-leader/client/view.ts';
import { count } from '../../../lib/text.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { RegionReplicaReport } from '../../../replication/multi-leader/observer/observer.ts';
import { isActiveRegion, type RegionView } from '../../../replication/multi-leader/observer/regions.ts';
import { topologyKinds } from '../../../replication/multi-leader/topology.ts';
import { defineCommand } from '../../cli/command.ts';
import { fixed } from '../../cli/completes.ts';
import { withCompletion, optional } from '../../cli/params.ts';
import { table, type TableCell } from '../../text/table.ts';
import { advise } from '../../../lib/advice.ts';
import { hasSetting } from '../../cli/abilities.ts';

export const topologyCommand = defineCommand({
  name: 'topology',
  needs: hasSetting('topology'),
  summary: 'show or change the replication topology between leaders',
  notes: [
    `For multi-leader clusters. The topologies:\n${Object.entries(topologyKinds)
      .map(([name, { summary }]) => `  ${name}\n      ${summary}`)
      .join('\n')}\n  FROM:TO,…\n      directed edges between regions or their nodes`,
    'REACHES lists the regions reachable through running, online leaders, ignoring network faults. SENT counts the changes that a leader has sent since it started, and HOPS is the mean hop count of the changes that it has received.',
  ],
  args: {
    topology: withCompletion(
      fixed(...Object.keys(topologyKinds)),
      optional('TOPOLOGY', 'the new topology; omit it to show the current one'),
    ),
  },
  options: {},
  effectCheck: () => ['topology'],
  examples: [
    { run: 'replab topology', does: 'show the edges, and which regions reach which (multi-leader)' },
    { run: 'replab topology star:n2', does: 'send all changes through n2 (multi-leader)' },
    { run: 'replab topology n1:n3,n3:n1', does: 'close a ring without n2 (multi-leader)' },
  ],
  run: (context, { args }) =>
    withCluster(context, async (cluster) => {
      const before = withRegions(await cluster.freshSnapshot(), 'topology');
      const topology = args.topology ?? before.options['topology']!;
      const changed = topology !== before.options['topology'];
      const { event } = changed
        ? await cluster.request('set', { settings: { topology } })
        : { event: before.events };
      const snapshot = changed ? withRegions(await cluster.freshSnapshot()) : before;
      const { regions } = snapshot;
      // Real engines do not count their traffic.
      const traffic = 'traffic' in snapshot ? snapshot.traffic : null;
      const columns = traffic === null ? 4 : 6;
      const active = regions.filter(isActiveRegion);
      const pairs = {
        connected: active.reduce((sum, { reaches }) => sum + reaches.length, 0),
        of: active.length * Math.max(0, active.length - 1),
      };
      const isBroken = pairs.connected < pairs.of;
      return {
        kind: 'document',
        json: {
          schema: 'replab.topology/1',
          cluster: cluster.name,
          changed,
          event,
          topology,
          regions,
          pairs,
          traffic,
        },
        text: (style) =>
          [
            `${style.bold(topology)}: ${style[isBroken ? 'caution' : 'good'](`${pairs.connected} of ${count(pairs.of, 'path')} from one online leader to another ${pairs.connected === 1 ? 'exists' : 'exist'}`)}`,
            table(
              ['REGION', 'LEADER', 'SENDS TO', 'REACHES', 'SENT', 'HOPS'].slice(0, columns),
              regions.map((one) => tabulateRegion(one, snapshot).slice(0, columns)),
              style,
              [4, 5],
            ),
          ].join('\n\n'),
        next: isBroken ? [advise('topology', cluster.name, ['all-to-all'])] : [],
      };
    }),
});

function tabulateRegion(
  { name, leader, offline, sendsTo, reaches }: RegionView,
  { nodes }: Snapshot,
): readonly TableCell[] {
  const { traffic } = (nodes.find(({ id }) => id === leader) ?? {}) as Partial<RegionReplicaReport>;
  return [
    { text: name, paint: 'bold' },
    leader ?? { text: 'none', paint: 'bad' },
    sendsTo.join(' ') || '-',
    offline ? { text: 'offline', paint: 'caution' } : reaches.join(' ') || '-',
    String(traffic?.sent ?? '?'),
    traffic === undefined || traffic.applied === 0 ? '-' : (traffic.hops / traffic.applied).toFixed(2),
  ];
}
