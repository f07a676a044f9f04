/**
 * Decompresses the full-page images in WAL records, which `wal_compression` packs with pglz, LZ4 or zstd. The first change
 * of a page after a checkpoint may have its row only in the image, and a change of the catalog always has.
 * pglz and LZ4 both mix plain bytes with repetitions of earlier output: `ab`, then distance 2 and length 4, gives `ababab`.
 */
import { zstdDecompressSync } from 'node:zlib';

export type Unpack = (packed: Buffer) => Buffer;

/** `flags`: `bimg_info` of xlogrecord.h. Null: the image is not compressed. */
export function findUnpacker(flags: number, major: number): Unpack | null {
  if (major < 15) return flags & 2 ? unpackPglz : null;
  if (flags & 4) return unpackPglz;
  if (flags & 8) return unpackLz4;
  return flags & 0x10 ? zstdDecompressSync : null;
}

/** Each bit of a control byte tells whether the next item is a repetition or a plain byte. */
function unpackPglz(packed: Buffer): Buffer {
  const page: number[] = [];
  for (let at = 0; at < packed.length;) {
    const control = packed[at++]!;
    for (let bit = 0; bit < 8 && at < packed.length; bit += 1) {
      const first = packed[at++]!;
      if (control & (1 << bit)) {
        // The high half of `first` and the next byte are the distance. The low half is the length, or 15 if a byte adds to it.
        const distance = ((first >> 4) << 8) | packed[at++]!;
        let length = first & 15;
        if (length === 15) length += packed[at++]!;
        repeat(page, distance, 3 + length);
      } else page.push(first);
    }
  }
  return Buffer.from(page);
}

/** Plain bytes and repetitions alternate. One byte has the lengths of both, and 15 means that more of a length follows. */
function unpackLz4(packed: Buffer): Buffer {
  const page: number[] = [];
  let at = 0;
  const readLength = (first: number): number => {
    if (first !== 15) return first;
    let length = first;
    do length += packed[at]!;
    while (packed[at++] === 255);
    return length;
  };
  while (at < packed.length) {
    const lengths = packed[at++]!;
    const plain = readLength(lengths >> 4);
    page.push(...packed.subarray(at, at + plain));
    at += plain;
    if (at >= packed.length) break;

    const distance = packed.readUInt16LE(at);
    at += 2;
    repeat(page, distance, 4 + readLength(lengths & 15));
  }
  return Buffer.from(page);
}

/** A repetition may overlap the bytes that it adds. */
function repeat(page: number[], distance: number, length: number): void {
  for (let i = 0; i < length; i += 1) page.push(page[page.length - distance]!);
}
