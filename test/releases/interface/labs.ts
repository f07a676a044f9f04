/** Keeps the lab files of a release, which stand for the labs that its users wrote. */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';

const archive = 'labs.json.br';

export function keepLabs(checkout: string, folder: string): void {
  const files = globSync(['labs/**/*.md', 'test/example-course/**/*.md'], { cwd: checkout })
    .toSorted()
    .map((path) => [path, readFileSync(join(checkout, path), 'utf8')] as const);
  const labs = files.filter(([, text]) => text.startsWith('---\n'));
  writeFileSync(join(folder, archive), brotliCompressSync(JSON.stringify(labs)));
}

export function readKeptLabs(folder: string): [path: string, text: string][] {
  return JSON.parse(brotliDecompressSync(readFileSync(join(folder, archive))).toString()) as [
    string,
    string,
  ][];
}
