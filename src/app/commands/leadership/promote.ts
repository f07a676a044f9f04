import { defineCommand } from '../../cli/command.ts';
import { flag, nodeArg } from '../../cli/params.ts';
import { shardOption } from '../shared/shards.ts';
import { changeLeader } from './change-leader.ts';
import { hasFollowers } from '../../cli/abilities.ts';

export const promoteCommand = defineCommand({
  name: 'promote',
  needs: hasFollowers,
  summary: 'promote a node to leader in a new epoch',
  notes: [
    'If the old leader is reachable, it hands over: it blocks new writes until the node has received the rest of its log. No acknowledged write is lost, and clients wait a few milliseconds. On a real engine, your own clients may get errors instead. If the node does not receive everything, or a fault cuts its link to the old leader in either direction, the old leader stays the leader.',
    'If no leader is reachable, replab refuses to promote a node that is behind another reachable node, because the entries in between would be lost.',
    '`--force` does not wait, and accepts this loss. Across a partition it makes two leaders. The old leader steps down as soon as it learns of the new epoch, and discards its unreplicated entries (`replab lost` lists them).',
    "With `--failover quorum` the node needs the votes of a majority; if it cannot get them, nothing changes. `--force` skips the election, and makes the reachable nodes' current disks the voters. Use it when a majority of the disks is lost; a majority of the nodes must still run, or the node steps down again. `--force` voids the guarantees of quorum failover.",
    'The command asks for `--shard` if several shards have no leader. With `--force`, it also asks if each of several shards has one.',
    '`--json`: `from` is the leader that handed over, and `heldMs` is the write downtime. Both are null if no leader handed over.',
  ],
  args: { node: nodeArg },
  options: {
    shard: shardOption('the shard to lead; the default is the one without a leader, else 0'),
    force: flag('promote the node immediately, even if entries are lost'),
  },
  effectCheck: () => ['status'],
  examples: [
    { run: 'replab promote n2', does: 'make n2 the leader' },
    { run: 'replab promote n3 --shard 1', does: 'make n3 the leader of shard 1 only' },
    {
      run: 'replab promote @follower.0 --force',
      does: 'make the first follower the leader, even if entries are lost',
    },
  ],
  run: (context, { args, options }) =>
    changeLeader(context, { node: args.node, shard: options.shard, force: options.force }),
});
