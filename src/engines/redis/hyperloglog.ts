const headerBytes = 16;
const registerCount = 16_384;
const registerBits = 6;

/**
 * The registers of a HyperLogLog; null if the string is none. Only they are data. The header has a cached count, which
 * a PFCOUNT at a replica changes, and `hll-sparse-max-bytes` chooses between two encodings.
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

/** Runs of equal registers: `00llllll` and `01llllll llllllll` for zeros, `1vvvvvll` for a value. All count from 1. */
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
