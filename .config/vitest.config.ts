import { availableParallelism } from 'node:os';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { longLimitMs, testLimitMs } from '../test/support/limits.ts';
import { longestFirst, longFiles, testFiles } from './test/suites.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

/** A long file that starts last would run alone at the end, and leave a core idle. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => {
      const place = longestFirst.indexOf(relative(root, moduleId));
      return place === -1 ? longestFirst.length : place;
    };
    // oxlint-disable-next-line unicorn/no-array-sort -- This is the method of vitest, and not that of an array.
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}

export default defineConfig({
  root,
  test: {
    globalSetup: ['test/support/built.ts', 'test/support/leftovers.ts'],
    setupFiles: ['test/support/built-entries.ts'],
    testTimeout: testLimitMs,
    hookTimeout: testLimitMs,
    expect: { poll: { timeout: longLimitMs } },
    // Tests with clusters often wait, so one file for each core would leave cores idle. With more files than these, the
    // processes queue for a core until timeouts fire.
    maxWorkers: Math.min(Math.ceil(1.5 * availableParallelism()), 12),
    sequence: { sequencer: LongestFirst },
    // To start a process and load its modules costs more than most files do.
    isolate: false,
    unstubEnvs: true,
    // Node.js loads the files itself. Vite would turn each use of an import into a call, which slows the simulator down.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    projects: [
      { extends: true, test: { name: 'unit', ...testFiles.unit } },
      { extends: true, test: { name: 'seeds', ...testFiles.seeds } },
      { extends: true, test: { name: 'e2e', ...testFiles.e2e, maxConcurrency: 2 } },
      {
        extends: true,
        test: { name: 'serial', ...testFiles.serial, maxWorkers: 1, sequence: { groupOrder: 1 } },
      },
      // After the seeds of a long run, which take all cores.
      { extends: true, test: { name: 'long', include: longFiles, sequence: { groupOrder: 2 } } },
    ],
  },
});
