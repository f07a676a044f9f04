/**
 * 48-bit hashes, which are exact JavaScript numbers, for chains over a log and order-free digests of its contents. Two
 * 32-bit lanes of MurmurHash3's mixer run over UTF-16 units. The hash is fast and well spread, but not cryptographic:
 * it finds accidents and bugs, not an adversary.
 */
export type Hash48 = number;

const modulus = 2 ** 48;

export function hash48(text: string, seed: Hash48 = 0): Hash48 {
  let a = (seed | 0) ^ 0x2c1b3c6d;
  let b = (Math.floor(seed / 4294967296) | 0) ^ 0x297a2d39;
  // Each round takes two units, because hashing is a tenth of the cost of a write. In an odd text, the last unit is
  // alone.
  const { length } = text;
  for (let i = 0; i < length; i += 2) {
    // V8 has many kinds of strings. Once it has seen five, `text.charCodeAt` looks the method up for every unit.
    const second = i + 1 < length ? String.prototype.charCodeAt.call(text, i + 1) : 0;
    const units = String.prototype.charCodeAt.call(text, i) | (second << 16);
    a = Math.imul(a ^ units, 0xcc9e2d51);
    a = (a << 13) | (a >>> 19);
    b = Math.imul(b ^ units ^ (a >>> 7), 0x1b873593);
    b = (b << 15) | (b >>> 17);
  }
  a = mixBits(a ^ length);
  b = mixBits(b ^ a);
  return (b & 0xffff) * 4294967296 + (a >>> 0);
}

/** The sum modulo 2^48. A digest made with it does not depend on the order in which its rows were added. */
export function addHash(sum: Hash48, hash: Hash48): Hash48 {
  return (sum + hash) % modulus;
}

export function subtractHash(sum: Hash48, hash: Hash48): Hash48 {
  return (sum - hash + modulus) % modulus;
}

/** Twelve hex digits. */
export function formatHash(hash: Hash48): string {
  return hash.toString(16).padStart(12, '0');
}

function mixBits(value: number): number {
  let h = value;
  h ^= h >>> 16;
  h = Math.imul(h, 0x85ebca6b);
  h ^= h >>> 13;
  h = Math.imul(h, 0xc2b2ae35);
  return h ^ (h >>> 16);
}
