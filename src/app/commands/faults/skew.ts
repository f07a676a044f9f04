import type { FaultParams } from '../../../faults/fault.ts';
import { countsOf } from '../../../faults/faults.ts';
import { defineCommand } from '../../cli/command.ts';
import { injectOnNode } from './node-fault.ts';
import { forOption } from './fault-command.ts';
import { text, nodeArg } from '../../cli/params.ts';

export const skewCommand = defineCommand({
  name: 'skew',
  summary: "skew a node's clock by an offset, a drift, or both",
  notes: [
    "The node's wall clock stays skewed until `heal`, even after a restart. `status` shows the skew, and the Redis command TIME on this node returns the skewed time.",
    'Wall clock skew changes no decision in a single-leader cluster: all timeouts use the monotonic clock, which only measures elapsed time. `--monotonic-drift` makes this clock run too fast or too slow, so that all timeouts of the node are too short or too long.',
    'A new skew replaces the earlier one on the same node.',
  ],
  args: { node: nodeArg },
  options: {
    offset: text('DURATION', 'the clock offset; to set the clock back, write --offset=-5s'),
    drift: text('PERCENT', "the wall clock's drift rate: 1% gains 10 ms per second"),
    'monotonic-drift': text('PERCENT', 'the drift rate of the monotonic clock, which drives timers'),
    ...forOption,
  },
  effectCheck: () => ['faults'],
  examples: [
    { run: 'replab skew n1 --offset 5s', does: 'the clock of n1 is 5 s ahead' },
    {
      run: 'replab skew n2 --offset=-250ms --drift 1%',
      does: 'the clock of n2 is behind, but runs too fast',
    },
    { run: 'replab skew @leader --monotonic-drift=-20%', does: "slow the leader's timers by 20%" },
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
