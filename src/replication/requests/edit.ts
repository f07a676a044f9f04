import { unreachable } from '../../lib/assert.ts';

/** A change to a part of a set, a map or a text. Positions and lengths count code points. */
export type ValueEdit =
  | { readonly verb: 'add' | 'remove' | 'unset'; readonly name: string }
  | { readonly verb: 'set'; readonly name: string; readonly value: string }
  | TextEdit;

export type TextEdit =
  | { readonly verb: 'insert'; readonly at: number | 'end'; readonly text: string }
  | { readonly verb: 'erase'; readonly at: number; readonly length: number };

/** For each verb, the type that it changes, and the words that follow it. */
export const editVerbs = {
  add: { type: 'set', words: 'ELEMENT' },
  remove: { type: 'set', words: 'ELEMENT' },
  set: { type: 'map', words: 'FIELD VALUE' },
  unset: { type: 'map', words: 'FIELD' },
  insert: { type: 'text', words: 'POSITION|end TEXT' },
  erase: { type: 'text', words: 'POSITION LENGTH' },
} as const satisfies Record<ValueEdit['verb'], object>;

export const editForms = Object.entries(editVerbs)
  .map(([verb, { words }]) => `${verb} ${words}`)
  .join(', ');

/** Reads words such as `insert 3 abc` or `add milk`. Null if they have none of the `editForms`. */
export function parseEdit(words: readonly string[]): ValueEdit | null {
  const [word = '', first, second, more] = words.map((text) => text.toWellFormed());
  const verb = word.toLowerCase();
  if (first === undefined || more !== undefined) return null;
  if (second === undefined)
    return verb === 'add' || verb === 'remove' || verb === 'unset' ? { verb, name: first } : null;
  if (verb === 'set') return { verb, name: first, value: second };
  if (verb === 'insert' && first === 'end') return { verb, at: first, text: second };
  if (!/^\d{1,9}$/.test(first)) return null;
  if (verb === 'insert') return { verb, at: Number(first), text: second };
  return verb === 'erase' && /^\d{1,9}$/.test(second)
    ? { verb, at: Number(first), length: Number(second) }
    : null;
}

export function formatEdit(edit: ValueEdit): readonly string[] {
  switch (edit.verb) {
    case 'add':
    case 'remove':
    case 'unset':
      return [edit.verb, edit.name];
    case 'set':
      return [edit.verb, edit.name, edit.value];
    case 'insert':
      return [edit.verb, String(edit.at), edit.text];
    case 'erase':
      return [edit.verb, String(edit.at), String(edit.length)];
    default:
      return unreachable(edit);
  }
}
