import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { longLimitMs, testLimitMs } from '../test/support/limits.ts';
import { createAdmittingPool } from './test/admission.ts';
import { longestFirst, testFiles } from './test/suites.ts';
import { cores, maxFilesAtOnce, needsIdleMachine, weigh } from './test/weights.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

/**
 * A file that runs alone comes first, when it need not wait for others to end. The longest follow, because a long file
 * that starts last would leave a core idle. Then files of one weight go together, as those fill the cores best.
 */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => {
      const file = relative(root, moduleId);
      if (needsIdleMachine(file)) return -1;
      if (longestFirst.includes(file)) return longestFirst.indexOf(file);
      return longestFirst.length + 1 / weigh(file);
    };
    // oxlint-disable-next-line unicorn/no-array-sort -- This is the method of vitest, and not that of an array.
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}

export default defineConfig({
  root,
  test: {
    globalSetup: ['test/support/built.ts', 'test/support/leftovers.ts'],
    setupFiles: ['test/support/built-entries.ts', 'test/support/tsx-loader.ts'],
    testTimeout: testLimitMs,
    hookTimeout: testLimitMs,
    expect: { poll: { timeout: longLimitMs } },
    pool: createAdmittingPool(cores, weigh),
    maxWorkers: maxFilesAtOnce,
    tags: [
      { name: 'full', description: 'Only the full run and the areas take this test.' },
      { name: 'commit', description: 'Each commit takes this test, although it inherits the tag full.' },
    ],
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
    ],
  },
});
