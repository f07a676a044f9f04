import type { NodeFaultKind } from './fault.ts';
import { nodeFault } from './endpoints.ts';

const maxPerS = 1_000_000;

/** Limits how fast a node serves clients, as on a smaller machine. Replication is not limited. */
export const limit: NodeFaultKind<'limit'> = {
  kind: 'limit',
  on: 'node',
  summary: 'Limit how many client requests a node serves per second; the others wait.',
  usage: 'limit n1 100/s',
  counts: () => ['requests', 'delayed', 'waitMs'],
  replaces: (added, other) => added.node === other.node,

  parse([node, rate, ...rest], nodes) {
    if (node === undefined || rate === undefined || rest.length > 0)
      return 'it needs a node and a rate, such as n1 100/s';
    const fault = nodeFault(node, nodes);
    if (fault !== null) return fault;
    const match = /^(\d{1,7}(?:\.\d{1,3})?)\/s$/.exec(rate);
    const perS = match === null ? 0 : Number(match[1]);
    if (perS === 0 || perS > maxPerS)
      return `the rate must be requests per second, such as 100/s or 0.5/s, not "${rate}"`;
    return { kind: 'limit', node, perS };
  },

  format: ({ node, perS }) => `limit ${node} ${perS}/s`,

  conditions: ({ perS }) => ({ limitPerS: perS }),
};
