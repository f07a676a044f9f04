/**
 * A value of RESP, the protocol of Redis, versions 2 and 3. Text is sent in UTF-8. An integer is decimal text, because
 * it has 64 bits. Version 2 has no maps and no null: it sends a map as a flat array, and null as the null bulk string.
 */
export type RespValue =
  | { readonly kind: 'simple'; readonly text: string }
  /** The first word is a code: `ERR`, `READONLY`, … */
  | { readonly kind: 'error'; readonly text: string }
  | { readonly kind: 'integer'; readonly value: string }
  | { readonly kind: 'bulk'; readonly text: string }
  | { readonly kind: 'null' }
  | { readonly kind: 'array'; readonly items: readonly RespValue[] }
  | { readonly kind: 'map'; readonly pairs: readonly (readonly [RespValue, RespValue])[] };

export function pairsOf(items: readonly RespValue[]): readonly (readonly [RespValue, RespValue])[] {
  return Array.from({ length: items.length / 2 }, (_, i) => [items[2 * i]!, items[2 * i + 1]!] as const);
}
