import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';

const root = fileURLToPath(new URL('..', import.meta.url));

/** `unit`: folders on their own, real processes and files included. `e2e`: the built package, as people run it. */
export default defineConfig({
  root,
  test: {
    globalSetup: ['test/support/built.ts', 'test/support/leftovers.ts'],
    // A wait in a test has a limit of its own, and says what it waited for. This limit is for a test that hangs: it
    // must not come first, however busy the machine is.
    testTimeout: 60_000,
    hookTimeout: 60_000,
    projects: [
      {
        extends: true,
        test: {
          name: 'unit',
          include: ['test/**/*.test.ts'],
          alias: [
            {
              find: /^\.{1,2}\/(.*\/)?entries\.ts$/,
              replacement: join(root, 'test/support/built-entries.ts'),
            },
          ],
          // Errors of such a process name lines of src/.
          env: { NODE_OPTIONS: '--enable-source-maps' },
          // Starting a process and its modules for each of 170 files cost more than many files do.
          isolate: false,
          unstubEnvs: true,
          // The examples are projects of their own: test/e2e/package.test.ts runs them.
          exclude: ['test/e2e/**', 'test/example/**', 'test/example-apps/**', '**/*.seeds.test.ts'],
        },
      },
      { extends: true, test: { name: 'seeds', include: ['test/**/*.seeds.test.ts'], testTimeout: 300_000 } },
      { extends: true, test: { name: 'e2e', include: ['test/e2e/**/*.test.ts'] } },
    ],
  },
});
