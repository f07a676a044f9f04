import { defineCommand } from '../../cli/command.ts';
import { regionArgs, switchRegion } from './switch-region.ts';
import { hasSetting } from '../../cli/abilities.ts';

export const onlineCommand = defineCommand({
  name: 'online',
  needs: hasSetting('offline'),
  summary: 'reconnect an offline leader, and sync the missed writes',
  notes: [
    'For multi-leader clusters. `replab wait converged` waits for the sync, and `replab conflicts` lists the conflicting writes.',
  ],
  args: regionArgs,
  options: {},
  effectCheck: () => ['status'],
  examples: [{ run: 'replab online n3', does: 'bring n3 back (multi-leader)' }],
  run: (context, input) => switchRegion(context, input.args.region, 'online'),
});
