import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { expectSample } from '../../house/samples.ts';
import { read } from '../../house/sources.ts';
import { tempDir } from '../../support/until.ts';
import { shell } from '../replab.ts';

test('the node of own-nodes.md fails `one-node` with the verdict that challenges.md shows', async () => {
  const cwd = tempDir();
  const [, program] = /^cat > node\.mjs <<'END'\n(.*?)^END$/ms.exec(read('docs/own-nodes.md'))!;
  writeFileSync(join(cwd, 'node.mjs'), program!);

  const { exit, stdout } = await shell().run(['challenge', 'one-node', '--', process.execPath, 'node.mjs'], {
    cwd,
  });

  // A write that times out on a busy machine is repeated with the next value.
  expectSample('docs/challenges.md', 'A crash lost a value', stdout, ['k100=2']);
  expect(exit).toBe(1);
});
