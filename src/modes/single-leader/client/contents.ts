import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { compareText } from '../../../lib/text.ts';
import { comparePositions, samePosition } from '../../../replication/log/position.ts';
import type { LogContents } from './diff-contents.ts';
import { hidesKeyChanges, keyChanges } from './key-writes.ts';
import {
  catchTrimmed,
  readEntries,
  type NodeReader,
  type KeyPage,
} from '../../../engines/replab/node-reader.ts';

/** The number of keys in one request. The node also limits the size of a page. */
const pageKeys = 1000;

/**
 * While a log is rewound or trimmed, its pages may show data that the log no longer contains. The node is then read
 * again, up to this number of tries.
 */
const maxTries = 5;

type Source = Pick<NodeReader, 'node' | 'page' | 'log'>;

/**
 * Reads all keys of a node at one position, while writes go on. Each page has a position of its own. The log entries in
 * between then bring it up to the position of the last page, as they do for a new follower after a snapshot.
 */
export async function readContents(reader: Source): Promise<LogContents> {
  for (let tries = 1; tries <= maxTries; tries += 1) {
    const reading = together(reader, await readPages(reader));
    const contents = await (tries < maxTries ? reading.catch(catchTrimmed) : reading);
    if (contents !== null && 'pairs' in contents) return contents;
  }
  throw new ReplabError('rewinding', { node: reader.node, keptChanging: true });
}

interface Range {
  readonly page: KeyPage;
  /** The last key of the range; null: the range has no end. */
  readonly upTo: string | null;
}

async function readPages(reader: Source): Promise<readonly Range[]> {
  const ranges: Range[] = [];
  for (let above: string | null = null; ;) {
    const page = await reader.page(above, pageKeys);
    const upTo: string | null = page.more ? page.pairs.at(-1)![0] : null;
    ranges.push({ page, upTo });
    if (upTo === null) return ranges;
    above = upTo;
  }
}

/**
 * Brings all pages to the position of the last one. Null: the pages do not fit together, because the log was rewound
 * meanwhile or does not say which keys changed.
 */
async function together(reader: Source, ranges: readonly Range[]): Promise<LogContents | null> {
  const { at } = ranges.at(-1)!.page;
  const first = ranges[0]!.page.at;
  if (comparePositions(first, at) > 0) return null;
  const entries = await readEntries(reader, first.index, at.index);
  if (!samePosition(entries.at(-1)?.at ?? first, at)) return null;
  if (entries.some(hidesKeyChanges)) return null;
  const pairs = new Map(ranges.flatMap(({ page }) => page.pairs));
  for (const entry of entries) {
    for (const change of keyChanges(entry)) {
      const range = ranges.find(({ upTo }) => upTo === null || compareText(change.key, upTo) <= 0)!;
      if (entry.at.index <= range.page.at.index) continue;
      if (change.new === null) pairs.delete(change.key);
      else pairs.set(change.key, change.new);
    }
  }
  return { at, pairs };
}
