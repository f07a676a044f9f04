import { execFileSync } from 'node:child_process';
import type { Bench } from './cluster.ts';
import { seriesOf, type Figure } from './measure.ts';

const shortCommands: Readonly<Record<string, readonly string[]>> = {
  '`get`': ['get', 'x'],
  '`put`': ['put', 'x', '2'],
  '`status`': ['status'],
  '`version`': ['version'],
  'a completion in the shell': ['__complete', 'bash', ' @=:', 'replab kill @le'],
};

/** Short commands as whole processes, in turn with a Node.js that does nothing. */
export async function commands(bench: Bench, runs: number): Promise<readonly Figure[]> {
  return await bench.withCluster(3, async (name) => {
    await bench.replab('put', '-c', name, 'x', '1');
    const env = { ...bench.env, REPLAB_CLUSTER: name };
    // The work of execa would add to both times, and so make the ratio look better.
    const time = (program: string, args: readonly string[]): number => {
      const start = performance.now();
      execFileSync(program, args, { env, stdio: 'pipe' });
      return performance.now() - start;
    };
    const rounds = Array.from({ length: runs * 10 }, () => ({
      bare: time(process.execPath, ['-e', '0']),
      times: Object.values(shortCommands).map((args) => time(bench.program, args)),
    }));
    return Object.keys(shortCommands).map((title, at): Figure => ({
      name: title,
      unit: 'ms',
      values: rounds.map(({ times }) => times[at]!),
      beside: [seriesOf('`node -e 0`', rounds, 'bare')],
    }));
  });
}
