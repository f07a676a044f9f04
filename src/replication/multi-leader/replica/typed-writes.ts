import { hash48 } from '../../../lib/hash.ts';
import { addInt64 } from '../../../lib/int64.ts';
import { count } from '../../../lib/text.ts';
import { formatActor } from '../../actor.ts';
import { editVerbs, type ValueEdit } from '../../edit.ts';
import type { Outcome, RefusedCode, Result } from '../../request.ts';
import { formatDot, type Dot } from '../../version-vector.ts';
import type { KeyPart, KeyVersion } from '../data/change.ts';
import type { StoredKey } from '../data/stored-key.ts';
import { showKey, typeOfKey, versionsOfType } from '../data/views.ts';
import type { MultiLeaderCore } from './core.ts';

/** The part of a version that depends on the operation, and the answer to the client. */
export interface PlannedVersion {
  readonly content: KeyPart & Pick<KeyVersion, 'value'>;
  readonly result: Result;
}

export type Refusal = Extract<Outcome, { readonly type: 'refused' }>;

export function refusalOf(code: RefusedCode, detail: string): Refusal {
  return { type: 'refused', code, detail };
}

/** M7: each origin has its own sum in a counter, which only this origin replaces. */
export function planIncrement(
  { settings }: MultiLeaderCore,
  stored: StoredKey,
  by: string,
  { actor }: Dot,
): PlannedVersion | Refusal {
  const [shown = '0', other] = showKey(stored, settings);
  if (other !== undefined || (typeOfKey(stored) ?? 'counter') !== 'counter')
    return { type: 'refused', code: 'not-an-integer' };
  const sum = addInt64(shown, by);
  if (!sum.ok) return { type: 'refused', code: sum.code };
  const field = formatActor(actor);
  const own = versionsOfType(stored, 'counter').find((one) => one.field === field)?.value ?? 0;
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
  const found = typeOfKey(stored) ?? (showKey(stored, settings).length === 0 ? type : 'plain value');
  if (found !== type)
    return refusalOf('bad-edit', `\`${edit.verb}\` changes a ${type}, but the key has a ${found}`);
  const result = { kind: 'written' } as const;
  if (edit.verb === 'set') return { content: { type, field: edit.name, value: edit.value }, result };
  if ('name' in edit)
    return { content: { type, field: edit.name, value: edit.verb === 'add' ? '' : null }, result };
  const value = tools.text.edit(
    versionsOfType(stored, type).map((one) => one.value!),
    edit,
    hash48(formatDot(dot)),
  );
  if (value !== null) return { content: { type, field: '', value }, result };
  return refusalOf(
    'bad-edit',
    `the text has only ${count(Array.from(stored.computed?.value ?? '').length, 'character')}`,
  );
}
