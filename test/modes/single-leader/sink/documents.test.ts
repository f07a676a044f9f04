import { expect, test, vi } from 'vitest';
import type { DecodedChange } from '../../../../src/modes/single-leader/client/change-stream.ts';
import { changedDocuments } from '../../../../src/modes/single-leader/sink/documents.ts';
import { openFolderStore } from '../../../../src/modes/single-leader/sink/folder-store.ts';
import { loadSinkRule } from '../../../../src/modes/single-leader/sink/rule.ts';
import { StoreTransaction } from '../../../../src/modes/single-leader/sink/store-transaction.ts';
import { longLimitMs } from '../../../support/limits.ts';
import { tempDir } from '../../../support/until.ts';

function begin(signal?: AbortSignal): StoreTransaction {
  const opening = { withinMs: longLimitMs, creates: true, ownFolder: () => Promise.resolve(tempDir()) };
  return new StoreTransaction(openFolderStore(tempDir(), opening), signal);
}

const equalRows: readonly DecodedChange[] = [
  { op: 'schema', sql: 'create table t (a)' },
  ...Array.from({ length: 100 }, () => ({ op: 'insert', table: 't', old: null, new: { a: 1 } }) as const),
  { op: 'schema', sql: 'alter table t add b default 2' },
  { op: 'delete', table: 't', old: { a: 1, b: 2 }, new: null },
];

test('equal rows without a key or a rowid do not need quadratic work', async () => {
  const pending = begin();
  const reads = vi.spyOn(pending, 'get');
  const changes = await changedDocuments(pending, equalRows, await loadSinkRule(null));
  expect(changes.filter(({ incoming }) => incoming !== null)).toHaveLength(99);
  expect(reads.mock.calls.length).toBeLessThan(50 * 100);
});

test('the event loop can interrupt a transaction on a folder', async () => {
  const [aborter, rule] = [new AbortController(), await loadSinkRule(null)];
  setImmediate(() => aborter.abort(new Error('too late')));
  await expect(changedDocuments(begin(aborter.signal), equalRows, rule)).rejects.toThrow('too late');
});
