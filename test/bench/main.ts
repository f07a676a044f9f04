/**
 * Measures the built package and prints a Markdown table of medians for each part, or with `--json` every value.
 * It exits with 1 if a figure misses its limit. `--write` measures the parts of docs/figures.md, and writes its tables.
 *
 *   npm run bench [-- PART ...] [--runs N] [--package DIR] [--json]
 *   npm run bench -- --write [--from FILE]
 */
import { cpus, loadavg } from 'node:os';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { root } from '../support/root.ts';
import { withBench } from './cluster.ts';
import { listMissedLimits, type Figure } from './measure.ts';
import { parts, type PartName } from './parts.ts';
import { formatSpreads } from './tables.ts';
import { writePage } from './write-page.ts';

// Each Node.js reads these certificates when it starts. That slows a bare process too, and so flatters the ratios.
delete process.env['NODE_EXTRA_CA_CERTS'];
// Debian puts nginx and HAProxy there, outside the path of most users.
process.env['PATH'] += ':/usr/sbin';

const names = Object.keys(parts) as PartName[];
const {
  positionals,
  values: options,
  tokens,
} = parseArgs({
  tokens: true,
  allowPositionals: true,
  options: {
    runs: { type: 'string', default: '5' },
    package: { type: 'string', default: root },
    json: { type: 'boolean', default: false },
    write: { type: 'boolean', default: false },
    from: { type: 'string' },
  },
});
const runs = Number(options.runs);
const unknown = positionals.filter((name) => !names.includes(name as PartName));
const ofPage = tokens.filter((token) => token.kind === 'option' && ['write', 'from'].includes(token.name));
// The page always comes from the same parts and runs.
const isMixed = ofPage.length > 0 && (!options.write || ofPage.length < tokens.length);

if (isMixed || unknown.length > 0 || !Number.isInteger(runs) || runs < 1) {
  console.error(
    `usage: npm run bench [-- PART ...] [--runs N] [--package DIR] [--json]\n       npm run bench -- --write [--from FILE]\nparts: ${names.join(', ')}`,
  );
  process.exitCode = 3;
} else if (options.write) {
  await writePage(options.from).catch((error: unknown) => {
    console.error(error instanceof Error ? error.message : error);
    process.exitCode = 1;
  });
} else {
  const loadBefore = loadavg()[0]!;
  const figures = await measure(
    names.filter((name) => positionals.length === 0 || positionals.includes(name)),
  );
  const machine = {
    node: process.version,
    cores: cpus().length,
    cpu: cpus()[0]?.model ?? 'unknown',
    // The load of the minute before, which this run does not cause.
    loadBefore,
    loadAfter: loadavg()[0]!,
  };
  if (options.json) console.log(JSON.stringify({ schema: 'replab.bench/1', machine, figures }));
  else {
    const { node, cores, cpu, loadAfter } = machine;
    console.log(
      `Node.js ${node}, ${cores} × ${cpu}, load ${loadBefore.toFixed(1)} before and ${loadAfter.toFixed(1)} after.`,
    );
  }
  for (const sentence of listMissedLimits(figures)) {
    console.error(sentence);
    process.exitCode = 1;
  }
}

async function measure(wanted: readonly PartName[]): Promise<readonly Figure[]> {
  return await withBench(resolve(options.package), async (bench) => {
    const figures: Figure[] = [];
    for (const name of wanted) {
      console.error(`measuring ${name} …`);
      const measured = await parts[name](bench, runs);
      // A whole run is long, and a part that fails must not lose the earlier ones.
      if (!options.json) console.log(`## ${name}\n\n${formatSpreads(measured)}\n`);
      figures.push(...measured);
    }
    return figures;
  });
}
