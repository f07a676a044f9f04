import { defineCommand } from '../../cli/command.ts';
import { injectOnNode } from './node-fault.ts';
import { forOption } from './fault-command.ts';
import { required, nodeArg } from '../../cli/params.ts';

export const limitCommand = defineCommand({
  name: 'limit',
  summary: 'rate-limit client requests on a node; excess requests wait',
  notes: [
    'The limit counts reads and writes of keys. Status commands (PING, INFO, RL.WHO, RL.LOG) and replication are not limited.',
    '`status` shows how many requests are queued, and for how long. `faults` shows how many had to wait, and their total waiting time.',
    'A new limit replaces the earlier one on the same node.',
  ],
  args: {
    node: nodeArg,
    rate: required('RATE', 'requests per second, such as 100/s or 0.5/s'),
  },
  options: forOption,
  effectCheck: () => ['faults'],
  examples: [
    { run: 'replab limit n2 100/s', does: 'n2 serves at most 100 requests per second' },
    { run: 'replab limit @leader 5/s', does: 'make the leader slow' },
  ],
  run: (context, { args, options }) =>
    injectOnNode(context, {
      kind: 'limit',
      node: args.node,
      forMs: options.for,
      words: [args.rate],
      does: () => 'in force; requests above this rate wait',
    }),
});
