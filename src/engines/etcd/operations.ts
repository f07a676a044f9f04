/**
 * Translates replab's operations on keys into calls of etcd's JSON gateway. Each write is one transaction: a compare-and-set
 * of `x` from 1 to 2 compares the value with 1, puts 2 on success, and otherwise reads the key.
 */
import type { Op, Refusal, Result } from '../../replication/requests/request.ts';
import { ownKeyPrefix } from '../../cluster/servers/attached/attachment.ts';
import { isEtcdDenial, type EtcdGateway, type EtcdReply } from './gateway.ts';
import {
  decodeEtcdText,
  encodeEtcdCursor,
  encodeEtcdText,
  replabKeyRange,
  rangeEtcdKeys,
  type EtcdPair,
  type EtcdRange,
} from './keys.ts';

type Done = EtcdReply & { readonly result: Result };

interface Transaction extends EtcdReply {
  readonly succeeded?: boolean;
  readonly responses?: readonly {
    readonly response_range?: EtcdRange;
    readonly response_delete_range?: { readonly deleted?: string };
  }[];
}

const pageBytes = 1 << 20;

/** Throws the errors of the server. With `serializable`, a read uses the member's own copy, and needs no majority. */
export async function runEtcdOperation(
  gateway: EtcdGateway,
  op: Op,
  serializable: boolean,
): Promise<Done | Refusal> {
  const read = (range: object) =>
    gateway.call<EtcdRange>('kv/range', { ...range, serializable }, !serializable);
  if (op.kind === 'get') {
    const { header, kvs } = await read({ key: encodeEtcdText(op.key) });
    return { header, result: { kind: 'value', value: readValue(kvs?.[0]) } };
  }
  if (op.kind === 'size') {
    const { header, count } = await read({ ...rangeEtcdKeys(null), count_only: true });
    return { header, result: { kind: 'count', count: Number(count ?? 0) } };
  }
  if (op.kind === 'scan') {
    const after = op.after === null ? null : encodeEtcdCursor(op.after);
    const range = { ...rangeEtcdKeys(after), limit: op.limit };
    const page = await read(range).catch((error: unknown) => {
      // The login may have rights only for replab's key prefix. `replab load` scans from a key with that prefix, and
      // needs no other keys, so such a scan is repeated within the prefix.
      if (!isEtcdDenial(error) || op.after?.startsWith(ownKeyPrefix) !== true) throw error;
      return read({ ...range, range_end: replabKeyRange.range_end });
    });
    return cutPage(page);
  }
  if (op.kind === 'mget' || op.kind === 'exists') {
    const success = op.keys.map((key) => ({ request_range: { key: encodeEtcdText(key), serializable } }));
    const { header, responses = [] } = await gateway.call<Transaction>('kv/txn', { success }, !serializable);
    const values = responses.map((reply) => readValue(reply.response_range?.kvs?.[0]));
    const count = values.filter((value) => value !== null).length;
    return { header, result: op.kind === 'mget' ? { kind: 'values', values } : { kind: 'count', count } };
  }
  if (op.kind === 'put') {
    const { header } = await transact(gateway, { success: [change(op.key, op.value)] });
    return { header, result: { kind: 'written' } };
  }
  if (op.kind === 'del') {
    const success = [...new Set(op.keys)].map((key) => change(key, null));
    const { header, responses = [] } = await transact(gateway, { success });
    const count = responses.filter((reply) => reply.response_delete_range?.deleted !== undefined).length;
    return { header, result: { kind: 'count', count } };
  }
  if (op.kind === 'cas') return swap(gateway, op);
  if (op.kind === 'incr') return increment(gateway, op);
  return { type: 'refused', code: 'unsupported', detail: `etcd has no operation \`${op.kind}\`` };
}

function transact(gateway: EtcdGateway, body: object): Promise<Transaction> {
  return gateway.call<Transaction>('kv/txn', body, true);
}

function readValue(pair: EtcdPair | undefined): string | null {
  return pair === undefined ? null : decodeEtcdText(pair.value);
}

function change(name: string, value: string | null): object {
  const key = encodeEtcdText(name);
  return value === null
    ? { request_delete_range: { key } }
    : { request_put: { key, value: encodeEtcdText(value) } };
}

function cutPage({ header, kvs = [], more = false }: EtcdRange): Done {
  const pairs: [string, string][] = [];
  let bytes = 0;
  for (const { key, value = '' } of kvs) {
    bytes += Buffer.byteLength(key, 'base64') + Buffer.byteLength(value, 'base64');
    if (bytes > pageBytes && pairs.length > 0) break;
    pairs.push([decodeEtcdText(key), decodeEtcdText(value)]);
  }
  return { header, result: { kind: 'page', pairs, more: more || pairs.length < kvs.length } };
}

/** Writes if `test` holds for the key, and otherwise returns the key as it is. */
async function changeIf(gateway: EtcdGateway, name: string, test: object, value: string | null) {
  const key = encodeEtcdText(name);
  const { header, succeeded, responses } = await transact(gateway, {
    compare: [{ key, result: 'EQUAL', ...test }],
    success: [change(name, value)],
    failure: [{ request_range: { key } }],
  });
  return { header, hasChanged: succeeded === true, found: responses?.[0]?.response_range?.kvs?.[0] };
}

async function swap(
  gateway: EtcdGateway,
  { key, expected, value }: Extract<Op, { kind: 'cas' }>,
): Promise<Done> {
  const test =
    expected === null
      ? { target: 'CREATE', create_revision: 0 }
      : { target: 'VALUE', value: encodeEtcdText(expected) };
  const { header, hasChanged, found } = await changeIf(gateway, key, test, value);
  return {
    header,
    result: { kind: 'cas', swapped: hasChanged, value: hasChanged ? value : readValue(found) },
  };
}

/** etcd cannot add. The client writes the sum if the key has not changed since it was read, and otherwise tries again. */
async function increment(
  gateway: EtcdGateway,
  { key, by }: Extract<Op, { kind: 'incr' }>,
): Promise<Done | Refusal> {
  let pair = (await gateway.call<EtcdRange>('kv/range', { key: encodeEtcdText(key) }, true)).kvs?.[0];
  for (;;) {
    const old = readValue(pair) ?? '0';
    if (!/^(0|-?[1-9]\d{0,18})$/.test(old) || !fits(BigInt(old)))
      return { type: 'refused', code: 'not-an-integer' };
    const sum = BigInt(old) + BigInt(by);
    if (!fits(sum)) return { type: 'refused', code: 'overflow' };
    const test = { target: 'MOD', mod_revision: pair?.mod_revision ?? 0 };
    const { header, hasChanged, found } = await changeIf(gateway, key, test, String(sum));
    if (hasChanged) return { header, result: { kind: 'integer', value: String(sum) } };
    pair = found;
  }
}

function fits(value: bigint): boolean {
  return BigInt.asIntN(64, value) === value;
}
