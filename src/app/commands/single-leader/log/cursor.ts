import { formatPosition, parsePosition, type Position } from '../../../../replication/position.ts';
import type { Option } from '../../command.ts';
import { UsageError } from '../../params.ts';

/** A place in a log as text: `12`, `end`, `1@n1/12`, or `2=1@n1/12:3` after change 3 of an entry in shard 2. */
export interface Cursor {
  readonly shard: number | null;
  readonly at: Position | number | 'end';
  /** The number of changes of the entry that are done; null if all are. */
  readonly done: number | null;
}

export function formatCursor({ shard, at, done }: Cursor & { readonly at: Position }): string {
  return `${shard === null ? '' : `${shard}=`}${formatPosition(at)}${done === null ? '' : `:${done}`}`;
}

function parseCursor(text: string): Cursor | null {
  if (text === 'end') return { shard: null, at: text, done: null };
  if (/^\d{1,15}$/.test(text)) return { shard: null, at: Number(text), done: null };
  const [, shard, position = '', done] = /^(?:(\d{1,4})=)?([^:]+)(?::([1-9]\d{0,8}))?$/.exec(text) ?? [];
  const at = parsePosition(position);
  const numberIn = (digits: string | undefined): number | null =>
    digits === undefined ? null : Number(digits);
  return at === null ? null : { shard: numberIn(shard), at, done: numberIn(done) };
}

export const afterOption: Option<Cursor | null> = {
  placeholder: 'POSITION',
  summary: 'begin after an index, a position such as 1@n1/12, a cursor of --cdc, or `end`',
  fallback: null,
  parse(given) {
    if (given === undefined) return null;
    const cursor = parseCursor(given);
    if (cursor === null)
      throw new UsageError(
        'an index such as 12, or a position such as 1@n1/12, or a cursor of --cdc, or end',
      );
    return cursor;
  },
};
