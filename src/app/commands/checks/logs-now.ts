import { basename, dirname } from 'node:path';
import { withCluster } from '../shared/with-cluster.ts';
import { readLogRecords } from '../../../cluster/client/log-records.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { manualHistory, paths } from '../../../cluster/control/state-dir.ts';
import { logLine } from '../../../verify/history/logs.ts';
import { HistoryMistake } from '../../../verify/history/mistake.ts';
import { readHeader } from '../../../verify/history/read-history.ts';
import type { Context } from '../command.ts';

/**
 * Adds the current contents of the replication logs to a history that does not have their final contents: that of
 * single commands never has them, and that of a load lacks them if the load was killed. Returns the text unchanged if
 * the cluster is not up, or has other data since a `reset`. Throws ReplabError `load-running`, because an incomplete
 * history decides nothing.
 */
export async function withLogsNow(context: Context, file: string, text: string): Promise<string> {
  if (text.includes('"process":"log"')) return text;
  try {
    return await withCluster(context, async (cluster) => {
      if (dirname(file) !== paths.histories(cluster.dir)) return text;
      const id = basename(file, '.ndjson');
      const { loads } = await cluster.request('loads', {});
      if (loads.some((load) => load.id === id))
        throw new ReplabError('load-running', { cluster: cluster.name, id });
      if (!text.endsWith('\n')) return text;
      const logs = await readLogRecords(cluster);
      if (readHeader(text)?.life !== cluster.life()) return text;
      const nodes = [...new Set(logs.map(({ node }) => node))];
      const current = id === manualHistory && nodes.length > 0 ? replaceNodes(text, nodes) : text;
      return current + logs.map((log) => `${JSON.stringify(logLine(log))}\n`).join('');
    });
  } catch (error) {
    if (error instanceof ReplabError && error.code === 'load-running') throw error;
    // The check itself reports mistakes in the file.
    if (error instanceof ReplabError || error instanceof HistoryMistake) return text;
    throw error;
  }
}

/** The history of single commands records no changes of members, so its header may name nodes that were removed. */
function replaceNodes(text: string, nodes: readonly string[]): string {
  const end = text.indexOf('\n');
  return JSON.stringify({ ...(JSON.parse(text.slice(0, end)) as object), nodes }) + text.slice(end);
}
