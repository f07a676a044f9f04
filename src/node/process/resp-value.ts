import type { RespValue } from '../../wire/resp/value.ts';

export type { RespValue };

/** A reply of a node. `bytes` returns the bytes of a client unchanged, as latin1 text. */
export type Reply = RespValue | { readonly kind: 'bytes'; readonly latin1: string };

export type RespVersion = 2 | 3;

export const ok: RespValue = { kind: 'simple', text: 'OK' };
export const respNull: RespValue = { kind: 'null' };

export function respBulk(text: string | null): RespValue {
  return text === null ? respNull : { kind: 'bulk', text };
}

export function respInteger(value: number | string): RespValue {
  return { kind: 'integer', value: String(value) };
}

export function error(text: string): RespValue {
  return { kind: 'error', text };
}

export function array(items: readonly RespValue[]): RespValue {
  return { kind: 'array', items };
}

export function respMap(pairs: readonly (readonly [string, RespValue])[]): RespValue {
  return { kind: 'map', pairs: pairs.map(([name, value]) => [respBulk(name), value]) };
}
