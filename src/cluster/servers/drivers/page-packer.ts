/**
 * Packs the rows or keys of a server into compressed pages while they arrive. The hash of a line decides whether a page
 * ends after it (content-defined chunking), so an inserted or deleted row changes its own page and shifts no other. The
 * process keeps each distinct page once: a second node or a second run costs only the pages in which it differs.
 */
import { hash } from 'node:crypto';
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { hash48 } from '../../../lib/hash.ts';
import { joinPages, type Page, type Paged } from '../../../lib/paged.ts';

/** By the SHA-256 of their text. */
const pagesInUse = new Map<string, WeakRef<Page>>();
const unusedPages = new FinalizationRegistry<string>((digest) => {
  if (pagesInUse.get(digest)?.deref() === undefined) pagesInUse.delete(digest);
});

export class PagePacker<T> {
  readonly #usualChars: number;
  readonly #pages: Page[] = [];
  /** The number of values in `#text`. */
  #length = 0;
  #text = '';

  /** A page has between an eighth and eight times `usualChars`, and always whole values. */
  constructor(usualChars = 32_768) {
    this.#usualChars = usualChars;
  }

  add(value: T): void {
    const line = JSON.stringify(value);
    this.#text += `${line}\n`;
    this.#length += 1;
    const share = this.#text.length / this.#usualChars;
    if (share > 8 || (share > 1 / 8 && hash48(line) % this.#usualChars < line.length)) this.#endPage();
  }

  /** Call this only after the last value. A read that breaks off must give no list, which could pass for complete. */
  finish(): Paged<T> {
    if (this.#text !== '') this.#endPage();
    return joinPages(this.#pages);
  }

  #endPage(): void {
    const bytes = Buffer.from(this.#text);
    const digest = hash('sha256', bytes, 'base64');
    let page = pagesInUse.get(digest)?.deref();
    if (page === undefined) {
      page = compressPage(bytes, this.#length);
      pagesInUse.set(digest, new WeakRef(page));
      unusedPages.register(page, digest);
    }
    this.#pages.push(page);
    this.#text = '';
    this.#length = 0;
  }
}

/** Packs the values at these indexes of each row. */
export function pickColumns<T>(rows: Paged<readonly T[]>, indexes: readonly number[]): Paged<readonly T[]> {
  const packer = new PagePacker<readonly T[]>();
  for (const row of rows) packer.add(indexes.map((at) => row[at]!));
  return packer.finish();
}

function compressPage(plain: Buffer, length: number): Page {
  // zlib returns a view of a larger buffer, so the page keeps a copy.
  const packed = new Uint8Array(
    zstdCompressSync(plain, { params: { [constants.ZSTD_c_compressionLevel]: 1 } }),
  );
  const chunkSize = plain.length + 64;
  return { length, readLines: () => splitLines(zstdDecompressSync(packed, { chunkSize })) };
}

/** A line from `split` would keep the text of its whole page in memory. */
function splitLines(bytes: Buffer): readonly string[] {
  const lines: string[] = [];
  for (let from = 0; from < bytes.length;) {
    const end = bytes.indexOf(0x0a, from);
    lines.push(bytes.toString('utf8', from, end));
    from = end + 1;
  }
  return lines;
}
