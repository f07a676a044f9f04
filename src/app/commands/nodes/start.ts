import { adviseAfterReturn } from '../../../cluster/client/mode-rules.ts';
import { nodeActionCommand } from './node-action.ts';

export const startCommand = nodeActionCommand({
  action: 'start',
  summary: 'start stopped or killed nodes with their existing data',
  notes: [
    'The command returns when the nodes are ready to serve. To wait until they have caught up, use `replab wait caught-up`. In leaderless mode, `replab repair` copies what they missed. `@random` is one of the nodes that are down.',
  ],
  examples: [
    { run: 'replab start n3', does: 'start one node' },
    { run: 'replab start', does: 'start every node that is down' },
  ],
  done: 'started',
  already: 'was already running',
  returns: true,
  randomOf: ['killed', 'stopped'],
  defaultsToAll: true,
  noneText: 'No node is down.',
  besides: '; the default is all that are down',
  next: (cluster, _nodes, remedies) => [...remedies, adviseAfterReturn(cluster)],
});
