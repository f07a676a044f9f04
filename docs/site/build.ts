/** `npm run site [-- --out DIR] [LAB...]`. README.md in this folder describes the site. */
import { rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { planLabPages } from './lab-pages.ts';
import { writeManual } from './manual.ts';
import { writePlayground } from './playground.ts';
import { writeLabPages } from './record.ts';
import { writeSearch } from './search-index.ts';

try {
  const { values, positionals } = parseArgs({ options: { out: { type: 'string' } }, allowPositionals: true });
  const out = resolve(values.out ?? join(import.meta.dirname, 'dist'));
  if (out === resolve('.')) throw new Error('--out needs a folder other than the repository.');
  const labPages = planLabPages(positionals);
  // A folder that the user names may hold other files.
  if (values.out === undefined) rmSync(out, { recursive: true, force: true });
  await writeLabPages(labPages, out);
  writeFileSync(join(out, 'playground.html'), writePlayground());
  await writeSearch(await writeManual(labPages, out), labPages, out);
  console.log(`Open ${join(out, 'index.html')}`);
} catch (error) {
  const { message, originalError } = error as Error & { originalError?: Error };
  console.error(`The site was not built: ${originalError?.message ?? message}`);
  process.exitCode = 1;
}
