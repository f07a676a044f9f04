import { withCluster, relayProgress } from '../shared/with-cluster.ts';
import { snapshotToSelect, selectNodes } from '../../../cluster/client/selectors.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { describeBytes } from '../../../lib/size.ts';
import { count } from '../../../lib/text.ts';
import { nodeList } from '../../../replication/node-id.ts';
import { addRepairCounts, noRepairCounts } from '../../../replication/status/repair-counts.ts';
import { defineCommand } from '../../cli/command.ts';
import { severalNodes } from '../../cli/params.ts';
import { table } from '../../text/table.ts';
import { advise } from '../../../lib/advice.ts';
import { formatEventNumber } from '../../text/event-number.ts';
import { hasSetting } from '../../cli/abilities.ts';

/** A repair of many keys may take long. A peer that stays silent ends it much earlier. */
const longestRepairMs = 3_600_000;

export const repairCommand = defineCommand({
  name: 'repair',
  needs: hasSetting('anti-entropy'),
  summary: 'run anti-entropy: compare replicas and copy missing data',
  notes: [
    'For leaderless clusters. Each named node exchanges keys with all other running nodes, in both directions. Two nodes compare one hash first, then those of partitions, buckets and keys, and only where the level above differs. Network faults affect this traffic.',
    'Each output row shows the work of one initiating node, which compares ranges and keys by their hashes, and fetches each key that differs, even if its own copy turns out to be newer. A key counts once for each node that gets it. Byte counts cover both directions. The repair exits with 9 at the first node that does not respond.',
    'A repair also garbage-collects tombstones that have reached all replicas, except with `versions` lww and single. `replab set anti-entropy=2s` does all this in the background.',
    'On CouchDB, the servers run their own anti-entropy, which compares no hashes: each sends the changes since its last exchange with a peer. The repair ends when each node has the revisions that the others had at its start, or exits with 9 if they stop arriving.',
  ],
  args: {
    nodes: severalNodes('nodes or selectors; the default is all running nodes', false),
  },
  options: {},
  effectCheck: () => ['diff'],
  goesOn: 'The keys that were copied stay. You can repeat the repair.',
  waitMs: () => longestRepairMs,
  examples: [
    { run: 'replab repair n3', does: 'synchronize n3 with the other replicas (leaderless)' },
    { run: 'replab repair', does: 'synchronize all replicas (leaderless)' },
  ],
  run: (context, { args }) =>
    withCluster(context, async (cluster) => {
      const named =
        args.nodes.length === 0
          ? []
          : selectNodes(args.nodes, await snapshotToSelect(args.nodes, cluster), context);
      const beganMs = performance.now();
      const answer = await cluster.request('repair', { nodes: named }, relayProgress(context));
      const tookMs = Math.round(performance.now() - beganMs);
      const { nodes, skipped, event } = answer;
      const total = nodes.reduce(addRepairCounts, noRepairCounts);
      // A database server does not tell what it has compared, and a zero would be wrong.
      const isCounted = nodes.every(({ hashesCompared }) => hashesCompared !== undefined);
      const rows = nodes.map(({ id, ...counts }) => {
        const one = addRepairCounts(noRepairCounts, counts);
        if (!isCounted)
          return [id, one.keysCopied === 0 ? 'nothing' : `versions of ${count(one.keysCopied, 'key')}`];
        return [
          id,
          `${count(one.hashesCompared, 'range')} and ${count(one.keysCompared, 'key')} (${describeBytes(one.bytesCompared)})`,
          `${count(one.keysCopied, 'newer key')} (${describeBytes(one.bytesCopied)})`,
        ];
      });
      const collected =
        total.tombstonesCollected === 0
          ? ''
          : ` and ${count(total.tombstonesCollected, 'tombstone')} collected`;
      return {
        kind: 'document',
        json: {
          schema: 'replab.repair/1',
          cluster: cluster.name,
          ...answer,
          ...(isCounted ? total : { keysCopied: total.keysCopied }),
          tookMs,
        },
        text: (style) =>
          [
            `${count(total.keysCopied, 'key')} copied${collected} in ${formatDuration(tookMs)}`,
            table(['NODE', ...(isCounted ? ['COMPARED'] : []), 'FETCHED'], rows, style),
            ...(skipped.length === 0
              ? []
              : [style.caution(`not compared, because not running: ${nodeList(skipped)}`)]),
            formatEventNumber(event, style),
          ].join('\n'),
        next: [advise('diff', cluster.name)],
      };
    }),
});
