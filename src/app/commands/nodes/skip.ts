import { withCluster } from '../shared/with-cluster.ts';
import { snapshotToSelect, selectNode } from '../../../cluster/client/selectors.ts';
import { requireTables } from '../../../cluster/client/sql.ts';
import { defineCommand } from '../../cli/command.ts';
import { nodeArg } from '../../cli/params.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { advise } from '../../../lib/advice.ts';
import { formatEventNumber } from '../../text/event-number.ts';
import { runs } from '../../cli/abilities.ts';

export const skipCommand = defineCommand({
  name: 'skip',
  needs: runs('sql'),
  summary: 'skip the log entry that halted replication on a follower',
  notes: [
    "The follower skips the whole entry, so its data can diverge from the leader's. It may halt again at a later entry. To rebuild the follower instead: `replab kill NODE --wipe`, then `replab start NODE`.",
    'With `--log wal`, a follower cannot skip, because later pages build on the missing ones. If the node has not halted, nothing changes.',
    'On a real engine, the node skips one transaction. In multi-leader mode, each node that has halted needs a `skip` of its own.',
    '`--json`: `skipped` is the position of the entry (on a real engine: `from` and its source), and `reason` says why the node had halted. `halted` is null unless the node has halted again.',
  ],
  args: { node: nodeArg },
  options: {},
  effectCheck: () => ['status'],
  examples: [{ run: 'replab skip n2', does: 'skip the entry that n2 cannot apply' }],
  run: (context, { args }) =>
    withCluster(context, async (cluster) => {
      const { logsEntries } = cluster.kind.engine;
      // Without tables, a node can apply every entry.
      if (logsEntries) requireTables(cluster, '`skip`');
      const node = selectNode(args.node, await snapshotToSelect([args.node], cluster), context);
      const answer = await cluster.request('skip', { node });
      const { skipped, reason, halted, event } = answer;
      const json = { schema: 'replab.skip/1', cluster: cluster.name, node, ...answer };
      if (skipped === null)
        return { kind: 'document', json, text: () => `${node} has not halted, so nothing changed` };
      return {
        kind: 'document',
        json,
        text: (style) =>
          [
            `${node} left out ${logsEntries ? 'the entry' : 'a transaction'} ${skipped}: ${escapeControls(reason!)}`,
            ...(logsEntries
              ? [
                  style.caution(
                    `${node} lacks the changes of this entry, so its data can differ from the leader's; if ${node} becomes the leader, they are lost`,
                  ),
                  `to get a correct copy instead: \`replab kill ${node} --wipe\`, then \`replab start ${node}\``,
                ]
              : [
                  style.caution(
                    `${node} lacks all changes of this transaction, so its data can differ from those of other nodes`,
                  ),
                ]),
            ...(halted === null ? [] : [style.bad(`then it ${escapeControls(halted)}`)]),
            formatEventNumber(event, style),
          ].join('\n'),
        next: [advise(halted === null ? 'diff' : 'status', cluster.name)],
      };
    }),
});
