import type { FaultParams } from '../../../faults/fault.ts';
import { countsOf } from '../../../faults/faults.ts';
import { defineCommand } from '../command.ts';
import { injectOnNode } from './node-fault.ts';
import { forOption } from './fault-command.ts';
import { text, nodeArg } from '../params.ts';

export const skewCommand = defineCommand({
  name: 'skew',
  summary: "set a node's clock wrong: by an offset, a drift, or both",
  notes: [
    'The wall clock of the node (date and time) stays wrong until `heal`, also after a restart. `status` shows the error, and the Redis command TIME on this node returns the wrong time.',
    'A wrong wall clock does not change the decisions of a single-leader cluster: all timeouts use the monotonic clock, which only measures how much time has passed. `--monotonic-drift` makes this clock run too fast or too slow, so that all timeouts of the node are too short or too long.',
    'A new skew replaces the earlier one of the same node.',
  ],
  args: { node: nodeArg },
  options: {
    offset: text('DURATION', 'how far the clock is ahead, or behind with a minus: --offset=-5s'),
    drift: text('PERCENT', 'how much too fast the clock runs from now on: 1% gains 10 ms per second'),
    'monotonic-drift': text('PERCENT', 'how much too fast the timers run'),
    ...forOption,
  },
  look: () => ['faults'],
  examples: [
    { run: 'replab skew n1 --offset 5s', does: 'the clock of n1 is 5 s ahead' },
    {
      run: 'replab skew n2 --offset=-250ms --drift 1%',
      does: 'the clock of n2 is behind, but runs too fast',
    },
    { run: 'replab skew @leader --monotonic-drift=-20%', does: 'the timers of the leader run too slow' },
  ],
  run: (context, { args, options: { for: forMs, ...wrong } }) =>
    injectOnNode(context, {
      kind: 'skew',
      node: args.node,
      forMs,
      words: Object.entries(wrong).flatMap(([name, value]) => (value === null ? [] : [`--${name}`, value])),
      does: (fault) => `in force; it affects the ${affected(fault)} of the node from now on`,
    }),
});

function affected(fault: FaultParams): string {
  return countsOf(fault)
    .map((counted) => (counted === 'stamps' ? 'clock' : counted))
    .join(' and ');
}
