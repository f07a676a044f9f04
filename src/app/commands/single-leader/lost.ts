import { withCluster } from '../../../cluster/client/cluster-connection.ts';
import { exitCodes, type ExitCode } from '../../../cluster/control/exit-codes.ts';
import type { LostReport } from '../../../model/lost-report.ts';
import { defineCommand } from '../command.ts';
import { opening } from '../opening.ts';
import { flag, integer } from '../params.ts';
import { formatLost } from './lost/lost-text.ts';
import { restoreKept } from './lost/restore.ts';

export const lostCommand = defineCommand({
  name: 'lost',
  summary: 'list the acknowledged writes that are gone: key, value, client and time; exit 1 if there are any',
  notes: [
    'replab reads the disks of all nodes, also of dead and cut-off ones, and the histories of its own clients. So it finds the writes of any Redis client. CLIENT is the user (`--as`), or a history and its process (`l1/3`); a plain Redis client has no name.',
    'STATE `stranded`: an old leader or its follower still has the write, but the cluster has gone on without it. `discarded`: this node has rejoined. `kept`: it has rejoined under `--rejoin keep`. `gone`: only a history has the write.',
    'A write counts as acknowledged once the leader has sent `ok`. `perhaps acknowledged` means that the leader died before replab learned whether it had.',
    'Exit 0: no acknowledged write is lost. Exit 1: some are. Exit 2: replab cannot know, for example after a disk was wiped; it says why.',
    '`--restore` writes the kept writes back, as new writes; the list still shows the lost ones. It skips a key whose value has changed since. It exits with 1 if it skips anything.',
  ],
  args: {},
  options: {
    limit: integer('N', 'show at most this many rows of the table, the last ones', 1, 1_000_000),
    restore: flag('write back the writes that nodes have kept under --rejoin keep'),
  },
  examples: [
    { run: 'replab lost', does: 'list the lost writes, or confirm that there are none' },
    { run: 'replab lost --json', does: 'the same with whole values, for a script' },
    { run: 'replab lost --restore', does: 'write the kept writes back' },
  ],
  run: (context, { options }) =>
    withCluster(opening(context), async (cluster) => {
      // Help and completion load this command too, and should not have to load SQLite.
      const { findLostWrites } = await import('./lost/find-lost.ts');
      const report = await findLostWrites(cluster, (line) => context.progress(line));
      if (options.restore) return await restoreKept(context, report);
      return {
        kind: 'document',
        json: { schema: 'replab.lost/1', cluster: cluster.name, ...report },
        exit: exitOf(report),
        text: (style) => formatLost(report, options.limit, style),
        next: report.writes.some(({ state }) => state === 'kept')
          ? [`replab lost -c ${cluster.name} --restore`]
          : [],
      };
    }),
});

function exitOf({ count, complete }: LostReport): ExitCode {
  if (count > 0) return exitCodes.violated;
  return complete ? exitCodes.ok : exitCodes.inconclusive;
}
