/**
 * Writes and reads the lines at the end of a history that describe each node's replication log. With them,
 * `lost-writes` can tell whether a log still has an acknowledged write, even if later writes have overwritten its key.
 *
 * Example: `{"starts":["1@n1/1","2@n3/133"],"last":"2@n3/400"}` says that the entries 1 to 132 are of the epoch 1@n1,
 * and 133 to 400 of 2@n3. So a write that was acknowledged at 1@n1/140 is not in this log.
 */
import type { Form } from './edn.ts';
import { isFields, shortText } from './events.ts';
import { HistoryMistake } from './mistake.ts';
import type { LogRecord } from './operation.ts';
import { isList, type Value } from './value.ts';

/** The `process` of these lines. It is not a number, so other tools skip them as they skip lines about faults. */
const recorder = 'log';

/** The contents of a node's replication log, as a line of our format. */
export function logLine({ node, shard, log }: LogRecord): object {
  return { type: 'info', process: recorder, f: 'log', node, value: { shard, log } };
}

/**
 * Reads the records of logs, the newest of each node and shard. A record with an operation after it is ignored,
 * because no log contained that operation yet. `lastLine`: the last line of a client.
 */
export function logsIn(forms: readonly Form[], lastLine: number): readonly LogRecord[] {
  const records = new Map<string, LogRecord>();
  for (const { value, line } of forms) {
    if (!isFields(value) || value['process'] !== recorder || line < lastLine) continue;
    const record = recordIn(value['node'], value['value']);
    if (record === null) {
      const shown = shortText(value['value']);
      throw new HistoryMistake(line, `${shown} is no log; expected its shard, starts and last`);
    }
    records.set(`${record.node} ${record.shard}`, record);
  }
  return [...records.values()];
}

function recordIn(node: Value | undefined, value: Value | undefined): LogRecord | null {
  if (typeof node !== 'string' || value === undefined || !isFields(value)) return null;
  const { shard, log } = value;
  if (typeof shard !== 'number' || log === undefined) return null;
  if (log === null) return { node, shard, log };
  if (!isFields(log)) return null;
  const { starts, last } = log;
  if (starts === undefined || !isList(starts) || typeof last !== 'string') return null;
  const texts = starts.filter((start) => typeof start === 'string');
  return texts.length === starts.length ? { node, shard, log: { starts: texts, last } } : null;
}
