import { defineCommand } from '../../cli/command.ts';
import { optionalNode } from '../../cli/params.ts';
import { shardOption } from '../shared/shards.ts';
import { changeLeader } from './change-leader.ts';
import { hasFollowers } from '../../cli/abilities.ts';

export const switchoverCommand = defineCommand({
  name: 'switchover',
  needs: hasFollowers,
  summary: 'hand leadership over to a follower without losing writes',
  notes: [
    'The leader accepts no new writes until the follower has caught up. On the built-in nodes, clients wait a few milliseconds.',
    "On a real engine, your application's writes can fail meanwhile. PostgreSQL returns 25006, closes its connections (57P01), and refuses new ones until it has restarted as a follower. MySQL and MariaDB return 1290. Redis blocks writes and then returns READONLY; with Sentinel it returns NOREPLICAS. etcd may drop a write.",
    'replab exits with 8 if no leader is reachable, if a fault cuts the link between the two, if the follower does not catch up, or if it cannot get the votes that `--failover quorum` requires. `replab failover` replaces a leader that cannot hand over, and so does `replab promote NODE --force`.',
    '`--json`: `from` is the leader that handed over, and `heldMs` is the write downtime, or null if the servers elect their own leader.',
  ],
  args: {
    node: optionalNode('the new leader; the default is the follower with the longest log'),
  },
  options: { shard: shardOption('the shard to switch over; the default is 0 if every shard has a leader') },
  effectCheck: () => ['status'],
  examples: [
    { run: 'replab switchover', does: 'hand over to the most up-to-date follower' },
    { run: 'replab switchover n3', does: 'hand over to n3' },
  ],
  run: (context, { args, options }) =>
    changeLeader(context, { way: 'switchover', node: args.node, shard: options.shard, force: false }),
});
