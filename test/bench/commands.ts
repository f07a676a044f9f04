import { execFileSync } from 'node:child_process';
import type { Bench } from './cluster.ts';
import type { Figure } from './measure.ts';

const shortCommands: Readonly<Record<string, readonly string[]>> = {
  '`get x`': ['get', 'x'],
  '`put x 2`': ['put', 'x', '2'],
  '`status`': ['status'],
  '`version`': ['version'],
  'a tab: `replab kill @le`': ['__complete', 'bash', ' @=:', 'replab kill @le'],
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
    return Object.entries(shortCommands).flatMap(([title, args]): Figure[] => {
      const pairs = Array.from({ length: runs * 10 }, () => ({
        bare: time(process.execPath, ['-e', '0']),
        ms: time(bench.program, args),
      }));
      return [
        { name: title, unit: 'ms', values: pairs.map(({ ms }) => ms) },
        { name: '… / `node -e 0`', unit: 'x', values: pairs.map(({ ms, bare }) => ms / bare) },
      ];
    });
  });
}
