import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import type { CheckReport } from '../../src/verify/checkers/check-report.ts';
import { checkers } from '../../src/verify/checkers/checkers.ts';
import { writeHistory } from '../../src/verify/history/write-history.ts';
import type { Bench } from './cluster.ts';
import { stringHistory } from './histories.ts';
import { repeat, seriesOf, timed, type Figure, type Series } from './measure.ts';

export const gnuTime = '/usr/bin/time';

/** `check` as a whole process, on the history of a real load and on one that is hard to search. */
export async function checkCost(bench: Bench, runs: number): Promise<readonly Figure[]> {
  if ((await execa(gnuTime, ['--version'], { reject: false })).failed) {
    console.error('  no GNU time here: it is skipped');
    return [];
  }
  const dir = mkdtempSync(join(tmpdir(), 'rl-bench-'));
  const [load, strings] = [join(dir, 'load.ndjson'), join(dir, 'strings.ndjson')];
  try {
    const loadMs = await bench.withCluster(3, async (name) => {
      const { ms, value } = await timed(() =>
        bench.replab(...`load register -c ${name} --ops 200000 --rate max --timeout 10m`.split(' ')),
      );
      copyFileSync((JSON.parse(value) as { readonly history: string }).history, load);
      return ms;
    });
    writeFileSync(strings, writeHistory(stringHistory(2000, 50, ['1', '6', '7', '9']).operations));
    const all = checkers.map(({ name }) => name).join(',');
    const long = await repeat(runs, () => runCheck(bench, [load, '--as', all, '--budget', '5m']));
    const hard = await repeat(runs, () => runCheck(bench, [strings, '--as', 'linearizable']));
    return [
      ...figuresOf('200,000 operations, all claims', long, [
        { name: 'the `load` that made them', values: [loadMs] },
      ]),
      ...figuresOf('2,000 operations on strings, linearizability', hard, []),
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

function figuresOf(what: string, results: readonly CheckRun[], beside: readonly Series[]): readonly Figure[] {
  const verdicts = [...new Set(results.map((result) => result.verdicts))].join(' or ');
  return [
    { ...seriesOf(`\`check\` of ${what} (${verdicts})`, results, 'ms'), unit: 'ms', beside },
    { ...seriesOf('its peak memory', results, 'mb'), unit: 'MB' },
  ];
}

/** Also counts the verdicts, because a check that gives up is fast too. */
async function runCheck({ program, env }: Bench, args: readonly string[]): Promise<CheckRun> {
  const { ms, value } = await timed(() =>
    execa(gnuTime, ['-f', '%M', program, 'check', ...args, '--json'], {
      env,
      extendEnv: false,
      reject: false,
    }),
  );
  if (value.exitCode === undefined || value.exitCode > 2) throw new Error(value.message);
  const { claims } = JSON.parse(value.stdout) as CheckReport;
  const verdicts = Array.from(
    Map.groupBy(claims, ({ verdict }) => verdict),
    ([verdict, { length }]) => `${length} ${verdict}`,
  );
  return { ms, mb: (Number(value.stderr.split('\n').at(-1)) * 1024) / 1e6, verdicts: verdicts.join(', ') };
}
