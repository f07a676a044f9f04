import { isDeepStrictEqual } from 'node:util';
import { compareEpochs, type Epoch } from '../../../replication/log/position.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { LoggedTransaction } from '../client/change-stream.ts';
import { changedDocuments } from './documents.ts';
import { StoreTransaction, type SinkDocument } from './store-transaction.ts';
import { readSinkProgress, type SinkProgress, type SinkSource } from './progress.ts';
import type { DocumentChange } from './row-notes.ts';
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
  readonly transaction: Omit<LoggedTransaction, 'chain' | 'wall'>;
  /** Set if the step is a snapshot: the number of rows that differed from the store's. `changes` is then empty. */
  readonly copiedRows?: number;
  /** The higher epoch for which the store refused the transaction; null if the store has applied it. */
  readonly fencedBy: Epoch | null;
  readonly conflicts: readonly (SinkConflict & { readonly resolved: SinkDocument | null })[];
}

/** The store has a part of a snapshot, to which no transaction fits. */
export class UnfinishedSnapshot extends Error {}

/**
 * Applies the transactions of a log to a store of documents. The store takes the documents of a transaction and its
 * position in one atomic step. So after a crash, no transaction is missing and none is applied twice.
 */
export async function* applyTransactions(
  log: AsyncIterable<LoggedTransaction>,
  sink: Sink,
): AsyncGenerator<SinkStep, void> {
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
  sink: Sink,
): Promise<SinkStep | 'again' | 'applied-before'> {
  const { store, source, rule, signal } = sink;
  const { at, sourceEpoch, changes } = transaction;
  const pending = new StoreTransaction(store, signal);
  const progress = await readSinkProgress(pending, source);
  if (progress.isCopying) throw new UnfinishedSnapshot();
  if (progress.has(at)) return 'applied-before';
  if (isFenced(sink, progress, sourceEpoch))
    return { transaction, fencedBy: progress.highestEpoch, conflicts: [] };

  const documents = await unlessOvertaken(
    changedDocuments(pending, changes, rule, source.shard),
    sink,
    progress,
  );
  if (documents === null) return 'again';
  const conflicts = await writeDocuments(pending, documents, rule);
  await progress.advance(at, sourceEpoch);
  // The commit fails if a document, the position or the highest epoch has changed since it was read.
  return (await pending.commit()) ? { transaction, fencedBy: null, conflicts } : 'again';
}

/** Notes that another sink changes while they are read can contradict each other. Such an error becomes null. */
export async function unlessOvertaken<T>(
  work: Promise<T>,
  { store, source, signal }: Sink,
  { stamp }: SinkProgress,
): Promise<T | null> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof ReplabError) || error.code === 'sink-failed') throw error;
    if ((await readSinkProgress(new StoreTransaction(store, signal), source)).stamp === stamp) throw error;
    return null;
  }
}

/** The epoch of the source is the fencing token. A lower one comes from a leader that has been replaced. */
export function isFenced({ checksToken }: Sink, { highestEpoch }: SinkProgress, token: Epoch): boolean {
  return checksToken && compareEpochs(token, highestEpoch) < 0;
}

export async function writeDocuments(
  pending: StoreTransaction,
  changes: readonly DocumentChange[],
  rule: SinkRule,
): Promise<SinkStep['conflicts']> {
  const conflicts = [];
  for (const { previous, incoming, ...key } of changes) {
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
  return conflicts;
}
