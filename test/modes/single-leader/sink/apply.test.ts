import { expect, test } from 'vitest';
import { applyTransactions } from '../../../../src/modes/single-leader/sink/apply.ts';
import { openFolderStore } from '../../../../src/modes/single-leader/sink/folder-store.ts';
import { loadSinkRule } from '../../../../src/modes/single-leader/sink/rule.ts';
import type { Hash48 } from '../../../../src/lib/hash.ts';
import { formatEpoch, parsePosition } from '../../../../src/replication/log/position.ts';
import { longLimitMs } from '../../../support/limits.ts';
import { tempDir } from '../../../support/until.ts';

/** Each pair is the position of a transaction, and the end of the log that it is read from. */
async function* logOf(pairs: readonly (readonly [string, string])[]) {
  for (const [key, last] of pairs)
    yield {
      node: 'n1' as const,
      sourceEpoch: parsePosition(last)!.epoch,
      at: parsePosition(key)!,
      chain: 0 as Hash48,
      wall: 0,
      changes: [{ op: 'insert', table: 'kv', old: null, new: { key } } as const],
    };
}

test('the token is the epoch of the source, and a refusal leaves no gap', async () => {
  const sink = {
    store: openFolderStore(tempDir(), {
      withinMs: longLimitMs,
      creates: true,
      ownFolder: () => Promise.resolve(''),
    }),
    source: { life: 'a', shard: 0, rule: null },
    rule: await loadSinkRule(null),
    checksToken: true,
    signal: new AbortController().signal,
  };
  const run = async (...pairs: [string, string][]): Promise<readonly string[]> => {
    const outcomes = [];
    for await (const { fencedBy } of applyTransactions(logOf(pairs), sink))
      outcomes.push(fencedBy === null ? 'applied' : formatEpoch(fencedBy));
    return outcomes;
  };

  expect(await run(['2@n2/5', '2@n2/5'])).toEqual(['applied']);
  expect(await run(['1@n1/4', '1@n1/4'], ['3@n3/6', '3@n3/6'])).toEqual(['2@n2']);
  expect(await run(['1@n1/4', '3@n3/6'])).toEqual(['applied']);
  // The store has no position of the third epoch yet, but it has seen its token.
  expect(await run(['2@n2/6', '2@n2/6'])).toEqual(['3@n3']);
  expect(await run(['1@n1/4', '3@n3/6'], ['3@n3/6', '3@n3/6'])).toEqual(['applied']);
});
