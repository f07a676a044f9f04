import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, test } from 'vitest';
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { shell } from './replab.ts';

/** The package as `npm publish` would publish it, installed in an empty folder without a registry. */
const installed = { tarball: '', bin: '', size: 0, files: [] as readonly string[] };

/** With this Node.js first: the package brings none. */
const PATH = `${dirname(process.execPath)}:${process.env['PATH']}`;

interface Packed {
  readonly filename: string;
  readonly size: number;
  readonly files: readonly { readonly path: string }[];
}

beforeAll(async () => {
  // Not `tempDir`, which ends with a test: this folder serves all tests of the file.
  const dir = mkdtempSync(join(tmpdir(), 'rl-package-'));
  await execa('npm', ['run', '--silent', 'declarations'], { cwd: root });
  const { stdout } = await execa('npm', ['pack', '--ignore-scripts', '--json', '--pack-destination', dir], {
    cwd: root,
  });
  const [packed] = JSON.parse(stdout) as readonly Packed[];
  await execa('npm', ['install', '--offline', '--no-audit', '--no-fund', join(dir, packed!.filename)], {
    cwd: dir,
  });
  installed.tarball = join(dir, packed!.filename);
  installed.bin = join(dir, 'node_modules/.bin/replab');
  installed.size = packed!.size;
  installed.files = packed!.files.map(({ path }) => path);
  return () => rmSync(dir, { recursive: true });
});

describe('the package', () => {
  test('runs a cluster from where it was installed', async () => {
    const { env } = shell();
    const replab = (...args: readonly string[]) =>
      execa(installed.bin, args, { env: { ...env, PATH }, extendEnv: false, cwd: tempDir() });
    await replab('up', '--nodes', '2', '--sync', '1');
    await replab('put', 'x', '1');
    expect((await replab('get', 'x', '--read', 'n2')).stdout).toBe('1');
    expect((await replab('down')).stdout).toContain('none is left');
  });

  test('is a library: the example project runs its own tests with it, and they are typed', async () => {
    const dir = tempDir();
    cpSync(join(root, 'test/example'), dir, { recursive: true });
    await execa('npm', ['install', '--offline', '--no-audit', '--no-fund', installed.tarball], { cwd: dir });
    const env = { ...shell().env, PATH };
    const { stdout } = await execa('npm', ['test'], { cwd: dir, env, extendEnv: false });
    expect(stdout).toMatch(/pass 2\n[^]*fail 0/);
    const tsc = join(root, 'node_modules/typescript/bin/tsc');
    const typeRoots = ['--typeRoots', join(root, 'node_modules/@types')];
    await execa(process.execPath, [tsc, '-p', dir, ...typeRoots]);
  });

  test.for([
    { engine: 'postgres', file: 'orders', tests: 5 },
    { engine: 'redis', file: 'wallet', tests: 4 },
  ])(
    'tests an app on $engine: the example $file',
    { timeout: 400_000 },
    async ({ engine, file, tests }, { skip }) => {
      if (!(await isEngineInstalled(engine))) skip();
      const dir = tempDir();
      cpSync(join(root, 'test/example-apps'), dir, { recursive: true });
      // There is no registry, so the project gets the packages that are already installed.
      mkdirSync(join(dir, 'node_modules'));
      symlinkSync(join(installed.bin, '../../replab'), join(dir, 'node_modules/replab'));
      for (const name of ['pg', 'ioredis', 'vitest', '.bin'])
        symlinkSync(join(root, 'node_modules', name), join(dir, 'node_modules', name));
      const env = { ...shell().env, PATH, NO_COLOR: '1' };
      const { stdout } = await execa('npm', ['test', '--', file], { cwd: dir, env, extendEnv: false });
      expect(stdout).toContain(`${tests} passed (${tests})`);
    },
  );

  test('exports what src/app/library/ does', async () => {
    const exported = async (path: string): Promise<string[]> =>
      Object.keys((await import(join(root, path))) as object).toSorted();
    expect(await exported('bin/library.js')).toEqual(await exported('dist/library.js'));
  });

  test('holds what runs, and what must be said of it: no source, no test', () => {
    const tops = new Set(installed.files.map((path) => path.split('/')[0]));
    expect(tops).toEqual(
      new Set(['CHANGELOG.md', 'LICENSE', 'README.md', 'bin', 'dist', 'labs', 'package.json']),
    );
    expect(installed.files).toContain('dist/licenses.txt');
    expect(installed.size).toBeLessThan(1.6e6);
  });
});
