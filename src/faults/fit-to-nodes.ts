import { isClientEndpoint, type LinkEndpoint } from '../model/link-endpoint.ts';
import type { NodeId } from '../replication/node-id.ts';
import type { FaultParams } from './fault.ts';
import { formatFault, decodeFault } from './faults.ts';
import type { Named } from './endpoints.ts';

/**
 * The fault for a cluster whose nodes have changed; null if nothing is left of it. A fault forgets removed nodes. A
 * partition puts a new node into the group of `beside`, and a ring or a bridge is formed again from all nodes.
 */
export function fitFaultToNodes(
  params: FaultParams,
  named: Named,
  beside: NodeId | null,
): FaultParams | null {
  const text = formatFault(replaceEndpoints(params, named.nodes, beside));
  const fitted = decodeFault(text, named.nodes, named.regions);
  return typeof fitted === 'string' ? null : fitted;
}

function replaceEndpoints(params: FaultParams, nodes: readonly NodeId[], beside: NodeId | null): FaultParams {
  const exists = (endpoint: LinkEndpoint): boolean => isClientEndpoint(endpoint) || nodes.includes(endpoint);
  if ('from' in params) return { ...params, from: params.from.filter(exists), to: params.to.filter(exists) };
  if ('target' in params && typeof params.target !== 'string')
    return { ...params, target: params.target.filter(exists) };
  if (!('groups' in params)) return params;
  const added = nodes.filter((node) => !params.groups.flat().includes(node));
  const groups = params.groups
    .map((group) => [
      ...group.filter(exists),
      ...(group.some((endpoint) => endpoint === beside) ? added : []),
    ])
    .filter((group) => group.length > 0);
  return { ...params, groups };
}
