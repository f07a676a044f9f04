import { nodeActionCommand } from './node-action.ts';
import { advise } from '../../../lib/advice.ts';

export const stopCommand = nodeActionCommand({
  action: 'stop',
  summary: 'shut nodes down cleanly: they finish their work and answer all open requests',
  notes: [
    'Writes that still wait for followers end with an unknown outcome. `kill` ends a node without any preparation.',
  ],
  besides: '; `replab down` ends the whole cluster',
  examples: [
    { run: 'replab stop n3', does: 'stop one node' },
    { run: 'replab stop n2,n3', does: 'stop two nodes' },
  ],
  done: 'stopped',
  already: 'was not running',
  next: ({ name }, nodes) => [advise('start', name, [nodes])],
});
