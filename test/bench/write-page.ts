/** `--write`: measures the parts of docs/figures.md, saves their values after each part, and writes all tables or none. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { root } from '../support/root.ts';
import { withBench } from './cluster.ts';
import {
  fillPage,
  fillReadme,
  pageParts,
  requireFigures,
  requireMarks,
  type PageRun,
} from './figures-page.ts';
import { timed, type Figure } from './measure.ts';
import { parts, type PartName } from './parts.ts';
import { readSetting, type Setting } from './setting.ts';
import { formatSpreads } from './tables.ts';

const pagePath = join(root, 'docs/figures.md');
const readmePath = join(root, 'README.md');

/** `from` is the file of a run that has already begun. */
export async function writePage(from: string | undefined): Promise<void> {
  requireMarks(readFileSync(pagePath, 'utf8'));
  const begun: PageRun =
    from === undefined
      ? { setting: await readSetting(), figures: {} }
      : (JSON.parse(readFileSync(from, 'utf8')) as PageRun);
  if (from !== undefined && listLacking(begun).length > 0)
    requireSameSetting(begun.setting, await readSetting());
  const file = from ?? join(mkdtempSync(join(tmpdir(), 'rl-figures-')), 'values.json');
  console.error(`The values are in ${file}.`);
  const measurePart = (name: PartName, runs: number): Promise<readonly Figure[]> =>
    withBench(root, (bench) => parts[name](bench, runs));
  const run = await completeRun(begun, file, measurePart, console.error);
  const page = fillPage(readFileSync(pagePath, 'utf8'), run);
  const readme = readFileSync(readmePath, 'utf8');
  const newReadme = fillReadme(readme, run);
  writeFileSync(pagePath, page);
  if (newReadme !== readme) writeFileSync(readmePath, newReadme);
  console.error(
    `Wrote docs/figures.md${newReadme === readme ? '; README.md is unchanged' : ' and README.md'}.`,
  );
}

/** Measures the parts that the run lacks. A part that fails does not stop the others, but rejects the whole. */
export async function completeRun(
  begun: PageRun,
  file: string,
  measurePart: (name: PartName, runs: number) => Promise<readonly Figure[]>,
  report: (text: string) => void,
): Promise<PageRun> {
  const figures = { ...begun.figures };
  const run = { ...begun, figures };
  const save = (): void => writeFileSync(file, JSON.stringify(run));
  const lacking = listLacking(run);
  const startMs = performance.now();
  save();
  for (const [at, [name, runs]] of lacking.entries()) {
    report(`${at + 1} of ${lacking.length}: measuring ${name} …`);
    try {
      const { ms, value } = await timed(() => measurePart(name, runs));
      requireFigures(name, value);
      figures[name] = value;
      save();
      const minutes = ((performance.now() - startMs) / 60_000).toFixed(1);
      report(`\n${formatSpreads(value)}\n\n${name} took ${Math.round(ms / 1000)} s; ${minutes} min so far.`);
    } catch (error) {
      report(`${name} FAILED: ${error instanceof Error ? error.stack : String(error)}`);
    }
  }
  const failed = listLacking(run).map(([name]) => name);
  if (failed.length === 0) return run;
  throw new Error(
    `No page was written, because these parts failed: ${failed.join(', ')}. This command measures only them:\n` +
      `npm run bench -- --write --from ${file}`,
  );
}

export function requireSameSetting(begun: Setting, now: Setting): void {
  const changed = (Object.keys(now) as (keyof Setting)[]).filter(
    (key) => !isDeepStrictEqual(begun[key], now[key]),
  );
  if (changed.length > 0)
    throw new Error(
      `The run cannot go on, because these have changed: ${changed.join(', ')}. Leave out --from.`,
    );
}

function listLacking({ figures }: PageRun): typeof pageParts {
  return pageParts.filter(([name]) => figures[name] === undefined);
}
