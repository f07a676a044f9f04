import type { LogItem } from '../../../../cluster/client/engine-access.ts';
import { count } from '../../../../lib/text.ts';
import { entryBytes, isWriteEntry, type Entry } from '../../../../replication/log/entry.ts';
import { logKinds, type LogKindName } from '../../../../replication/log/log-kinds.ts';
import { formatPosition } from '../../../../replication/log/position.ts';
import { changesOf } from '../../../../replication/store/rows.ts';
import type { DocumentResult } from '../../../cli/command.ts';

/** The size of an entry, and the number of rows in it. `rows` is null if its kind does not name rows. */
export function measureEntry({ at, chain, wall, writes, body }: Entry): {
  bytes: number;
  rows: number | null;
} {
  const namesRows = !['statement', 'operation', 'pages'].includes(body.kind);
  return {
    // A discarded entry has more fields, which were never sent.
    bytes: entryBytes({ at, chain, wall, ...(writes && { writes }), body }),
    rows: namesRows ? changesOf(body).length : null,
  };
}

interface LogSource {
  readonly cluster: string;
  readonly node: string;
  readonly shard: number;
  readonly log: LogKindName;
}

/** Adds up the entries that writes have made. Settings and the first entries of epochs would distort a comparison. */
export async function sumUpLog(items: AsyncIterable<LogItem>, source: LogSource): Promise<DocumentResult> {
  const sum = { writes: 0, bytes: 0, rows: 0, pages: 0 };
  let trimmed: string | null = null;
  for await (const item of items) {
    if (item.kind === 'trimmed') trimmed = formatPosition(item.base);
    if (item.kind !== 'entry' || !isWriteEntry(item.entry)) continue;
    const { bytes, rows } = measureEntry(item.entry);
    sum.writes += 1;
    sum.bytes += bytes;
    sum.rows += rows ?? 0;
    sum.pages += item.entry.body.kind === 'pages' ? item.entry.body.pages.length : 0;
  }
  const { writes, bytes } = sum;
  const rows = logKinds[source.log].hasRows ? sum.rows : null;
  const pages = source.log === 'wal' ? sum.pages : null;
  const perWrite = (total: number | null): number | null =>
    total === null || writes === 0 ? null : Math.round((10 * total) / writes) / 10;
  const part = (total: number | null, noun: string): readonly string[] =>
    total === null || writes === 0 ? [] : [`${count(total, noun)} (${perWrite(total)} per write)`];
  const parts = [
    count(writes, 'write'),
    ...part(bytes, 'byte'),
    ...part(rows, 'row'),
    ...part(pages, 'page'),
  ];
  const json = {
    schema: 'replab.log-totals/1',
    ...source,
    ...{ writes, bytes, rows, pages, trimmed },
    ...{ bytesPerWrite: perWrite(bytes), rowsPerWrite: perWrite(rows), pagesPerWrite: perWrite(pages) },
  };
  const gap = trimmed === null ? [] : [`the entries up to ${trimmed} are trimmed, and not counted`];
  return {
    kind: 'document',
    json,
    text: (style) =>
      [`${source.log} log of ${source.node}: ${parts.join(', ')}`, ...gap.map(style.caution)].join('\n'),
  };
}
