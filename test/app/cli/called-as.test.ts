import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { calledAs, pageTypedAs, withCommand } from '../../../src/app/cli/called-as.ts';
import { tempDir } from '../../support/until.ts';

test('suggested commands begin with what the user’s shell can start', () => {
  const home = tempDir();
  const clone = join(home, 'my clone');
  const bin = join(clone, 'bin');
  const npm = join(home, 'node_modules/.bin');
  for (const dir of [bin, npm]) {
    mkdirSync(dir, { recursive: true });
    writeFileSync(join(dir, 'replab'), '');
    chmodSync(join(dir, 'replab'), 0o755);
  }
  const program = join(bin, 'replab');
  const from = (cwd: string | null, env: Record<string, string>): string => calledAs({ env, cwd, program });

  expect(from(home, { PATH: `/nowhere:${bin}` })).toBe('replab');
  expect(from(clone, { PATH: '/nowhere' })).toBe('bin/replab');
  expect(from(home, { PATH: '/nowhere' })).toBe(`'my clone/bin/replab'`);
  expect(from(null, { PATH: '/nowhere' })).toBe(`'${program}'`);
  // npm has put its folder on the path of this process; the shell of the user does not have it there.
  const byNpm = { PATH: `${npm}:/nowhere`, npm_execpath: '/npm' };
  expect(from(home, { ...byNpm, npm_command: 'exec' })).toBe('npx replab');
  expect(from(clone, { ...byNpm, npm_command: 'run-script' })).toBe('bin/replab');
});

test('command lines in backquotes are changed, and nothing else', () => {
  const text = 'replab is up: see `replab status`, but not ` ```replab fix `.';
  expect(withCommand(text, 'npx replab')).toBe(
    'replab is up: see `npx replab status`, but not ` ```replab fix `.',
  );
  expect(withCommand(text, '')).toBe('replab is up: see `status`, but not ` ```replab fix `.');
});

test('in a page, the lines of its blocks of code are command lines too', () => {
  const page =
    'replab is here: `replab up`.\n\n```sh\nreplab get x --json | replab expect x\n```\nreplab ends.';
  expect(pageTypedAs(page, 'npx replab')).toBe(
    'replab is here: `npx replab up`.\n\n```sh\nnpx replab get x --json | npx replab expect x\n```\nreplab ends.',
  );
});

test('a Markdown file in a page, and the names of its blocks, stay as they are', () => {
  const page = '````\n```replab goal\nexpect x\n```\n````\nWrite a `replab goal` block.';
  expect(pageTypedAs(page, 'npx replab')).toBe(page);
});
