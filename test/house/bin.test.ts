import { cpSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { minNodeVersion } from '../../bin/needs.js';
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';

function writeScript(path: string, lines: string): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `#!/bin/sh\n${lines}\n`, { mode: 0o755 });
  return path;
}

/** Writes a `node` that claims a version, and is this Node.js otherwise. */
function writeNode(dir: string, version: string): string {
  const claim = `Object.defineProperty(process.versions, "node", { value: "${version}" })`;
  const line = `exec '${process.execPath}' --import 'data:text/javascript,${claim}' "$@"`;
  return writeScript(join(dir, 'node'), line);
}

/** A clone whose name has a space. Its command line prints its version of Node.js and its arguments. */
function setUp(versionOnPath: string) {
  const home = tempDir();
  const clone = join(home, 'my replab');
  for (const path of [
    'bin',
    'package.json',
    '.config/check-node.sh',
    '.config/prepare.sh',
    '.config/setup.sh',
  ])
    cpSync(join(root, path), join(clone, path), { recursive: true });
  writeScript(join(clone, 'dist/cli.cjs'), 'console.log(process.versions.node, process.argv.slice(2))');
  const node = writeNode(join(home, 'path'), versionOnPath);

  const PATH = `${join(clone, 'node_modules/.bin')}:${dirname(node)}:/usr/bin:/bin`;
  const run = (words: readonly string[], env = {}) =>
    execa(words[0]!, words.slice(1), { cwd: clone, env: { PATH, ...env }, extendEnv: false, reject: false });
  return { home, clone, replab: join(clone, 'bin/replab'), run };
}

const refusalOf = (version: string): string =>
  `replab needs Node.js ${minNodeVersion} or newer, but ${process.execPath} is ${version}.`;

test.for([minNodeVersion, '26.100.0', '100.0.0'])(
  'Node.js %s runs it, also through a link',
  async (version) => {
    const { home, replab, run } = setUp(version);
    symlinkSync(replab, join(home, 'link'));
    expect(await run([join(home, 'link'), '--', 'a b'])).toMatchObject({
      exitCode: 0,
      stdout: `${version} [ '--', 'a b' ]`,
      stderr: '',
    });
  },
);

test.for(['24.21.0', '26.9.0', '26.15.0'])('each way in refuses Node.js %s', async (version) => {
  const { replab, run } = setUp(version);
  const advice = ': install a newer one, and put it on the PATH or set REPLAB_NODE to it.';
  expect(await run([replab])).toMatchObject({
    exitCode: 7,
    stdout: '',
    stderr: refusalOf(version).slice(0, -1) + advice,
  });
  for (const words of [
    ['sh', '.config/setup.sh'],
    ['sh', '.config/prepare.sh'],
  ])
    expect(await run(words)).toMatchObject({ exitCode: 7, stdout: '', stderr: refusalOf(version) });
  expect((await run(['node', 'bin/library.mjs'])).stderr).toContain(`Error: ${refusalOf(version)}`);
});

test('REPLAB_NODE serves where the PATH has an old Node.js, or none', async () => {
  const { home, replab, run } = setUp('20.1.0');
  const REPLAB_NODE = writeNode(join(home, 'my node'), '27.0.0');
  expect((await run([replab], { REPLAB_NODE })).stdout).toBe('27.0.0 []');
  expect((await run([replab], { REPLAB_NODE, PATH: home })).stdout).toBe('27.0.0 []');
  expect(await run([replab], { PATH: home })).toMatchObject({
    exitCode: 7,
    stderr: expect.stringContaining('cannot find node'),
  });
});

test.for(['missing', 'empty', 'true', 'path'])(
  'a REPLAB_NODE that is no Node.js is refused: %s',
  async (name) => {
    const { home, replab, run } = setUp(minNodeVersion);
    writeFileSync(join(home, 'empty'), '', { mode: 0o755 });
    writeScript(join(home, 'true'), '');
    // As in a program under `replab run` that names another Node.js.
    const env = { REPLAB_NODE: join(home, name), REPLAB_CHECKED_NODE: process.execPath };
    expect(await run([replab], env)).toMatchObject({
      exitCode: 7,
      stderr: `replab needs Node.js, but REPLAB_NODE is ${env.REPLAB_NODE}, which does not run as Node.js.`,
    });
  },
);

test('without a build, the command and the library say what to do', async () => {
  const { clone, replab, run } = setUp(minNodeVersion);
  rmSync(join(clone, 'dist'), { recursive: true });
  const message = 'replab is not built: install it without --ignore-scripts.';
  expect(await run([replab])).toMatchObject({ exitCode: 7, stderr: message });
  expect((await run(['node', 'bin/library.mjs'])).stderr).toContain(`Error: ${message}`);
});

test('bin/library.mjs has all that the library exports', async () => {
  const listExports = async (path: string): Promise<string[]> =>
    Object.keys((await import(join(root, path))) as object).toSorted();
  expect(
    await listExports('bin/library.mjs'),
    'Repeat each export of the library in bin/library.mjs',
  ).toEqual(await listExports('dist/library.js'));
});

// With a bare major version, setup-node may take an older release from the runner's cache.
test('each workflow asks for a Node.js that is new enough', async () => {
  const args = ['grep', '-hoE', 'node-version: [^ ]+', '--', '.github', 'README.md', 'docs'];
  const { stdout } = await execa('git', args, { cwd: root, lines: true });
  expect(
    new Set(stdout),
    `Write \`node-version: ^${minNodeVersion}\` in .github/, README.md and docs/`,
  ).toEqual(new Set([`node-version: ^${minNodeVersion}`]));
});
