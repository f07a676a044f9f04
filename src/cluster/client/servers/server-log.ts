import { setTimeout as wait } from 'node:timers/promises';
import type { ClusterConnection } from '../cluster-connection.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import type { EngineLogRecord, LogRange } from '../../servers/driver.ts';
import type { NodeView } from '../../../model/snapshot.ts';
import type { AskedLog, LogItem } from '../engine-access.ts';
import { askServer } from './drivers.ts';

const pageRecords = 1000;
const pauseMs = 250;

/**
 * Streams the log of a real engine for `replab log`, page by page; with `follow`, it then polls for new records. It reads the
 * first page before it returns, so that a server that cannot show its log causes an error before any output.
 */
export async function openServerLog(
  cluster: ClusterConnection,
  view: NodeView,
  { after, limit, follow, signal }: AskedLog,
): Promise<AsyncIterable<LogItem>> {
  const read = async (range: LogRange): Promise<readonly EngineLogRecord[]> => {
    const records = await askServer(cluster, view, (driver) => driver.readLog(range));
    if (typeof records !== 'string') return records;
    const advice = `Compare the data of the nodes: \`replab diff -c ${cluster.name}\`.`;
    throw new ReplabError('unsupported', {
      cluster: cluster.name,
      detail: records.replace(/\.$/, ''),
      advice,
    });
  };

  const { point } = await askServer(cluster, view, (driver) => driver.locate());
  const end = point?.offset ?? 0;
  const from = after === 'end' ? end : after;
  // With a limit, the first page has the newest records.
  const first = await read(limit === null ? { after: from, limit: pageRecords } : { after: null, limit });
  return (async function* () {
    let lastOffset = from;
    for (let records = first; ; records = await read({ after: lastOffset, limit: pageRecords })) {
      const fresh = records.filter(({ offset }) => offset > lastOffset);
      for (const record of fresh) yield { kind: 'record', record };
      lastOffset = fresh.at(-1)?.offset ?? lastOffset;

      const isAtEnd = limit !== null || fresh.length === 0 || lastOffset >= end;
      if (isAtEnd && !follow) return;
      if (fresh.length === 0) await wait(pauseMs, undefined, { signal }).catch(() => {});
      if (signal.aborted) return;
    }
  })();
}
