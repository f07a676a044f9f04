/**
 * `wal_compression` packs the images of pages. The first change of a page after a checkpoint may have its row only
 * there, and a change of the catalog always has.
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
        const [distance, length] = [((first >> 4) << 8) | packed[at++]!, first & 15];
        repeat(page, distance, 3 + length + (length === 15 ? packed[at++]! : 0));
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
    let length = first;
    for (let goesOn = first === 15; goesOn; goesOn = packed[at++] === 255) length += packed[at]!;
    return length;
  };
  while (at < packed.length) {
    const lengths = packed[at++]!;
    const plain = readLength(lengths >> 4);
    page.push(...packed.subarray(at, (at += plain)));
    if (at >= packed.length) break;
    const distance = packed.readUInt16LE((at += 2) - 2);
    repeat(page, distance, 4 + readLength(lengths & 15));
  }
  return Buffer.from(page);
}

/** A repetition may overlap the bytes that it adds. */
function repeat(page: number[], distance: number, length: number): void {
  for (let i = 0; i < length; i += 1) page.push(page[page.length - distance]!);
}
