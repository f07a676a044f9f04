import { defineCommand } from '../../cli/command.ts';
import { flag, nodeOption } from '../../cli/params.ts';
import { shardOption } from '../shared/shards.ts';
import { changeLeader } from './change-leader.ts';
import { hasFollowers } from '../../cli/abilities.ts';

export const failoverCommand = defineCommand({
  name: 'failover',
  needs: hasFollowers,
  summary: 'force a failover; unreplicated writes are lost',
  notes: [
    'The followers stop replicating from the old leader, and the one with the longest log becomes the leader. `replab lost` lists the acknowledged writes that were lost. `replab switchover` changes the leader without data loss.',
    '`--to` rejects a node that stays behind another follower. `replab promote NODE --force` accepts that loss too.',
    'The old leader steps down when it learns of the new one. While it is cut off, or with `--fencing off`, it may keep accepting writes. `--kill-old` prevents that.',
    "With `--failover quorum` the new leader needs the votes of a majority; if it cannot get them, nothing changes. If it needs the old leader's vote, the old leader hands over.",
    "In a multi-leader cluster, the command works within one region: that of `--to`, or else the one that has lost its leader, or the only one with followers. The old leader's unreplicated writes reappear when it rejoins.",
    '`--json`: `node` is the new leader, and `replaced` the old one.',
    '`replab help failovers` explains automatic failover, and how to test an application with it.',
  ],
  args: {},
  options: {
    to: nodeOption('the new leader; the default is the follower with the longest log'),
    'kill-old': flag('kill the old leader first'),
    shard: shardOption('the shard to fail over; needed unless exactly one shard has no leader'),
  },
  effectCheck: () => ['status'],
  examples: [
    { run: 'replab failover', does: 'promote the most up-to-date follower' },
    { run: 'replab failover --to n3 --kill-old', does: 'kill the leader, and promote n3' },
  ],
  run: (context, { options }) =>
    changeLeader(context, {
      way: 'failover',
      node: options.to,
      shard: options.shard,
      force: false,
      killsOld: options['kill-old'],
    }),
});
