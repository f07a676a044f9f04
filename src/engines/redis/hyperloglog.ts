const headerBytes = 16;
const registerCount = 16_384;
const registerBits = 6;

/**
 * Decodes the registers of a HyperLogLog, which Redis stores as a string; null for any other string. Replicas must be
 * compared by their registers, because the bytes of equal values can differ: a PFCOUNT at a replica changes the cached
 * count in the header, and `hll-sparse-max-bytes` chooses between a dense and a sparse encoding.
 */
export function readHyperLogLog(bytes: string): Uint8Array | null {
  if (!bytes.startsWith('HYLL') || bytes.length <= headerBytes) return null;
  const body = Buffer.from(bytes.slice(headerBytes), 'latin1');
  const encoding = bytes.codePointAt(4);
  return encoding === 0 ? readDense(body) : encoding === 1 ? readSparse(body) : null;
}

function readDense(body: Buffer): Uint8Array | null {
  if (body.length * 8 !== registerCount * registerBits) return null;
  return new Uint8Array(registerCount).map((_, i) => {
    const bit = i * registerBits;
    const word = body[bit >> 3]! | ((body[(bit >> 3) + 1] ?? 0) << 8);
    return (word >> (bit & 7)) & 0x3f;
  });
}

/**
 * The sparse encoding has runs of equal registers: `00llllll` and `01llllll llllllll` for zeros, and `1vvvvvll` for
 * another value. The bits `l` are the length minus 1, and `v` the value minus 1.
 */
function readSparse(body: Buffer): Uint8Array | null {
  const registers = new Uint8Array(registerCount);
  let filled = 0;
  for (let at = 0; at < body.length; at += 1) {
    const code = body[at]!;
    if (code >= 0x80) {
      const length = (code & 3) + 1;
      registers.fill(((code >> 2) & 0x1f) + 1, filled, filled + length);
      filled += length;
    } else if (code >= 0x40) {
      at += 1;
      if (at === body.length) return null;
      filled += (code & 0x3f) * 256 + body[at]! + 1;
    } else filled += code + 1;
  }
  return filled === registerCount ? registers : null;
}
