import { withCluster } from '../shared/with-cluster.ts';
import { defineCommand } from '../../cli/command.ts';
import { faultTable, slowLinkTable } from '../../text/fault-text.ts';

export const faultsCommand = defineCommand({
  name: 'faults',
  summary: 'list active faults, their effects, and slow links',
  notes: [
    'A test proves nothing about a fault until that fault has affected a message that carries data.',
    'ONE WAY is the delay in the direction shown, and ROUND TRIP is the sum of both directions.',
    'A node fault, such as a slow disk, counts the operations that it affected. A trap reports the statement that it hit.',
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
