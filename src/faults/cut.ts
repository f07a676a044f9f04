import type { FlowFaultKind } from './fault.ts';
import { cutCounts, cutting, receiverOf, senderOf } from './flow.ts';
import { formatEnds, readEnds } from './endpoints.ts';
import { parseFaultWords } from './words.ts';

const expected = 'it needs a sender and a receiver, such as n1:n2';

/**
 * Cuts one direction: nothing that `from` sends reaches `to`. Two flows carry these bytes. `from` sends on connections
 * that it dialled (forward on the link from→to), and answers on connections that `to` dialled (back on the link
 * to→from).
 */
export const cut: FlowFaultKind<'cut'> = {
  kind: 'cut',
  on: 'flow',
  breaksLinks: true,
  summary: 'Block messages from one node to another, in one direction only.',
  usage: 'cut n1:n2',
  counts: cutCounts,
  replaces: () => false,

  parse(args, nodes, regions) {
    const words = parseFaultWords(args, ['--reset']);
    if (typeof words === 'string') return words;
    const [text] = words.plain;
    if (words.plain.length !== 1 || text === undefined) return expected;
    const ends = readEnds(text, { nodes, regions }, expected);
    if (typeof ends === 'string') return ends;
    return { kind: 'cut', ...ends, ...(words.flags.has('--reset') ? { reset: true } : {}) };
  },

  format: (params) => `cut ${formatEnds(params)}${params.reset === true ? ' --reset' : ''}`,

  verdict: (params, flow) =>
    params.from.includes(senderOf(flow)) && params.to.includes(receiverOf(flow))
      ? cutting(flow, params.reset === true)
      : 'pass',
};
