import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { describeLimit } from '../../../cluster/control/errors/facts.ts';
import { exactDuration, formatDuration, parseDuration, waitable } from '../../../lib/duration.ts';
import type { CommandResult, Context } from '../../cli/command.ts';
import { withCluster } from '../shared/with-cluster.ts';
import { badWritesLimit } from '../shared/wait-limit.ts';

/** `wait writes [LIMIT]`. `operands`: the words after `writes`. */
export async function runWaitWrites(context: Context, operands: readonly string[]): Promise<CommandResult> {
  const limitMs = parseDuration(operands.join(' '));
  if (limitMs === null && operands.length > 0) throw usageError('wait', badWritesLimit);

  const { waitForWrites } = await import('../../../cluster/load/wait-for-writes.ts');
  return await withCluster(context, async (cluster) => {
    context.progress('waiting for an acknowledged write');
    const withinMs = waitable(limitMs ?? context.timeoutMs);
    const result = await waitForWrites(cluster, withinMs, context.signal);
    const { recovered, regions, waitedMs } = result;
    const missing = `no write was acknowledged${regions.length === 0 ? '' : ` in ${regions.join(', ')}`}`;
    if (!recovered && limitMs === null)
      throw new ReplabError('timeout', {
        cluster: cluster.name,
        what: 'Waiting for writes',
        ...describeLimit(withinMs),
        detail: missing,
      });

    return {
      kind: 'document',
      json: { schema: 'replab.wait-writes/1', cluster: cluster.name, condition: 'writes', ...result },
      text: (style) =>
        recovered
          ? `writes are acknowledged ${style.dim(`after ${formatDuration(waitedMs)}`)}`
          : style.caution(`${missing} within ${exactDuration(withinMs)}`),
    };
  });
}
