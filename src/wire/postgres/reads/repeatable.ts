/**
 * The check for stale reads repeats a suspect read at the leader, and compares the rows. This file decides from the SQL
 * text whether that is possible and meaningful, and builds the messages for it. For example, `fetch 10 from c` cannot be
 * repeated in another session. `select pg_backend_pid()` can, but another result proves nothing.
 *
 * `texts` are always the read's own text and the definitions of its views and functions.
 */
import { countDatalessColumns } from '../../reads/dataless.ts';
import type { ReadName, SuspectRead } from '../../reads/read.ts';
import { ByteBuffer } from '../../buffers.ts';
import { buildPgMessage, pgHeaderBytes, readPgInt } from '../messages.ts';
import type { PgRequest } from '../requests.ts';
import type { PgStatement } from '../statements.ts';
import { isPgSpace, splitPgTokens } from '../tokens.ts';
import { mayPgWrite } from '../transaction.ts';

export interface PgSuspectRead extends SuspectRead {
  /** The messages that run the one statement. */
  readonly request: Uint8Array;
  /** The replica's replies. */
  readonly answer: Uint8Array;
}

export const usesPgCursor = 'it reads through a cursor';

const obstacles: Readonly<Record<string, string>> = {
  declare: usesPgCursor,
  fetch: usesPgCursor,
  execute: 'it runs a statement of PREPARE',
  prepare: 'it runs a statement of PREPARE',
  call: 'it calls a procedure',
};

const dependsOnServer =
  /\b(?:pg_is_in_recovery|pg_last_\w+|inet_(?:server|client)_port|pg_backend_pid|pg_postmaster_start_time|pg_stat_\w+)\b/i;
const choosesAtRandom = /\b(?:where|order\s+by|offset)\b[^]{0,2000}\brandom\s*\(|\btablesample\b/i;

/** Such as `select pg_sleep(1)`. The locks cannot tell, because a transaction keeps those of its earlier statements. */
export function readsNoPgTable(statement: PgStatement, { text }: ReadName): boolean {
  return (
    statement.words[0] === 'select' &&
    !/\b(?:from|table|pg_sequence_last_value)\b/i.test(text) &&
    !mayPgWrite(statement)
  );
}

export function findPgRepeatObstacle({ words }: PgStatement): string | null {
  return obstacles[words[0]!] ?? null;
}

/** Why other rows at the leader would not prove that the read was stale, or null. */
export function findPgDoubt(texts: readonly string[]): string | null {
  if (texts.some((text) => dependsOnServer.test(text)))
    return 'its answer depends on the server that gives it';
  return texts.some((text) => choosesAtRandom.test(text)) ? 'it chooses rows at random' : null;
}

export function asksForPgOrder(texts: readonly string[]): boolean {
  return texts.some((text) => /\border\s+by\b/i.test(text) && !choosesAtRandom.test(text));
}

/** Expressions that depend on no stored data, and have another value in each transaction. Their tokens are parted by spaces. */
const dataless =
  /(?:pg_catalog \. )?(?:now|(?:clock|statement|transaction)_timestamp|random|gen_random_uuid) \( \)|current_timestamp|localtimestamp/;

export function countPgDatalessColumns(statement: string): number {
  const tokens = [...splitPgTokens(statement)].filter((token) => !isPgSpace(token));
  return countDatalessColumns(tokens, dataless);
}

/** True for `current_setting(x)` without a literal name. The leader gets only the custom settings whose names are literals. */
export function computesPgSettingName(texts: readonly string[]): boolean {
  return texts.some((text) => /\bcurrent_setting\s*\((?!\s*'[\w.]+'(?:::text)?\s*[,)])/i.test(text));
}

/**
 * The messages that repeat `request` with an unnamed statement and portal, or why that is impossible. Even a Query (Q) becomes
 * a Parse, which takes only one statement: so no text can end the read-only transaction around it. `limit` is the row limit
 * of the client's Execute.
 */
export function buildPgRepeat(
  { type, sql, bind }: PgRequest,
  limit: Uint8Array | undefined,
): Uint8Array | string {
  if ([sql!.message, bind].some(isPgMessageCut)) return 'it is too long';

  // Parse, Bind, Describe and Execute, as far as the client's request went. A number stands for so many zero bytes.
  const messages = new ByteBuffer();
  messages.add(
    type === 'Q'
      ? buildPgMessage('P', '', sql!.bytes, 3)
      : buildPgMessage('P', '', skipNames(sql!.message, 1)),
  );
  if (type === 'P') return messages.take();
  messages.add(buildPgMessage('B', '', '', bind === null ? 6 : skipNames(bind, 2)));
  messages.add(buildPgMessage('D', 'P'));
  if (type !== 'B') messages.add(buildPgMessage('E', '', limit ?? 4));
  return messages.take();
}

export function isPgMessageCut(message: Uint8Array | null): boolean {
  return message !== null && readPgInt(message, 1) + 1 !== message.length;
}

function skipNames(message: Uint8Array, names: number): Uint8Array {
  let at = pgHeaderBytes;
  for (let left = names; left > 0; left -= 1) at = message.indexOf(0, at) + 1;
  return message.subarray(at);
}
