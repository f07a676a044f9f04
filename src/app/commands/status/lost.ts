import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { withCluster } from '../shared/with-cluster.ts';
import { usageError, type ReplabError } from '../../../cluster/control/errors/errors.ts';
import { exitCodes, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import type { LostReport } from '../../../model/lost-report.ts';
import { defineCommand } from '../../cli/command.ts';
import { flag, integer } from '../../cli/params.ts';
import { isRestorable } from '../../../modes/single-leader/lost/later-writes.ts';
import { formatLost } from './lost/lost-text.ts';
import { restoreKept } from './lost/restore.ts';
import { advise } from '../../../lib/advice.ts';
import { unsupportedByEngine } from '../../../cluster/client/exchange-errors.ts';
import { unsupportedWithoutLeader } from '../../../modes/single-leader/client/view.ts';
import { describeBody } from '../shared/entry-line.ts';
import { findPresentDrops } from './lost/drops.ts';
import { hasOneLog } from '../../cli/abilities.ts';

async function refuseWithoutLog(cluster: ClusterConnection): Promise<ReplabError> {
  const { name, kind } = cluster;
  const conflicts =
    kind.rules.regional === undefined
      ? ''
      : `\`replab conflicts -c ${name}\` lists the writes that lost a conflict. `;
  const advice = `${conflicts}\`replab status -c ${name}\` counts the known losses. A load counts the writes that get lost while it runs: \`replab load -c ${name} register --for 2s\`.`;
  return unsupportedWithoutLeader(await cluster.freshSnapshot(), 'single log that shows lost writes', advice);
}

export const lostCommand = defineCommand({
  name: 'lost',
  needs: hasOneLog,
  summary: 'list acknowledged writes that were lost; exit with 1 if there are any',
  notes: [
    'On the built-in nodes, replab reads the disks of all nodes, including dead and partitioned ones, and the histories of its own clients. So it finds the writes of any Redis client. CLIENT is the user (`--as`), `manual` for other single commands, or a load and its process (`l1/3`); a plain Redis client has no name.',
    'STATE `stranded`: an old leader or its follower still has the write, but the cluster has moved on without it. `discarded`: this node has rejoined. `kept`: it has rejoined under `--rejoin keep`. `gone`: only a history has the write.',
    'A write counts as acknowledged once the leader has sent `ok`. `perhaps acknowledged` means that the leader died before replab learned whether it had, or that the write timed out and was replicated later: its client then got `ok` only if it retried the write.',
    '`status` counts only what responding nodes report, and says "at least" if this list can be longer. `check` and `load` count only the writes of one history.',
    'On a real engine, replab tracks acknowledgements only for `put`, `del`, `incr`, `cas` and `load`, and compares them with the log and the values of the leader. STATE `missing`: the leader has lost the write. `undecided`: the write was near the point where the logs diverged, and its key has changed since.',
    'So after a failover of a real engine, the list is complete only if no other client can have written: `url` has never printed the password, `sql` and the library have not written, and the cluster is not attached. A switchover by replab and an etcd election lose no acknowledged writes.',
    'If other clients may have written, `lost` also lists the committed rows that each failover has dropped, from the log of the old leader (`dropped` in --json). A log does not show whether a reply reached its client, so these rows change neither the count nor the exit code.',
    'Exit code 0: no acknowledged write is lost. Exit code 1: some are. Exit code 2: not decided, for example after a disk was wiped; the output says why.',
    '`--restore` reapplies the `kept` writes, once, as new writes by the user `lost-restore`; the list then marks them as restored. It skips a key that was written or deleted since. If the log is trimmed too far to show that, it exits with 8 and writes nothing; with `--force` it writes each such key that has the same value as before the lost write. It exits with 1 if it skips anything.',
    'Stop other writers during `--restore`: it does not detect a concurrent write that leaves a value unchanged.',
    'A lost SQL transaction, or a page entry under `--log wal`, counts as one write, and is listed as `replab log` shows it. `--restore` restores only keys, and says why it skips the rest: SQL, pages, and an `incr` under `--log statement`.',
  ],
  args: {},
  options: {
    limit: integer('N', 'show only this many rows from the end of the table', 1, 1_000_000),
    restore: flag('reapply the lost writes saved by --rejoin keep'),
    force: flag('with --restore: also overwrite keys that may have a newer write missing from the log'),
  },
  examples: [
    { run: 'replab lost', does: 'list the lost writes, or confirm that there are none' },
    { run: 'replab lost --json', does: 'list them as JSON, with full values' },
    { run: 'replab lost --restore', does: 'reapply the saved writes' },
  ],
  run: (context, { options }) =>
    withCluster(context, async (cluster) => {
      if (options.force && !options.restore) throw usageError('lost', '--force needs --restore.');
      const { engine } = cluster.kind;
      const { losses } = cluster.kind.rules;
      if (options.restore && !engine.logsEntries)
        throw unsupportedByEngine(cluster, '--restore', 'Write the lost values again with `replab put`.');
      if (losses === null) throw await refuseWithoutLog(cluster);
      const find = () => losses.find(cluster, { progress: (line) => context.progress(line), describeBody });
      const report = await find();
      if (options.restore) return await restoreKept(context, report, find, options.force);
      const dropped = engine.logsEntries ? undefined : await findPresentDrops(cluster);
      // No leader has seen a write on a follower of a real engine, so only the snapshot knows of its loss.
      const notes = engine.logsEntries ? [] : ((await cluster.freshSnapshot()).health.noteDetails ?? []);
      const otherLosses = notes.filter(({ topic }) => topic === 'lost-writes').map(({ text }) => text);
      return {
        kind: 'document',
        json: { schema: 'replab.lost/1', cluster: cluster.name, ...report, ...(dropped && { dropped }) },
        exit: exitOf(report),
        text: (style) => formatLost(report, options.limit, style, dropped, otherLosses),
        next: report.writes.some(isRestorable) ? [advise('lost', cluster.name, [], { restore: true })] : [],
      };
    }),
});

function exitOf({ count, complete }: LostReport): ExitCode {
  if (count > 0) return exitCodes.violated;
  return complete ? exitCodes.ok : exitCodes.inconclusive;
}
