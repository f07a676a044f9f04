import { defineCommand } from '../command.ts';
import { optionalNode } from '../params.ts';
import { shardOption } from '../shared/shards.ts';
import { changeLeader } from './change-leader.ts';

export const switchoverCommand = defineCommand({
  name: 'switchover',
  summary: 'let the leader hand over to a follower, without the loss of a write',
  notes: [
    'The leader takes no new writes until the follower has the rest of its log. On the built-in nodes, clients wait for some milliseconds.',
    'On a real engine, the writes of your own clients can fail meanwhile. PostgreSQL answers 25006, ends its connections (57P01), and refuses new ones until it has restarted as a follower. MySQL and MariaDB answer 1290. Redis lets writes wait and then answers READONLY; with Sentinel it answers NOREPLICAS. etcd may drop a write.',
    'replab refuses (exit 8) if no leader answers, if the follower does not receive everything, or if it cannot get the votes that `--failover quorum` asks for. `replab failover` replaces a leader that cannot hand over.',
    '`--json`: `from` is the leader that handed over, and `heldMs` the time in which no node took writes; it is null if the servers choose their leader themselves.',
  ],
  args: {
    node: optionalNode('the new leader; the default is the follower with the longest log'),
  },
  options: { shard: shardOption('the shard whose leader hands over (default 0)') },
  look: () => ['status'],
  examples: [
    { run: 'replab switchover', does: 'hand over to the best follower' },
    { run: 'replab switchover n3', does: 'hand over to n3' },
  ],
  run: (context, { args, options }) =>
    changeLeader(context, { way: 'switchover', node: args.node, shard: options.shard ?? 0, force: false }),
});
