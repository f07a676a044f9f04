import type { OptionSpec } from '../../mode.ts';
import type { NodeId } from '../../node-id.ts';
import type { ModeOptions } from '../../protocol.ts';
import { multiLeaderOptions } from '../options.ts';
import { RegionMap, listEdges, listNamedRegions, type TopologyEdge } from '../topology.ts';

export const meshTopologyOption: OptionSpec = multiLeaderOptions.find(({ name }) => name === 'topology')!;

function readTopology(options: ModeOptions): string {
  return options['topology'] ?? meshTopologyOption.fallback;
}

/** Every server is a leader, so edges connect nodes, and regions only place them. */
export function listMeshEdges(options: ModeOptions, members: readonly NodeId[]): readonly TopologyEdge[] {
  return listEdges(readTopology(options), new RegionMap({ nodes: members, regions: {} }));
}

/** The nodes from which `node` copies. */
export function listMeshSources(
  node: NodeId,
  { options, members }: { readonly options: ModeOptions; readonly members: readonly NodeId[] },
): readonly NodeId[] {
  return listMeshEdges(options, members).flatMap(({ from, to }) => (to === node ? [from] : []));
}

export function findTopologyMistake(options: ModeOptions, members: readonly NodeId[]): string | null {
  const topology = readTopology(options);
  const stranger = listNamedRegions(topology)!.find((word) => !members.includes(word));
  if (stranger !== undefined)
    return `topology: ${JSON.stringify(stranger)} is no node; use one of ${members.join(', ')}`;
  const loop = topology.split(',').find((edge) => edge.split(':')[0] === edge.split(':')[1]);
  return loop === undefined ? null : `topology: ${loop} connects a node with itself`;
}
