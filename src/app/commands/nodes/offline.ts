import { defineCommand } from '../../cli/command.ts';
import { regionArgs, switchRegion } from './switch-region.ts';
import { hasSetting } from '../../cli/abilities.ts';

export const offlineCommand = defineCommand({
  name: 'offline',
  needs: hasSetting('offline'),
  summary: 'disconnect a leader from the others; it still accepts writes',
  notes: [
    'For multi-leader clusters. The whole region of the node goes offline: its clients and its followers still reach its leader. This is a setting and not a fault, so it survives restarts, and `heal` does not undo it.',
    'Each leader retains the amount of log set by `up --log-keep`, or more while most of its region lacks these entries. If it writes more than that while offline, `status` says that it has exceeded its log. No write is lost then, but the leaders must merge their whole states.',
    'On CouchDB, each node is a region of its own, and replab cancels the replication jobs from and to it. The other real engines have no offline nodes.',
  ],
  args: regionArgs,
  options: {},
  effectCheck: () => ['status'],
  examples: [{ run: 'replab offline n3', does: 'take n3 offline (multi-leader)' }],
  run: (context, input) => switchRegion(context, input.args.region, 'offline'),
});
