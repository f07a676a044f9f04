import { withCluster } from '../shared/with-cluster.ts';
import { findLosses, adviseAfterReturn } from '../../../cluster/client/mode-rules.ts';
import { listRemedies, needsSetting } from '../../../cluster/client/trouble.ts';
import { fold } from '../../../lib/fold.ts';
import { someOf } from '../../../lib/text.ts';
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import { defineCommand } from '../../cli/command.ts';
import { faultWords } from '../../cli/cluster-words.ts';
import { effectText } from '../../text/fault-text.ts';
import { withCompletion, several } from '../../cli/params.ts';
import { formatEventNumber } from '../../text/event-number.ts';
import { isBrief } from '../../../lib/style.ts';

export const healCommand = defineCommand({
  name: 'heal',
  summary: 'remove one or all faults, and deliver the messages they held',
  notes: [
    'After `heal`, followers still need time to catch up: `replab wait caught-up` waits for that.',
    'It also removes traps, and breaks any connection stalled by `trap hang`. It does not start or resume nodes.',
  ],
  args: {
    faults: withCompletion(
      faultWords,
      several('FAULT', 'fault IDs, such as f1; the default is all faults', false),
    ),
  },
  options: {},
  effectCheck: () => ['faults'],
  examples: [
    { run: 'replab heal', does: 'remove all faults' },
    { run: 'replab heal f1', does: 'remove one fault' },
  ],
  run: (context, { args }) =>
    withCluster(context, async (cluster) => {
      const isAll = args.faults.length === 0 || args.faults.includes('all');
      const before = await cluster.freshSnapshot();
      const answer = await cluster.request('heal', { ids: isAll ? null : args.faults });
      const losses = await findLosses(cluster, before);
      const remedies = listRemedies(await cluster.recentSnapshot(), needsSetting);
      return {
        kind: 'document',
        json: { schema: 'replab.heal/1', cluster: cluster.name, ...answer, lost: losses.lost },
        text: (style, columns = Infinity) => {
          const lines = isBrief(style)
            ? [answer.healed.map(({ text }) => `ended ${text}`).join(', ')]
            : answer.healed.flatMap(({ id, text, hit, trap }) =>
                fold(`healed ${id} (${text}): ${effectText(hit, text, trap)}`, columns),
              );
          return [
            ...(answer.healed.length === 0 ? ['There were no faults to heal.'] : lines),
            ...describeUnhealed(before).map((line) => style.caution(line)),
            ...losses.lines.map((line) => style.caution(line)),
            formatEventNumber(answer.event, style),
          ].join('\n');
        },
        ...(answer.changed ? { next: [...remedies, adviseAfterReturn(cluster), ...losses.next] } : {}),
      };
    }),
});

/** The states of nodes that look like faults, but that another command ends: "still down, until `replab start`: n1". */
function describeUnhealed({ nodes }: Snapshot): readonly string[] {
  const describe = (word: string, command: string, isSo: (node: NodeView) => boolean): readonly string[] => {
    const ids = nodes.filter(isSo).map(({ id }) => id);
    return ids.length === 0 ? [] : [`still ${word}, until \`replab ${command}\`: ${someOf(ids)}`];
  };
  return [
    ...describe('down', 'start', ({ state }) => state === 'killed' || state === 'stopped'),
    ...describe('paused', 'resume', ({ state }) => state === 'paused'),
    ...describe('offline', 'online', ({ troubles }) => troubles?.includes('offline') === true),
  ];
}
