import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { CheckReport } from '../../src/verify/checkers/check-report.ts';
import { checkers } from '../../src/verify/checkers/checkers.ts';
import type { Bench } from './cluster.ts';
import { stringHistory } from './histories.ts';
import { gnuTime, measureProcess, repeat, seriesOf, type Figure, type ProcessCost } from './measure.ts';
import { present } from './peers.ts';
import { writeHistory } from '../verify/history/write-history.ts';

/** `check` as a whole process, on the history of a real load and on one that is hard to search. */
export async function checkCost(bench: Bench, runs: number): Promise<readonly Figure[]> {
  if (present([gnuTime]).size === 0) return [];
  const dir = mkdtempSync(join(tmpdir(), 'rl-bench-'));
  const [load, strings] = [join(dir, 'load.ndjson'), join(dir, 'strings.ndjson')];
  try {
    const loaded = await bench.withCluster(3, async (name) => {
      const words = `load register -c ${name} --ops 200000 --rate max --timeout 10m --json`.split(' ');
      const cost = await measureProcess(bench.program, words, bench.env);
      if (cost.exit !== 0) throw new Error(cost.stdout + cost.stderr);
      copyFileSync((JSON.parse(cost.stdout) as { readonly history: string }).history, load);
      return cost;
    });
    writeFileSync(strings, writeHistory(stringHistory(2000, 50, ['1', '6', '7', '9']).operations));
    const all = checkers.map(({ name }) => name).join(',');
    const long = await repeat(runs, () => runCheck(bench, [load, '--as', all, '--budget', '5m']));
    const hard = await repeat(runs, () => runCheck(bench, [strings, '--as', 'linearizable']));
    return [
      ...figuresOf('200,000 operations, all claims', long, loaded),
      ...figuresOf('2,000 operations on strings, linearizability', hard, null),
    ];
  } finally {
    rmSync(dir, { recursive: true });
  }
}

interface CheckRun {
  readonly ms: number;
  readonly mb: number;
  readonly verdicts: string;
}

/** A history that no load has made has no peer, so its figures are details. */
function figuresOf(what: string, results: readonly CheckRun[], load: ProcessCost | null): readonly Figure[] {
  const verdicts = [...new Set(results.map((result) => result.verdicts))].join(' or ');
  const besideLoad = (field: 'ms' | 'mb'): Partial<Figure> =>
    load === null ? { isDetail: true } : { beside: [seriesOf('the `load` that made them', [load], field)] };
  return [
    { ...seriesOf(`\`check\` of ${what} (${verdicts})`, results, 'ms'), unit: 'ms', ...besideLoad('ms') },
    { ...seriesOf('its peak memory', results, 'mb'), unit: 'MB', ...besideLoad('mb') },
  ];
}

/** Also counts the verdicts, because a check that gives up is fast too. */
async function runCheck({ program, env }: Bench, args: readonly string[]): Promise<CheckRun> {
  const { ms, mb, exit, stdout, stderr } = await measureProcess(program, ['check', ...args, '--json'], env);
  if (exit === undefined || exit > 2) throw new Error(stdout + stderr);
  const { claims } = JSON.parse(stdout) as CheckReport;
  const verdicts = Array.from(
    Map.groupBy(claims, ({ verdict }) => verdict),
    ([verdict, { length }]) => `${length} ${verdict}`,
  );
  return { ms, mb, verdicts: verdicts.join(', ') };
}
