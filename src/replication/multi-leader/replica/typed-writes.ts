/**
 * Turns an increment, or an edit of a set, map or text, into a version of one *part* of its key. Writes of different parts
 * do not replace each other, which makes these types conflict-free. "Add milk" writes the part "milk" of a set. "Increment
 * by 2" at eu, whose increments sum to 5 so far, writes 7 to eu's part of the counter.
 */
import { unreachable } from '../../../lib/assert.ts';
import { hash48 } from '../../../lib/hash.ts';
import { addInt64 } from '../../../lib/int64.ts';
import { formatActor } from '../../causality/actor.ts';
import { editVerbs, type ValueEdit } from '../../requests/edit.ts';
import { refusalOf, type Refusal, type Result } from '../../requests/request.ts';
import { formatDot, type Dot } from '../../causality/version-vector.ts';
import type { KeyPart, KeyVersion } from '../data/change.ts';
import { findResetSum } from '../data/resets.ts';
import type { StoredKey } from '../data/stored-key.ts';
import { showKey, versionsOfType, collectionsOf } from '../data/views.ts';
import type { MultiLeaderCore } from './core.ts';

/** The part of a version that depends on the operation, and the answer to the client. */
export interface PlannedVersion {
  readonly content: KeyPart & Pick<KeyVersion, 'value'>;
  readonly result: Result;
}

/**
 * Each origin (a leader in one epoch) has its own sum in a counter, and only that origin replaces the sum. Concurrent
 * increments can add up to more than 64 bits; then only a put or a deletion can change the counter.
 */
export function planIncrement(
  { settings }: MultiLeaderCore,
  stored: StoredKey,
  by: string,
  { actor }: Dot,
): PlannedVersion | Refusal {
  const [shown = '0', sibling] = showKey(stored, settings);
  if (sibling !== undefined || collectionsOf(stored).length > 0)
    return { type: 'refused', code: 'not-an-integer' };
  const sum = addInt64(shown, by);
  if (!sum.ok) return { type: 'refused', code: sum.code };

  // If a put has replaced this origin's sum, the sum goes on from the one that the put has recorded.
  const field = formatActor(actor);
  const originSum =
    versionsOfType(stored, 'counter').find((version) => version.field === field)?.value ??
    findResetSum(stored, actor);
  return {
    content: { type: 'counter', field, value: String(BigInt(originSum) + BigInt(by)) },
    result: { kind: 'integer', value: sum.value },
  };
}

/**
 * An edit replaces the versions of one element or field, and gives an empty key its type. It rewrites the whole row of the
 * key, so large collections are slow.
 *
 * A text is one part: each version is a whole document, and Yjs merges them. So if an edit is concurrent with the key's
 * deletion, the whole text survives.
 */
export function planEdit(
  { settings, tools }: MultiLeaderCore,
  stored: StoredKey,
  edit: ValueEdit,
  dot: Dot,
): PlannedVersion | Refusal {
  const { type } = editVerbs[edit.verb];
  const valueCount = showKey(stored, settings).length;
  const currentType = collectionsOf(stored).at(-1) ?? (valueCount === 0 ? type : 'plain value');
  if (valueCount > 1)
    return refusalOf('bad-edit', 'the key has several values, which a put or a deletion must replace first');
  if (currentType !== type)
    return refusalOf(
      'bad-edit',
      `\`${edit.verb}\` changes a ${type}, but the key has a ${currentType} until you delete it`,
    );

  const plan = (field: string, value: string | null): PlannedVersion => ({
    content: { type, field, value },
    result: { kind: 'written' },
  });
  switch (edit.verb) {
    case 'add':
      return plan(edit.name, '');
    case 'set':
      return plan(edit.name, edit.value);
    case 'remove':
    case 'unset':
      return plan(edit.name, null);
    case 'insert':
    case 'erase': {
      const state = tools.text.edit(
        versionsOfType(stored, type).map((version) => version.value!),
        edit,
        hash48(formatDot(dot)),
      );
      return state === null
        ? refusalOf(
            'bad-edit',
            `the text ends at position ${Array.from(stored.computed?.value ?? '').length}`,
          )
        : plan('', state);
    }
    default:
      return unreachable(edit);
  }
}
