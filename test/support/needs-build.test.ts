import { writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { needsBuild } from './needs-build.ts';
import { root } from './root.ts';
import { tempDir } from './until.ts';

/** Whether a test needs the build if its helper has this code. `ROOT` stands for the path of the repository. */
function needsBuildWith(code: string): boolean {
  const dir = tempDir();
  writeFileSync(join(dir, 'helper.ts'), code.replace('ROOT', relative(dir, root)));
  writeFileSync(join(dir, 'a.test.ts'), `import { a } from './helper.ts';`);
  return needsBuild([join(dir, 'a.test.ts')]);
}

test.for([
  `import { execa } from 'execa';`,
  `import { fork } from 'node:child_process';`,
  `import { Cluster } from 'replab';`,
  `new URL('../dist/proxy.js', import.meta.url);`,
  `const PATH = join(root, 'bin');`,
  `import { copyPackage } from 'ROOT/test/support/copy-package.ts';`,
  `import { a } from 'ROOT/bin/library.mjs';`,
])('a build precedes a test that reaches %s', (code) => {
  expect(needsBuildWith(code)).toBe(true);
});

test.for([
  `import { ReplabError } from 'ROOT/src/cluster/control/errors/errors.ts';`,
  `import { a } from 'ROOT/src/engines/replab/hosting.ts';`,
  '// It reads nothing in `dist/`.',
])('no build precedes a test that reaches only %s', (code) => {
  expect(needsBuildWith(code)).toBe(false);
});
