import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import type { CheckReport } from '../../src/verify/checkers/check-report.ts';
import { checkers } from '../../src/verify/checkers/checkers.ts';
import { writeHistory } from '../../src/verify/history/write-history.ts';
import type { Bench } from './cluster.ts';
import { stringHistory } from './histories.ts';
import { repeat, timed, type Figure } from './measure.ts';

const gnuTime = '/usr/bin/time';

/** `check` as a whole process, on the history of a real load and on one that is hard to search. */
export async function checkCost(bench: Bench, runs: number): Promise<readonly Figure[]> {
  if ((await execa(gnuTime, ['--version'], { reject: false })).failed) {
    console.error('  no GNU time here: it is skipped');
    return [];
  }
  const dir = mkdtempSync(join(tmpdir(), 'rl-bench-'));
  const [load, strings] = [join(dir, 'load.ndjson'), join(dir, 'strings.ndjson')];
  const measure = async (what: string, ...args: readonly string[]): Promise<readonly Figure[]> => {
    const results = await repeat(runs, () => runCheck(bench, args));
    const name = `\`check\` of ${what} (${[...new Set(results.map(({ verdicts }) => verdicts))].join(' or ')})`;
    return [
      { name, unit: 'ms', values: results.map(({ ms }) => ms) },
      { name: `${name}: peak memory`, unit: 'MB', values: results.map(({ mb }) => mb) },
    ];
  };
  try {
    await bench.withCluster(3, async (name) => {
      const report = await bench.replab(
        ...`load register -c ${name} --ops 200000 --rate max --timeout 10m`.split(' '),
      );
      copyFileSync((JSON.parse(report) as { readonly history: string }).history, load);
    });
    writeFileSync(strings, writeHistory(stringHistory(2000, 50, ['1', '6', '7', '9']).operations));
    const all = checkers.map(({ name }) => name).join(',');
    return [
      ...(await measure('a load of 200,000 operations, all claims', load, '--as', all, '--budget', '5m')),
      ...(await measure('2,000 operations of 50 clients on strings', strings, '--as', 'linearizable')),
    ];
  } finally {
    rmSync(dir, { recursive: true });
  }
}

/** Also counts the verdicts, because a check that gives up is fast too. */
async function runCheck({ program, env }: Bench, args: readonly string[]) {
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
