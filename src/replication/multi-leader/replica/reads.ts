/**
 * Serves reads from a node's own rows, without asking other nodes. The conflict policy turns the stored versions of a key
 * into values. If concurrent writes have left "Oslo" and "Lima", a get under `record` returns both, with a context for the
 * next write. A scan returns one value for each key, the last one.
 */
import { assert } from '../../../lib/assert.ts';
import { formatContext } from '../../causality/context.ts';
import { zeroPosition } from '../../log/position.ts';
import { answerRead } from '../../store/read-answer.ts';
import { readsState, type Outcome, type ReadOp, type Result } from '../../requests/request.ts';
import { positionOfDot } from '../../causality/version-vector.ts';
import { conflictPolicyOf } from '../data/policies.ts';
import { readStoredKey, readTotals, rowNames, scanRows } from '../data/rows.ts';
import { contextOfKey, parseStoredKey, type StoredKey } from '../data/stored-key.ts';
import { showKey } from '../data/views.ts';
import type { MultiLeaderCore } from './core.ts';
import type { Ledger } from './ledger.ts';

/** `ledger` is null unless this node leads. A leader's ledger buffers the writes of the current turn. */
export function answerLocalRead(core: MultiLeaderCore, ledger: Ledger | null, op: ReadOp): Outcome {
  const { settings } = core;
  const { state } = core.store;
  const reply = { type: 'ok', at: zeroPosition, copies: 1 } as const;
  if (op.kind === 'get') {
    const key = op.key.toWellFormed();
    const stored = ledger?.read(key).stored ?? readStoredKey(state, key);
    const newest = stored.winner ?? stored.versions.at(-1);
    return {
      ...reply,
      ...(newest && { at: positionOfDot(newest) }),
      ...showWithContext(core, ledger, key, stored),
    };
  }

  // The other reads go to the store, which must have the buffered writes first.
  ledger?.save();
  if (op.kind === 'scan-versions') {
    const { pairs, more } = state.read({ ...op, kind: 'scan' }) as Extract<Result, { kind: 'page' }>;
    return { ...reply, at: state.applied(), result: { kind: 'version-page', rows: pairs, more } };
  }
  assert(readsState(op), 'a replica gets only operations of its mode');
  const result = answerRead(op, {
    get: (key) => showKey(readStoredKey(state, key), settings).at(-1) ?? null,
    size: () => readTotals(state).keys,
    *pairsAfter(after) {
      for (const [key, text] of scanRows(state, rowNames.key, after)) {
        const value = showKey(parseStoredKey(text), settings).at(-1);
        if (value !== undefined) yield [key, value];
      }
    },
  });
  return { ...reply, result };
}

/**
 * The result for one key. It has a context only under a policy that shows all values, because the client's next write
 * replaces all that the context covers.
 */
export function showWithContext(
  { settings, store, clusterId }: MultiLeaderCore,
  ledger: Ledger | null,
  key: string,
  stored: StoredKey,
): { readonly result: Result; readonly context?: string } {
  const values = showKey(stored, settings);
  const result = { kind: 'siblings', values } as const;
  if (conflictPolicyOf(settings.policy).showsAll !== true)
    return { result: values.length > 1 ? result : { kind: 'value', value: values[0] ?? null } };

  const seenVersions = contextOfKey({ stored, have: (ledger ?? readTotals(store.state)).have });
  return { result, context: formatContext(key, { clusterId, seen: seenVersions, hidden: [] }) };
}
