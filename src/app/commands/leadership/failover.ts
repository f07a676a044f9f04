import { defineCommand } from '../command.ts';
import { flag, nodeOption } from '../params.ts';
import { shardOption } from '../shared/shards.ts';
import { changeLeader } from './change-leader.ts';

export const failoverCommand = defineCommand({
  name: 'failover',
  summary: 'replace the leader now, as if it had died; writes that only it has are lost',
  notes: [
    'The followers stop taking entries from the old leader, and the one with the longest log becomes the leader. `replab lost` lists the acknowledged writes that this has cost. `replab switchover` changes the leader without a loss.',
    '`--to` refuses a node that stays behind another follower. `replab promote NODE --force` accepts that loss too.',
    'The old leader steps down when it hears of the new one. While it is cut off, or with `--fencing off`, it may go on taking writes. `--kill-old` prevents that.',
    'With `--failover quorum` the new leader needs the votes of a majority; if it cannot get them, nothing changes. If it needs the vote of the old leader, that one hands over.',
    'In a multi-leader cluster, the command works within one region: that of `--to`, or else the one that has lost its leader, or the only one with followers. The writes that only the old leader had come back when it returns.',
    '`--json`: `node` is the new leader, and `replaced` the old one.',
    '`replab help failovers` explains automatic failover, and how to test an application with it.',
  ],
  args: {},
  options: {
    to: nodeOption('the new leader; the default is the follower with the longest log'),
    'kill-old': flag('kill the old leader first'),
    shard: shardOption('the shard whose leader is replaced (default 0)'),
  },
  look: () => ['status'],
  examples: [
    { run: 'replab failover', does: 'make the best follower the leader' },
    { run: 'replab failover --to n3 --kill-old', does: 'kill the leader, and make n3 the leader' },
  ],
  run: (context, { options }) =>
    changeLeader(context, {
      way: 'failover',
      node: options.to,
      shard: options.shard ?? 0,
      force: false,
      killsOld: options['kill-old'],
    }),
});
