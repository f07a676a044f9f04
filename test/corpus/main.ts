/** `npm run score`: see README.md. */
import { resolve } from 'node:path';
import { Command } from 'commander';
import { root } from '../support/root.ts';
import { listPairs, variants } from './pair.ts';
import { type Result, summarize, sweepProgram } from './score.ts';

const command = new Command('npm run score --')
  .argument(
    '[filter...]',
    'sweep only the programs whose ENGINE/NAME:bug or ENGINE/NAME:fix contains one of these',
  )
  .option('--package <dir>', 'the built replab to score', root)
  .option('--jobs <n>', 'sweeps at a time', Number, 2)
  .option('--out <dir>', "keep each sweep's JSON there")
  .parse();
const { package: packageDir, jobs, out } = command.opts<{ package: string; jobs: number; out?: string }>();
if (!Number.isInteger(jobs) || jobs < 1) command.error('--jobs needs a whole number of at least 1');

const all = listPairs().flatMap((name) =>
  variants.map((variant) => ({ name, variant, id: `${name}:${variant}` })),
);
const filters = command.args;
for (const filter of filters)
  if (!all.some(({ id }) => id.includes(filter))) command.error(`no program matches ${filter}`);
const chosen = all.filter(({ id }) => filters.length === 0 || filters.some((filter) => id.includes(filter)));

const results: Result[] = [];
const queue = chosen.values();
async function sweepQueue(): Promise<void> {
  for (const { name, variant, id } of queue) {
    const start = Date.now();
    const result = await sweepProgram(name, variant, { packageDir: resolve(packageDir), outDir: out });
    results.push(result);
    const seconds = Math.round((Date.now() - start) / 1000);
    const outcome = result.exit === 'error' ? 'error' : `exit ${result.exit}`;
    console.error(`${results.length}/${chosen.length}  ${id}  ${outcome}  ${seconds} s  ${result.reason}`);
  }
}
await Promise.all(Array.from({ length: jobs }, sweepQueue));

const { text, meetsGoal } = summarize(results);
console.log(text);
process.exitCode = meetsGoal ? 0 : 1;
