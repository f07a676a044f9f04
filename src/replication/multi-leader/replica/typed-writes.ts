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

/** M7: each origin has its own sum in a counter, which only this origin replaces. */
export function planIncrement(
  { settings }: MultiLeaderCore,
  stored: StoredKey,
  by: string,
  { actor }: Dot,
): PlannedVersion | Refusal {
  const [shown = '0', other] = showKey(stored, settings);
  if (other !== undefined || collectionsOf(stored).length > 0)
    return { type: 'refused', code: 'not-an-integer' };
  const sum = addInt64(shown, by);
  if (!sum.ok) return { type: 'refused', code: sum.code };
  const field = formatActor(actor);
  const own =
    versionsOfType(stored, 'counter').find((one) => one.field === field)?.value ??
    findResetSum(stored, actor);
  return {
    content: { type: 'counter', field, value: String(BigInt(own) + BigInt(by)) },
    result: { kind: 'integer', value: sum.value },
  };
}

/** M7: an edit replaces the versions of one element or field. A text is one part, whose versions Yjs merges. */
export function planEdit(
  { settings, tools }: MultiLeaderCore,
  stored: StoredKey,
  edit: ValueEdit,
  dot: Dot,
): PlannedVersion | Refusal {
  const { type } = editVerbs[edit.verb];
  const values = showKey(stored, settings).length;
  const found = collectionsOf(stored).at(-1) ?? (values === 0 ? type : 'plain value');
  if (values > 1)
    return refusalOf('bad-edit', 'the key has several values, which a put or a deletion must replace first');
  if (found !== type)
    return refusalOf(
      'bad-edit',
      `\`${edit.verb}\` changes a ${type}, but the key has a ${found} until you delete it`,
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
        versionsOfType(stored, type).map((one) => one.value!),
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
