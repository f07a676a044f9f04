import { greetClusters, type ClusterState, type ClusterSummary } from '../../../cluster/state/attach.ts';
import { labRoots } from '../../../cluster/state/lab-cluster.ts';
import { defaultEngine } from '../../../model/spec.ts';
import { defineCommand } from '../../cli/command.ts';
import type { Style } from '../../../lib/style.ts';
import { table, type TableCell } from '../../text/table.ts';

export const lsCommand = defineCommand({
  name: 'ls',
  summary: 'list the clusters and their states',
  notes: [
    '`kept`: the cluster is stopped, with its data persisted. `gone`: its supervisor was killed; `replab up -c NAME` restarts it, and `replab down -c NAME` removes it. `unresponsive`: its supervisor does not respond; `replab down -c NAME` kills the cluster, and keeps its data with `--keep`.',
  ],
  args: {},
  options: {},
  examples: [{ run: 'replab ls', does: 'show the name, state, mode and size of each cluster' }],
  async run(context) {
    const roots = [context.root, ...labRoots(context.root)];
    const clusters = (await Promise.all(roots.map((root) => greetClusters(root)))).flat();
    return {
      kind: 'document',
      suggests: true,
      json: {
        schema: 'replab.ls/1',
        clusters: clusters.map(({ name, state, spec, pid, dir, isAttached }) => ({
          name,
          state,
          spec,
          pid,
          dir,
          ...(isAttached && { attached: true }),
        })),
      },
      text: (style) =>
        clusters.length === 0
          ? 'There are no clusters. Start one: `replab up`.'
          : tabulateClusters(clusters, style),
    };
  },
});

const paints: Readonly<Partial<Record<ClusterState, keyof Style>>> = {
  up: 'good',
  kept: 'dim',
  unresponsive: 'bad',
};

/** The column ENGINE appears only if a cluster does not run the default. */
function tabulateClusters(clusters: readonly ClusterSummary[], style: Style): string {
  const hasEngines = clusters.some(({ spec }) => spec !== null && spec.engine !== defaultEngine);
  const titles = ['CLUSTER', 'STATE', ...(hasEngines ? ['ENGINE'] : []), 'MODE', 'NODES', 'SUPERVISOR'];
  const rows = clusters.map((one) => rowOf(one, hasEngines));
  return table(titles, rows, style, [titles.length - 2, titles.length - 1]);
}

function rowOf(
  { name, state, spec, pid, isAttached }: ClusterSummary,
  hasEngines: boolean,
): readonly TableCell[] {
  return [
    { text: name, paint: 'bold' },
    { text: state, paint: paints[state] ?? 'caution' },
    ...(hasEngines ? [`${spec?.engine ?? '?'}${isAttached ? ', attached' : ''}`] : []),
    spec?.mode ?? '?',
    spec === null ? '?' : String(spec.nodes.length),
    pid === null ? '-' : String(pid),
  ];
}
