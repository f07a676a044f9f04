/**
 * Reads the replication log of a built-in node for `replab log`, once or with `--follow`. Besides entries, it yields
 * `trimmed` if the node has removed the requested entries, and `rewound` if it has discarded entries that were shown.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { Entry } from '../../replication/log/entry.ts';
import { samePosition } from '../../replication/log/position.ts';
import { catchTrimmed, type NodeReader, openNodeReader } from './node-reader.ts';
import type { AskedLog, LogItem } from '../../cluster/client/engine-access.ts';
import type { ClusterConnection } from '../../cluster/client/cluster-connection.ts';
import type { NodeView } from '../../model/snapshot.ts';

export type EntryItem = Exclude<LogItem, { readonly kind: 'record' }>;

const pollMs = 50;
const readBytes = 256 * 1024;

export async function* readNodeLog(
  cluster: ClusterConnection,
  view: NodeView & { readonly received?: { readonly index: number } | null },
  { shard, after, limit, follow, signal }: AskedLog,
): AsyncGenerator<EntryItem> {
  const last = view.received?.index ?? 0;
  const from = after === 'end' ? last : Math.max(after, last - (limit ?? last));
  using reader = openNodeReader(view, { cluster, shard });
  yield* follow ? followLog(reader, from, signal) : listLog(reader, from, last);
}

/**
 * Follows a node's log after `index` as it grows. Each read begins at the last entry that was shown and compares its
 * chain hash. Otherwise a log that was rewound and then grew again would look like one that only grew.
 */
export async function* followLog(
  reader: Pick<NodeReader, 'log'>,
  index: number,
  signal: AbortSignal,
): AsyncGenerator<EntryItem> {
  let shown: Shown[] = [];
  for (let after = index; ;) {
    signal.throwIfAborted();
    const last = shown.at(-1);
    const read = await reader
      .log(last === undefined ? after : last.at.index - 1, readBytes)
      .catch(catchTrimmed);

    if ('base' in read) {
      // The log now begins after `base`. If that is the last entry shown, nothing was missed.
      if (last === undefined || !samePosition(last.at, read.base)) yield { kind: 'trimmed', ...read };
      shown = [];
      after = read.base.index;
    } else if (last !== undefined && !isSame(read[0], last)) {
      // Go back to the newest entry shown that the node still has.
      shown.pop();
      while (shown.length > 0 && !(await stillHas(reader, shown.at(-1)!))) shown.pop();
      yield { kind: 'rewound', index: shown.at(-1)?.at.index ?? after };
    } else {
      const fresh = last === undefined ? read : read.slice(1);
      for (const entry of fresh) {
        shown.push({ at: entry.at, chain: entry.chain });
        yield { kind: 'entry', entry };
      }
      if (fresh.length === 0) await pause(pollMs, undefined, { signal }).catch(() => {});
    }
  }
}

/** The entries after `index` up to `last`, as far as the log still has them. */
async function* listLog(
  reader: Pick<NodeReader, 'log'>,
  index: number,
  last: number,
): AsyncGenerator<EntryItem> {
  for (let after = index; after < last;) {
    const read = await reader.log(after, readBytes).catch(catchTrimmed);
    if ('base' in read) {
      yield { kind: 'trimmed', ...read };
      after = read.base.index;
    } else {
      for (const entry of read) if (entry.at.index <= last) yield { kind: 'entry', entry };
      after = read.at(-1)?.at.index ?? last;
    }
  }
}

type Shown = Pick<Entry, 'at' | 'chain'>;

function isSame(entry: Entry | undefined, { at, chain }: Shown): boolean {
  return entry?.at.index === at.index && entry.chain === chain;
}

/** A trimmed entry cannot be compared, and is not known to be discarded. */
async function stillHas(reader: Pick<NodeReader, 'log'>, shown: Shown): Promise<boolean> {
  const read = await reader.log(shown.at.index - 1, 1).catch(catchTrimmed);
  return 'base' in read || isSame(read[0], shown);
}
