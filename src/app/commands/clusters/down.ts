import { isAlive } from '../../../cluster/os/process-identity.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { onlyCluster } from '../../../cluster/state/attach.ts';
import { takeDownCluster } from '../../../cluster/state/take-down.ts';
import { defineCommand } from '../../cli/command.ts';
import { count } from '../../../lib/text.ts';
import { flag } from '../../cli/params.ts';
import { readRecord, type ClusterRecord } from '../../../cluster/state/cluster-record.ts';
import { clusterDir } from '../../../cluster/state/state-dir.ts';
import { advise } from '../../../lib/advice.ts';

export const downCommand = defineCommand({
  name: 'down',
  summary: 'stop a cluster and delete its data',
  notes: [
    "The command returns when all of the cluster's processes have exited. If any survive, it lists them and exits with 6.",
    'It deletes the data of a kept cluster only if you name that cluster with -c. Otherwise, even with REPLAB_CLUSTER, it exits with 4 and deletes nothing.',
    'It also cleans up after a killed supervisor. An unresponsive supervisor is killed.',
  ],
  args: {},
  options: { keep: flag('keep the data for the next `replab up` with the same name') },
  effectCheck: () => ['ls'],
  examples: [
    { run: 'replab down --keep', does: 'stop the cluster, but keep its data' },
    { run: 'replab down', does: 'stop the cluster and delete its data' },
  ],
  removesCluster: ({ options }) => !options.keep,
  async run(context, { options: { keep } }) {
    const cluster = context.cluster ?? onlyCluster(context.root);
    const { root, signal, timeoutMs: withinMs, progress } = context;
    const read = readRecord(clusterDir(root, cluster));
    // A script's cleanup often runs `down` once too often. The only cluster left is then one that the user has kept.
    const isKept = read.type === 'record' && holdsKeptData(read.record);
    if (isKept && context.typedCluster === null && !keep) throw new ReplabError('cluster-kept', { cluster });

    const wasAttached = read.type === 'record' && read.record.attached !== undefined;
    const { was, ended, event } = await takeDownCluster(root, cluster, {
      keep,
      signal,
      withinMs,
      onProgress: progress,
    });
    // With --keep, a cluster that is already down does not change.
    const changed = was === 'up' || !keep || ended > 0;
    return {
      kind: 'document',
      json: {
        schema: 'replab.down/1',
        cluster,
        changed,
        kept: keep,
        ended,
        forced: was === 'silent',
        event,
      },
      text: () => {
        if (wasAttached)
          return `${cluster} is detached: its servers run on; the logins are ${keep ? 'kept' : 'removed'}`;
        const processes =
          ended === 0 ? 'it had no processes' : `${count(ended, 'process')} ended, none is left`;
        const how = was === 'silent' ? ' by force, since its supervisor did not answer' : '';
        return `${cluster} is down${how}: ${processes}; its data are ${keep ? 'kept' : 'removed'}`;
      },
      ...(keep ? { next: [advise('up', cluster), advise('down', cluster)] } : {}),
    };
  },
});

/** Also true if a crash or a reboot has ended a cluster that ran on kept data. */
function holdsKeptData({ phase, wasKept, supervisor }: ClusterRecord): boolean {
  return phase === 'kept' || (wasKept === true && !isAlive(supervisor));
}
