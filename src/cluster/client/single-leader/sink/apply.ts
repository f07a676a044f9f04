import { isDeepStrictEqual } from 'node:util';
import { compareEpochs, type Epoch } from '../../../../replication/position.ts';
import type { LoggedTransaction } from '../change-stream.ts';
import { changedDocuments } from './documents.ts';
import { StoreTransaction, type SinkDocument } from './store-transaction.ts';
import { readSinkProgress, type SinkSource } from './progress.ts';
import type { SinkConflict, SinkRule } from './rule.ts';
import type { SinkStore } from './store.ts';

export interface Sink {
  readonly store: SinkStore;
  readonly source: SinkSource;
  readonly rule: SinkRule;
  readonly checksToken: boolean;
  readonly signal: AbortSignal;
}

export interface SinkStep {
  readonly transaction: LoggedTransaction;
  /** The higher epoch for which the store refused the transaction; null if the store has applied it. */
  readonly fencedBy: Epoch | null;
  readonly conflicts: readonly (SinkConflict & { readonly resolved: SinkDocument | null })[];
}

/**
 * Applies the transactions of a log to a store of documents. The store takes the documents of a transaction and its
 * position in one atomic step. So after a crash, no transaction is missing and none is applied twice.
 */
export async function* applyTransactions(
  log: AsyncIterable<LoggedTransaction>,
  sink: Sink,
): AsyncGenerator<SinkStep> {
  for await (const transaction of log) {
    let step = await tryTransaction(transaction, sink);
    while (step === 'again') step = await tryTransaction(transaction, sink);
    if (step === 'applied-before') continue;
    yield step;
    // A later transaction would move the position past the refused one, and no run would return to it.
    if (step.fencedBy !== null) return;
  }
}

async function tryTransaction(
  transaction: LoggedTransaction,
  { store, source, rule, checksToken, signal }: Sink,
): Promise<SinkStep | 'again' | 'applied-before'> {
  const { at, sourceEpoch, changes } = transaction;
  const pending = new StoreTransaction(store, signal);
  const progress = await readSinkProgress(pending, source);
  if (progress.has(at)) return 'applied-before';

  // The epoch of the source is the fencing token. A lower one comes from a leader that has been replaced.
  if (checksToken && compareEpochs(sourceEpoch, progress.highestEpoch) < 0)
    return { transaction, fencedBy: progress.highestEpoch, conflicts: [] };

  const conflicts = [];
  for (const { previous, incoming, ...key } of await changedDocuments(pending, changes, rule)) {
    if (isDeepStrictEqual(previous, incoming)) continue;
    const stored = await pending.get(key);
    if (isDeepStrictEqual(stored, previous) || isDeepStrictEqual(stored, incoming)) {
      await pending.set(key, incoming);
    } else {
      // Another application has changed the document, so the application's rule decides.
      const conflict = { ...key, stored, previous, incoming };
      const resolved = await rule.resolve(conflict);
      await pending.set(key, resolved);
      conflicts.push({ ...conflict, resolved });
    }
  }

  await progress.advance(at, sourceEpoch);
  // The commit fails if a document, the position or the highest epoch has changed since it was read.
  return (await pending.commit()) ? { transaction, fencedBy: null, conflicts } : 'again';
}
