import { setTimeout as wait } from 'node:timers/promises';
import type { ClusterConnection } from '../cluster-connection.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import type { EngineLogRecord, LogRange } from '../../servers/driver.ts';
import type { NodeView } from '../../../model/snapshot.ts';
import type { StreamItem } from '../../../app/commands/command.ts';
import type { Cursor } from '../../../app/commands/status/log/cursor.ts';
import { escapeControls } from '../../../lib/controls.ts';

interface ServerLogOptions {
  readonly after: Cursor | null;
  /** Null: all records after `after`. */
  readonly limit: number | null;
  readonly follow: boolean;
  readonly signal: AbortSignal;
}

const pageRecords = 1000;
const pauseMs = 250;

/** The log of a real engine, as the engine decodes it. The first read comes before the stream, so that it can refuse. */
export async function openServerLog(
  cluster: ClusterConnection,
  view: NodeView,
  { after, limit, follow, signal }: ServerLogOptions,
): Promise<AsyncIterable<StreamItem>> {
  const read = async (range: LogRange): Promise<readonly EngineLogRecord[]> => {
    const records = await cluster.kind.access.askDriver!(cluster, view, (driver) => driver.readLog(range));
    if (typeof records !== 'string') return records;
    const advice = `Compare the data of the nodes: \`replab diff -c ${cluster.name}\`.`;
    throw new ReplabError('unsupported', {
      cluster: cluster.name,
      detail: records.replace(/\.$/, ''),
      advice,
    });
  };
  const { place } = await cluster.kind.access.askDriver!(cluster, view, (driver) => driver.locate());
  const end = place?.offset ?? 0;
  const at = after?.at ?? 0;
  const from = at === 'end' ? end : typeof at === 'number' ? at : at.index;
  const first = await read(limit === null ? { after: from, limit: pageRecords } : { after: null, limit });
  return (async function* () {
    let last = from;
    for (let records = first; ; records = await read({ after: last, limit: pageRecords })) {
      const fresh = records.filter(({ offset }) => offset > last);
      yield* fresh.map((record) => describeServerRecord(view, record));
      last = fresh.at(-1)?.offset ?? last;
      if (!follow && (limit !== null || fresh.length === 0 || last >= end)) return;
      if (fresh.length === 0) await wait(pauseMs, undefined, { signal }).catch(() => {});
      if (signal.aborted) return;
    }
  })();
}

function describeServerRecord({ id }: NodeView, record: EngineLogRecord): StreamItem {
  const { offset, native, kind, text } = record;
  const place = native === String(offset) ? native : `${offset} (${native})`;
  return {
    json: { schema: 'replab.engine-log/1', node: id, ...record },
    text: (style) => `${style.dim(place)}  ${style.bold(escapeControls(kind))}  ${escapeControls(text)}`,
  };
}
