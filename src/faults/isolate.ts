import { isClientEndpoint } from '../model/link-endpoint.ts';
import type { FlowFaultKind } from './fault.ts';
import { cutCounts, cutting, receiverOf, senderOf } from './flow.ts';
import { nodeFault } from './endpoints.ts';
import { parseFaultWords } from './words.ts';
import type { NodeId } from '../replication/node-id.ts';

/** Cuts one node off from all other nodes, in both directions. Clients still reach it. */
export const isolate: FlowFaultKind<'isolate'> = {
  kind: 'isolate',
  on: 'flow',
  breaksLinks: true,
  summary: 'Partition one node from the others; clients can still reach it.',
  usage: 'isolate n1',
  counts: cutCounts,
  replaces: () => false,

  parse(args, nodes) {
    const words = parseFaultWords(args, ['--reset']);
    if (typeof words === 'string') return words;
    const [node] = words.plain;
    if (node === undefined || words.plain.length > 1) return 'it needs one node, such as n1';
    if (node.includes(',')) return severalNodesError(node, nodes);
    const fault = nodeFault(node, nodes);
    if (fault !== null) return fault;
    if (nodes.length < 2) return `${node} is the only node; there is nothing to isolate it from`;
    return { kind: 'isolate', node, ...(words.flags.has('--reset') ? { reset: true } : {}) };
  },

  format: (params) => `isolate ${params.node}${params.reset === true ? ' --reset' : ''}`,

  verdict(params, flow) {
    const from = senderOf(flow);
    const to = receiverOf(flow);
    if (isClientEndpoint(from) || isClientEndpoint(to)) return 'pass';
    return from === params.node || to === params.node ? cutting(flow, params.reset === true) : 'pass';
  },
};

/** The error for several names. It suggests a partition only if that partition would be valid. */
function severalNodesError(text: string, nodes: readonly NodeId[]): string {
  const names = [...new Set(text.split(',').filter((name) => name !== ''))];
  if (names.length < 2) return `it needs one node, such as ${names[0] ?? 'n1'}`;
  const unknown = names.map((name) => nodeFault(name, nodes)).find((fault) => fault !== null);
  if (unknown !== undefined) return unknown;
  const several = names.join(',');
  if (names.length === nodes.length) return `it takes one node, and ${several} are all nodes`;
  return `it takes one node; to cut off ${several} together, use \`replab partition ${several}\``;
}
