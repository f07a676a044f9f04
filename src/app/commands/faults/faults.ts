import { withCluster } from '../shared/with-cluster.ts';
import { defineCommand } from '../command.ts';
import { faultTable, slowLinkTable } from '../shared/fault-text.ts';

export const faultsCommand = defineCommand({
  name: 'faults',
  summary: 'list the faults in force, the messages that each has affected, and the links that are slow',
  notes: [
    'As long as a fault has affected no message with data, a test with this fault proves nothing.',
    'ONE WAY is the delay in the direction that is named, ROUND TRIP the delay there and back.',
    'A fault on a node, such as a slow disk, counts what it did on this node. A trap names the statement that it hit.',
  ],
  args: {},
  options: {},
  examples: [{ run: 'replab faults', does: 'show each fault, its age, and its effects' }],
  run: (context) =>
    withCluster(context, async (cluster) => {
      const snapshot = await cluster.freshSnapshot();
      return {
        kind: 'document',
        json: {
          schema: 'replab.faults/1',
          cluster: cluster.name,
          tMs: snapshot.tMs,
          faults: snapshot.faults,
          links: snapshot.links.filter(({ state }) => state !== 'ok'),
        },
        text: (style) =>
          snapshot.faults.length === 0
            ? 'No fault is in force.'
            : [faultTable(snapshot.faults, snapshot.tMs, style), slowLinkTable(snapshot.links, style)]
                .filter((part) => part !== null)
                .join('\n\n'),
      };
    }),
});
