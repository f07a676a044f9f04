/**
 * Reads ranges of keys, and their changes, through etcd's JSON gateway. Keys and values are base64 there. A range goes from
 * `key` up to, but not including, `range_end`, and an end of one zero byte means all later keys.
 */
import { isUtf8 } from 'node:buffer';
import { ownKeyPrefix } from '../../cluster/servers/attached/attachment.ts';
import type { EngineLogRecord, LogRange } from '../../cluster/servers/driver.ts';
import { EtcdError, type EtcdGateway, type EtcdReply } from './gateway.ts';

export interface EtcdPair {
  readonly key: string;
  readonly value?: string;
  readonly mod_revision: string;
}

export interface EtcdRange extends EtcdReply {
  readonly kvs?: readonly EtcdPair[];
  readonly more?: boolean;
  readonly count?: string;
}

interface Changes {
  readonly compact_revision?: string;
  readonly canceled?: boolean;
  readonly cancel_reason?: string;
  readonly events?: readonly { readonly type?: 'DELETE'; readonly kv: EtcdPair }[];
}

export function encodeEtcdText(text: string): string {
  return Buffer.from(text).toString('base64');
}

/** Other programs may store bytes that are not text. They are shown in hex, so that they still differ. */
export function decodeEtcdText(base64 = ''): string {
  const bytes = Buffer.from(base64, 'base64');
  return isUtf8(bytes) ? bytes.toString() : `\\x${bytes.toString('hex')}`;
}

/** A page may end with a key that `decodeEtcdText` has shown in hex. The next page begins after its real bytes. */
export function encodeEtcdCursor(shown: string): string {
  const bytes = Buffer.from(/^\\x((?:[\da-f]{2})+)$/.exec(shown)?.[1] ?? '', 'hex');
  return isUtf8(bytes) ? encodeEtcdText(shown) : bytes.toString('base64');
}

/** The range of the keys after `after`, which is encoded; null: of all keys. */
export function rangeEtcdKeys(after: string | null): { readonly key: string; readonly range_end: string } {
  const key = Buffer.concat([Buffer.from(after ?? '', 'base64'), Buffer.of(0)]).toString('base64');
  return { key, range_end: encodeEtcdText('\0') };
}

/** The keys with replab's prefix. The login of `attach` may have rights only for them. In ASCII, `;` follows `:`. */
export const replabKeyRange = {
  key: encodeEtcdText(ownKeyPrefix),
  range_end: encodeEtcdText(ownKeyPrefix.replace(/:$/, ';')),
};

/** The keys of this server, in pages that show the same revision. */
export async function* readEtcdPages(
  gateway: EtcdGateway,
  range = rangeEtcdKeys(null),
): AsyncGenerator<EtcdRange> {
  const ask = { ...range, limit: 2000, serializable: true };
  let page = await gateway.call<EtcdRange>('kv/range', ask);
  const { header } = page;
  for (;;) {
    yield { ...page, header };
    if (page.more !== true) return;
    const { key } = rangeEtcdKeys(page.kvs!.at(-1)!.key);
    page = await gateway.call<EtcdRange>('kv/range', { ...ask, key, revision: header.revision });
  }
}

/**
 * Reads the changes up to the revision `end` with a watch, which closes the connection. If a compaction has removed the
 * start of the range, it returns the revision of that compaction instead.
 */
export async function watchEtcdChanges(
  gateway: EtcdGateway,
  { after, limit }: LogRange,
  end: number,
): Promise<readonly EngineLogRecord[] | number> {
  // Revision 1 is the empty store. Each later one changes at least one key.
  const first = Math.max(2, (after ?? end - limit) + 1);
  const records: EngineLogRecord[] = [];
  if (first > end) return records;
  const last = Math.min(end, first + limit - 1);

  // A watch cannot renew a stale token, but a read does.
  await gateway.call('kv/range', { key: replabKeyRange.key, serializable: true });
  const watch = { create_request: { ...rangeEtcdKeys(null), start_revision: first } };
  for await (const changes of gateway.stream<Changes>('watch', watch)) {
    if (changes.compact_revision !== undefined) return Number(changes.compact_revision);
    if (changes.canceled === true) throw new EtcdError(changes.cancel_reason ?? 'etcd ended the watch');
    for (const { type, kv } of changes.events ?? []) {
      const key = decodeEtcdText(kv.key);
      const text = type === 'DELETE' ? key : `${key} = ${decodeEtcdText(kv.value)}`;
      records.push({ offset: Number(kv.mod_revision), native: kv.mod_revision, kind: type ?? 'PUT', text });
    }
    if ((records.at(-1)?.offset ?? 0) >= last) break;
  }
  return records.filter(({ offset }) => offset <= last);
}
