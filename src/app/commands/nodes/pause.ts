import { nodeActionCommand } from './node-action.ts';
import { lasting } from '../../cli/params.ts';
import { advise } from '../../../lib/advice.ts';

export const pauseCommand = nodeActionCommand({
  action: 'pause',
  summary: 'freeze nodes (SIGSTOP), leaving their connections open',
  notes: ['Nothing is lost: requests to a paused node wait, and the node executes them after `resume`.'],
  options: { for: lasting('resume automatically after this time') },
  params: ({ for: forMs }) => (typeof forMs === 'number' ? { forMs } : {}),
  examples: [
    { run: 'replab pause n2', does: 'freeze one node' },
    { run: 'replab pause @leader --for 2s', does: 'freeze the leader for two seconds' },
  ],
  ofRunning: true,
  done: 'paused',
  already: 'was already paused',
  next: ({ name }, nodes) => [advise('resume', name, [nodes])],
});
