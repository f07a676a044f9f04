import type { DumpStatement } from './contract.ts';

/**
 * Groups consecutive statements into requests of up to `bytes`, because a round trip for each row is slow. A statement
 * gets a request of its own if `mayShare` refuses it, or if it is too long for the memory (`whole`).
 */
export function* batchStatements<S extends DumpStatement>(
  statements: Iterable<S>,
  mayShare: (statement: S) => boolean,
  bytes = 64 * 1024,
): Generator<readonly S[]> {
  let batch: S[] = [];
  for (const next of statements) {
    const shares = next.whole === undefined && mayShare(next);
    if (batch.length > 0 && (!shares || next.at + next.text.length - batch[0]!.at >= bytes)) {
      yield batch;
      batch = [];
    }
    if (shares) batch.push(next);
    else yield [next];
  }
  if (batch.length > 0) yield batch;
}
