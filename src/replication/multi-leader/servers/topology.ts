/**
 * The options `topology` and `offline` for a *mesh*: database servers that all take writes. With three nodes and
 * `topology=circular`, the edges are n1 → n2, n2 → n3 and n3 → n1, so the only source of n2 is n1.
 */
import type { OptionSpec } from '../../mode.ts';
import type { NodeId } from '../../node-id.ts';
import type { ModeOptions } from '../../protocol.ts';
import { splitList } from '../list-setting.ts';
import { multiLeaderOptions } from '../options.ts';
import { RegionMap, listEdges, listNamedRegions, type TopologyEdge } from '../topology.ts';

export const meshTopologyOption: OptionSpec = multiLeaderOptions.find(({ name }) => name === 'topology')!;

export const meshOfflineOption: OptionSpec = {
  ...multiLeaderOptions.find(({ name }) => name === 'offline')!,
  placeholder: 'NODE,…',
  summary: 'the nodes that exchange nothing with the others; `replab offline` adds one',
};

export function listOfflineNodes(options: Readonly<Record<string, string | null>>): readonly NodeId[] {
  return splitList(options['offline'] ?? 'none');
}

function readTopology(options: ModeOptions): string {
  return options['topology'] ?? meshTopologyOption.fallback;
}

/** Every server is a leader, so edges connect nodes, and regions only place them. */
export function listMeshEdges(options: ModeOptions, members: readonly NodeId[]): readonly TopologyEdge[] {
  return listEdges(readTopology(options), new RegionMap({ nodes: members, regions: {} }));
}

/** The nodes from which `node` copies now. */
export function listMeshSources(
  node: NodeId,
  { options, members }: { readonly options: ModeOptions; readonly members: readonly NodeId[] },
): readonly NodeId[] {
  const offline = listOfflineNodes(options);
  return listMeshEdges(options, members).flatMap(({ from, to }) =>
    to === node && !offline.includes(from) && !offline.includes(to) ? [from] : [],
  );
}

export function findTopologyMistake(options: ModeOptions, members: readonly NodeId[]): string | null {
  const topology = readTopology(options);
  const named = { topology: listNamedRegions(topology)!, offline: listOfflineNodes(options) };
  for (const [option, words] of Object.entries(named)) {
    const unknown = words.find((word) => !members.includes(word));
    if (unknown !== undefined)
      return `${option}: ${JSON.stringify(unknown)} is no node; use one of ${members.join(', ')}`;
  }
  const loop = topology.split(',').find((edge) => edge.split(':')[0] === edge.split(':')[1]);
  return loop === undefined ? null : `topology: ${loop} connects a node with itself`;
}
