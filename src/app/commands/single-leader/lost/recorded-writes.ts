import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import type { ClusterConnection } from '../../../../cluster/client/cluster-connection.ts';
import { manualHistory, paths } from '../../../../cluster/control/state-dir.ts';
import type { Position } from '../../../../replication/position.ts';
import { parseShards } from '../../../../replication/token.ts';
import { historiesOf } from '../../histories.ts';

/** A write for which one of replab's own clients has recorded `ok`. */
export interface RecordedWrite {
  readonly shard: number;
  readonly at: Position;
  readonly client: string;
  readonly operation: string;
  readonly key: string | null;
  readonly value: string | null;
}

export interface RecordedLine {
  readonly load?: { readonly workload: string };
  readonly life?: string;
  readonly type?: string;
  readonly at?: string;
  /** Nanoseconds since the history began. */
  readonly time?: number;
  readonly process?: number;
  readonly session?: string;
  readonly f?: string;
  readonly key?: string | null;
  readonly value?: unknown;
}

/** Finds writes in the histories since the last `reset`. It reads line by line, because they can be large. */
export async function findRecordedWrites(
  cluster: ClusterConnection,
  isChosen: (shard: number, at: Position) => boolean,
  isWanted = (text: string): boolean => text.includes('"at":'),
): Promise<readonly RecordedWrite[]> {
  const found: RecordedWrite[] = [];
  for (const history of historiesOf(cluster.dir)) {
    const file = paths.history(cluster.dir, history);
    for await (const line of readHistoryLines(file, cluster.life(), isWanted)) {
      if (line.type !== 'ok') continue;
      const [shard, [at] = []] = Object.entries(parseShards(line.at ?? '') ?? {})[0] ?? [];
      if (at === undefined || !isChosen(Number(shard), at)) continue;
      const { session, process, f = '', key = null, value = null } = line;
      found.push({
        shard: Number(shard),
        at,
        client: session ?? (history === manualHistory ? history : `${history}/${process}`),
        operation: f,
        key,
        value: value === null || typeof value === 'string' ? value : JSON.stringify(value),
      });
    }
  }
  return found;
}

/** Yields nothing for a history of other data. `isWanted` saves the time to parse a line. */
export async function* readHistoryLines(
  file: string,
  life: string,
  isWanted: (text: string) => boolean,
): AsyncGenerator<RecordedLine> {
  const input = createReadStream(file);
  try {
    let isHeader = true;
    for await (const text of createInterface({ input })) {
      if (isHeader && parseLine(text).life !== life) return;
      isHeader = false;
      if (isWanted(text)) yield parseLine(text);
    }
  } finally {
    input.destroy();
  }
}

/** The last line is torn while a load writes it. */
function parseLine(text: string): RecordedLine {
  try {
    return JSON.parse(text) as RecordedLine;
  } catch {
    return {};
  }
}
