import { defineCommand } from '../command.ts';
import { regionArgs, switchRegion } from './switch-region.ts';

export const onlineCommand = defineCommand({
  name: 'online',
  summary: 'bring an offline leader back; it then exchanges the missed writes with the others',
  notes: [
    'For multi-leader clusters. `replab wait converged` waits for the exchange, and `replab conflicts` lists the writes that collided.',
  ],
  args: regionArgs,
  options: {},
  look: () => ['status'],
  examples: [{ run: 'replab online n3', does: 'bring n3 back (multi-leader)' }],
  run: (context, input) => switchRegion(context, input.args.region, 'online'),
});
