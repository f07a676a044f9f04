import type { NodeId } from '../../../replication/node-id.ts';
import type { InspectedRows } from '../../../node/store/inspect-disk.ts';
import { isFenced, unlessOvertaken, writeDocuments, type Sink, type SinkStep } from './apply.ts';
import { tablesKey } from './documents.ts';
import { readSinkProgress } from './progress.ts';
import { RowNotes } from './row-notes.ts';
import { compareWithStore, splitIntoParts } from './snapshot-plan.ts';
import { StoreTransaction } from './store-transaction.ts';

export interface SinkSnapshot extends InspectedRows {
  readonly node: NodeId;
  readonly shards: number;
}

/**
 * Brings the store to the position of the snapshot, in parts that are each one atomic step. Null: another sink has
 * written meanwhile, so the caller has to look at the store again.
 */
export async function applySnapshot(
  { node, shards, items, at, epochs, last: { epoch: sourceEpoch } }: SinkSnapshot,
  sink: Sink,
  onPart?: (done: number, all: number) => void,
): Promise<SinkStep | null> {
  const { store, source, rule, signal } = sink;
  const transaction = { node, at, sourceEpoch, changes: [] };
  const before = await readSinkProgress(new StoreTransaction(store, signal), source);
  if (!before.isCopying && before.has(at)) return null;
  const { tables, differences } = await compareWithStore(items, shards, sink);
  const step = { transaction, copiedRows: differences.length };
  if (isFenced(sink, before, sourceEpoch)) return { ...step, fencedBy: before.highestEpoch, conflicts: [] };
  const parts = splitIntoParts(differences);
  const conflicts: SinkStep['conflicts'][] = [];
  for (let done = 0, { stamp } = before; done < parts.length;) {
    const pending = new StoreTransaction(store, signal);
    const progress = await readSinkProgress(pending, source);
    if (progress.stamp !== stamp) return null;
    const notes = new RowNotes(pending, rule);
    for (const { table, id, now } of parts[done]!) {
      await notes.remove(table, id);
      if (now !== null) await notes.keep(table, id, now);
    }
    const documents = await unlessOvertaken(notes.finish(), sink, progress);
    if (documents === null) return null;
    const found = await writeDocuments(pending, documents, rule);
    const nextStamp = await progress.markCopying(sourceEpoch);
    if (done === parts.length - 1) {
      if (source.shard === 0) await pending.set(tablesKey, { tables });
      await progress.restartAt({ epochs, last: at }, sourceEpoch);
    }
    if (!(await pending.commit())) continue;
    conflicts.push(found);
    stamp = nextStamp;
    done += 1;
    onPart?.(done, parts.length);
  }
  return { ...step, fencedBy: null, conflicts: conflicts.flat() };
}
