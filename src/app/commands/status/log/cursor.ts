import { ReplabError } from '../../../../cluster/control/errors/errors.ts';
import { formatHash, type Hash48 } from '../../../../lib/hash.ts';
import { formatPosition, parsePosition, type Position } from '../../../../replication/log/position.ts';
import type { Option } from '../../../cli/command.ts';
import { UsageError, parsedOption } from '../../../cli/params.ts';

/**
 * A cursor in a log as text: `12`, `end`, `1@n1/12`, or `2=1@n1/12:3` after change 3 of an entry in shard 2. A cursor
 * that `--cdc` prints ends with the chain hash of its entry, such as `-9f3c0a17b2e4`.
 */
export interface Cursor {
  readonly shard: number | null;
  readonly at: Position | number | 'end';
  /** The number of changes of the entry that are done; null if all are. */
  readonly done: number | null;
  /** Null: the text does not say to which log it belongs. */
  readonly chain: Hash48 | null;
}

/**
 * A cursor of format N may begin with `vN.`, and from format 2 on it must. Format 1 is printed without that, because
 * scripts compare cursors with those that they have stored.
 */
export const cursorFormat = 1;

function dropFormat(text: string): string {
  const [prefix = '', found = cursorFormat] = /^v([1-9]\d*)\W/i.exec(text) ?? [];
  if (Number(found) > cursorFormat) throw new ReplabError('cursor-newer', { found, known: cursorFormat });
  return text.slice(prefix.length);
}

export function formatCursor({
  shard,
  at,
  done,
  chain,
}: Cursor & { readonly at: Position; readonly chain: Hash48 }): string {
  const hash = formatHash(chain);
  return `${shard === null ? '' : `${shard}=`}${formatPosition(at)}${done === null ? '' : `:${done}`}-${hash}`;
}

function parseCursor(text: string): Cursor | null {
  if (text === 'end') return { shard: null, at: text, done: null, chain: null };
  if (/^\d{1,15}$/.test(text)) return { shard: null, at: Number(text), done: null, chain: null };
  const [, shard, position = '', done, hash] =
    /^(?:(\d{1,4})=)?([^:-]+)(?::([1-9]\d{0,8}))?(?:-([\da-f]{12}))?$/.exec(text) ?? [];
  const at = parsePosition(position);
  const numberIn = (digits: string | undefined): number | null =>
    digits === undefined ? null : Number(digits);
  const chain = hash === undefined ? null : Number.parseInt(hash, 16);
  return at === null ? null : { shard: numberIn(shard), at, done: numberIn(done), chain };
}

export const afterOption: Option<Cursor | null> = parsedOption(
  'POSITION',
  'start after an index, a position such as 1@n1/12, a --cdc cursor, or `end`',
  (given) => {
    const cursor = parseCursor(dropFormat(given));
    if (cursor === null)
      throw new UsageError(
        'an index such as 12, or a position such as 1@n1/12, or a cursor of --cdc, or end',
      );
    return cursor;
  },
);
