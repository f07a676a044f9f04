import { withCluster, relayProgress } from '../shared/with-cluster.ts';
import type { Methods } from '../../../cluster/control/message.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { defineCommand } from '../command.ts';
import { advise } from '../../../lib/advice.ts';

export const resetCommand = defineCommand({
  name: 'reset',
  summary: 'remove all data of the cluster without ending it: every node gets an empty disk',
  notes: [
    'The processes of the nodes stay. Nodes that are down or paused start again, and a node that does not react within 5s is killed and started. All faults are healed, and the leaders and settings are again those of `up`. Requests that were open end with an unknown outcome.',
    'The command returns when all followers have caught up. The numbers of epochs, events and faults continue, and copies made by `disk NODE save` stay.',
  ],
  args: {},
  options: {},
  look: () => ['events'],
  examples: [{ run: 'replab reset', does: 'return to the state after `replab up`' }],
  run: (context) =>
    withCluster(context, async (cluster) => {
      const answer = await cluster.request('reset', {}, relayProgress(context));
      return {
        kind: 'document',
        json: { schema: 'replab.reset/1', cluster: cluster.name, ...answer, leaders: answer.led },
        text: (style) =>
          `${cluster.name} is empty${epochsText(answer.led)}, after ${formatDuration(answer.tookMs)}\n${style.dim(`event ${answer.event}`)}`,
        next: [advise('put', cluster.name, ['greeting', 'hello'])],
      };
    }),
});

function epochsText(led: Methods['reset']['result']['led']): string {
  const epochs = led.map(({ epoch }) => epoch);
  if (epochs.length === 0) return '';
  return epochs.length === 1 ? `, in epoch ${epochs[0]}` : `, in epochs ${epochs.join(', ')}`;
}
