import { copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { codeBlocksOf } from '../house/markdown.ts';
import { read } from '../house/sources.ts';
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';
import { shell } from './replab.ts';

/** A reader needs longer for a line than the election timeout of 1.5 s, and the results must not depend on that. */
const typing = 'sleep 2';

/** A clone that is installed already. Its setup.sh is empty, so that no test replaces the files that the others run. */
function installedClone(): string {
  const clone = tempDir();
  mkdirSync(join(clone, '.config'));
  for (const file of ['package.json', '.config/demo.sh']) copyFileSync(join(root, file), join(clone, file));
  writeFileSync(join(clone, '.config/setup.sh'), '');
  symlinkSync(join(root, 'bin'), join(clone, 'bin'));
  return clone;
}

test('the commands of the README work from top to bottom, at human speed', { timeout: 180_000 }, async () => {
  const blocks = codeBlocksOf('README.md', 'sh');
  expect(read('README.md').match(/^```/gm), 'every block is run').toHaveLength(2 * blocks.length);
  const lines = blocks.join('').trimEnd().split('\n');
  const script = lines.map((line) => `echo '>>> ${line}'\n${line}`).join(`\n${typing}\n`);
  const { env, json } = shell();
  const { exitCode, stdout } = await execa('bash', ['-ec', `exec 2>&1\n${script}`], {
    cwd: installedClone(),
    // The README itself has to make `replab` a command.
    env: { ...env, PATH: process.env['PATH'] },
    extendEnv: false,
    input: '',
    reject: false,
  });
  expect(exitCode, stdout).toBe(0);

  const outputOf = (start: string): string | undefined =>
    stdout.split(/^>>> /m).find((part) => part.startsWith(start));
  const course = lines.find((line) => line.startsWith('replab lab next'));
  expect(outputOf('npm run demo')).toMatch(/^hello$/m);
  expect(outputOf('npm run demo')?.trimEnd().split('\n').at(-1)).toBe(`  ${course}`);
  expect(outputOf('replab put seat Alice')).toMatch(/^ok 1@n1\//m);
  expect(outputOf('replab put seat Bob')).toMatch(/^ok 2@n2\//m);
  expect(outputOf('replab heal')).toContain('1 acknowledged write is lost');
  expect(outputOf('replab heal')).toContain('the leader already lacked this write before this command');
  expect(await json('ls')).toMatchObject({ clusters: [] });
});
