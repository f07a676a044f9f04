import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { manualHistory, paths, historiesOf } from '../../../cluster/state/state-dir.ts';
import type { Position } from '../../../replication/log/position.ts';
import { parseShards } from '../../../replication/log/token.ts';
import { tryOr } from '../../../lib/try-or.ts';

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
  /** The line cannot be read, and has no other fields. */
  readonly isDamaged?: true;
  readonly type?: string;
  readonly at?: string;
  readonly floor?: number;
  /** Nanoseconds since the history began. */
  readonly time?: number;
  readonly process?: number;
  readonly session?: string;
  readonly f?: string;
  readonly key?: string | null;
  readonly value?: unknown;
}

export function describeDamagedHistory(history: string): string {
  return `the history ${history} has lines that cannot be read`;
}

/** Finds writes in the histories since the last `reset`. It reads line by line, because they can be large. */
export async function findRecordedWrites(
  cluster: ClusterConnection,
  isChosen: (shard: number, at: Position) => boolean,
  isWanted = (text: string): boolean => text.includes('"at":'),
): Promise<{ readonly found: readonly RecordedWrite[]; readonly damage: readonly string[] }> {
  const damage = new Set<string>();
  const found: RecordedWrite[] = [];
  for (const history of historiesOf(cluster.dir)) {
    const file = paths.history(cluster.dir, history);
    for await (const line of readHistoryLines(file, cluster.incarnation(), isWanted)) {
      if (line.isDamaged) damage.add(describeDamagedHistory(history));
      if (line.type !== 'ok') continue;
      const [shard, [at] = []] = Object.entries(parseShards(line.at ?? '') ?? {})[0] ?? [];
      if (at === undefined || !isChosen(Number(shard), at)) continue;
      found.push({ shard: Number(shard), at, ...readWrite(history, line) });
    }
  }
  return { found, damage: [...damage] };
}

export function readWrite(history: string, line: RecordedLine): Omit<RecordedWrite, 'shard' | 'at'> {
  const { session, process, f = '', key = null, value = null } = line;
  return {
    client: session ?? (history === manualHistory ? history : `${history}/${process}`),
    operation: f,
    key,
    value: value === null || typeof value === 'string' ? value : JSON.stringify(value),
  };
}

/** Yields nothing for a history of other data. `isWanted` saves the time to parse a line. */
export async function* readHistoryLines(
  file: string,
  incarnation: string,
  isWanted: (text: string) => boolean,
): AsyncGenerator<RecordedLine> {
  const input = createReadStream(file);
  try {
    let [isHeader, wasDamaged] = [true, false];
    for await (const text of createInterface({ input })) {
      // The last line is torn while a load writes it, so damage counts only once another line follows.
      if (wasDamaged) yield { isDamaged: true };
      const line =
        isHeader || isWanted(text) ? tryOr(() => JSON.parse(text) as RecordedLine, null) : undefined;
      if (isHeader && line?.life !== incarnation) {
        if (line === null) yield { isDamaged: true };
        return;
      }
      [isHeader, wasDamaged] = [false, line === null && text.trim() !== ''];
      if (line) yield line;
    }
  } finally {
    input.destroy();
  }
}
