import { clientEndpoint, isClientEndpoint, type LinkEndpoint } from '../model/link-endpoint.ts';
import { compareNodes, type NodeId } from '../replication/node-id.ts';
import type { FlowFaultKind, ParamsOf } from './fault.ts';
import { cutCounts, cutting, receiverOf, senderOf } from './flow.ts';
import { compareEndpoints, nodeFault, endpointFault, type Named } from './endpoints.ts';
import { parseFaultWords } from './words.ts';

type Groups = ParamsOf<'partition'>['groups'];

/**
 * Divides the nodes into groups, and cuts all links between nodes without a common group. Nodes that are not named form
 * one more group. A partition that names no clients cuts none; see `groupsWith` for the others. Groups that the user
 * types do not overlap; those of a `ring` or a `bridge` do. Groups and members are sorted, so that equal partitions
 * have equal texts.
 */
export const partition: FlowFaultKind<'partition'> = {
  kind: 'partition',
  on: 'flow',
  breaksLinks: true,
  summary: 'Partition the network into groups of nodes.',
  usage: 'partition n1,n2/n3',
  counts: cutCounts,
  replaces: () => true,

  parse(args, nodes, regions) {
    const words = parseFaultWords(args, ['--reset']);
    if (typeof words === 'string') return words;
    const [text] = words.plain;
    if (text === undefined || words.plain.length > 1) return 'the groups must be one word, such as n1,n2/n3';
    const preset = text === 'ring' || text.startsWith('bridge:') ? text : null;
    const groups = preset === null ? groupsOf(text, { nodes, regions }) : presetGroups(preset, nodes);
    if (typeof groups === 'string') return groups;
    return {
      kind: 'partition',
      groups,
      ...(preset === null ? {} : { preset }),
      ...(words.flags.has('--reset') ? { reset: true } : {}),
    };
  },

  format({ groups, preset, reset }) {
    const text = preset ?? groups.map((group) => group.join(',')).join('/');
    return `partition ${text}${reset === true ? ' --reset' : ''}`;
  },

  verdict({ groups, reset }, flow) {
    const from = groupsWith(groups, senderOf(flow));
    const to = groupsWith(groups, receiverOf(flow));
    if (from === null || to === null || from.some((group) => to.includes(group))) return 'pass';
    return cutting(flow, reset === true);
  },
};

function groupsOf(text: string, { nodes, regions }: Named): Groups | string {
  const named = text.split('/').map((group) => group.split(','));
  const fault = membersFault(named.flat(), { nodes, regions });
  if (fault !== null) return fault;
  const rest = nodes.filter((node) => !named.flat().includes(node));
  const groups = rest.length > 0 ? [...named, rest] : named;
  if (groups.length < 2) return 'a single group with every node separates nothing; divide it with "/"';
  return sortGroups(groups);
}

/** `ring`: each node reaches only its two neighbours. `bridge:n3`: two halves that are connected only through n3. */
function presetGroups(preset: string, nodes: readonly NodeId[]): Groups | string {
  const sorted = nodes.toSorted(compareNodes);
  if (preset === 'ring') {
    if (sorted.length < 4)
      return 'a ring of fewer than four nodes separates nothing, because all nodes are neighbours';
    return sorted.map((node, at) => [node, sorted[(at + 1) % sorted.length]!]);
  }
  const bridge = preset.slice('bridge:'.length);
  const fault = nodeFault(bridge, nodes);
  if (fault !== null) return fault;
  const others = sorted.filter((node) => node !== bridge);
  if (others.length < 2) return 'a bridge needs at least three nodes: the bridge, and one on each side';
  const half = Math.ceil(others.length / 2);
  return [
    [...others.slice(0, half), bridge],
    [...others.slice(half), bridge],
  ];
}

function membersFault(members: readonly string[], existing: Named): string | null {
  for (const [at, member] of members.entries()) {
    const fault = endpointFault(member, existing);
    if (fault !== null) return fault;
    if (members.indexOf(member) !== at) return `${member} is named twice; it can be in only one group`;
  }
  return null;
}

/** Sorts groups by their first member. A group of only clients comes last. */
function sortGroups(groups: readonly (readonly LinkEndpoint[])[]): Groups {
  return groups
    .map((group) => group.toSorted(compareEndpoints))
    .toSorted((a, b) => compareEndpoints(a[0] ?? clientEndpoint, b[0] ?? clientEndpoint));
}

/**
 * The groups of an endpoint; null if the partition does not affect it. `client` stands for all clients that are not
 * named. Without it, these are outside each group that has clients: `n1,client@eu/n2` cuts `client@us` off from n1.
 */
function groupsWith(groups: Groups, endpoint: LinkEndpoint): Groups | null {
  const named = groups.flat();
  if (named.includes(endpoint)) return groups.filter((group) => group.includes(endpoint));
  if (!isClientEndpoint(endpoint)) return null;
  if (named.includes(clientEndpoint)) return groupsWith(groups, clientEndpoint);
  return groups.filter((group) => !group.some(isClientEndpoint));
}
