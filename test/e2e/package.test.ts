import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { codeBlocksOf } from '../house/markdown.ts';
import { expectSample, findSample } from '../house/samples.ts';
import { splitTranscript } from '../house/transcripts.ts';
import { longLimitMs } from '../support/limits.ts';
import { has } from '../support/missing.ts';
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { shell } from './replab.ts';
import { hasClients } from './served.ts';

const asked = await execa('npm', ['view', 'pg', 'name', '--prefer-online', '--fetch-retries=0'], {
  timeout: longLimitMs,
  reject: false,
});
const hasRegistry = has('npm-registry', !asked.failed, 'it does not answer `npm view pg`');

/** The package as `npm publish` would publish it. */
const installed = { tarball: '', files: [] as readonly string[] };

const { PATH } = process.env;

interface Packed {
  readonly filename: string;
  readonly files: readonly { readonly path: string }[];
}

// Not `tempDir`, which ends with a test: this folder serves all tests of the file.
const home = mkdtempSync(join(tmpdir(), 'rl-package-'));
afterAll(() => rmSync(home, { recursive: true }));

beforeAll(async () => {
  await execa('npm', ['run', '--silent', 'declarations'], { cwd: root });
  const { stdout } = await execa('npm', ['pack', '--ignore-scripts', '--json', '--pack-destination', home], {
    cwd: root,
  });
  // npm 11 prints an array, and npm 12 an object.
  const [packed] = Object.values(JSON.parse(stdout) as Record<string, Packed>);
  installed.tarball = join(home, packed!.filename);
  installed.files = packed!.files.map(({ path }) => path);
});

test('publint finds nothing wrong with the package', async () => {
  const options = { cwd: root, preferLocal: true, all: true, reject: false } as const;
  const { exitCode, all } = await execa('publint', ['run', installed.tarball, '--strict'], options);
  expect(exitCode, all).toBe(0);
});

test('the package holds what runs, and what must be said of it: no source, no test', () => {
  const tops = new Set(installed.files.map((path) => path.split('/')[0]));
  expect(tops).toEqual(
    new Set([
      'CHANGELOG.md',
      'LICENSE',
      'README.md',
      'bin',
      'dist',
      'docs',
      'labs',
      'node_modules',
      'package.json',
    ]),
  );
  expect(installed.files.filter((path) => path.startsWith('docs/site/'))).toEqual([]);
  expect(installed.files).toContain('dist/licenses.txt');
  // crash.test.ts shows that a stack needs these.
  expect(installed.files.filter((path) => /^dist\/(source-lines|.*\.map$)/.test(path))).toHaveLength(7);
});

describe.runIf(hasRegistry)('the installed package', () => {
  beforeAll(async () => {
    cpSync(join(root, 'test/example'), home, { recursive: true });
    await execa('npm', ['install', '--prefer-offline', '--no-audit', '--no-fund', installed.tarball], {
      cwd: home,
    });
  });

  test('runs the smoke test of the workflow in the README, without a database', async () => {
    const [steps, ofGuide] = ['README.md', 'docs/ci.md'].map((page) =>
      codeBlocksOf(page, 'yaml')[0]!.match(/(?<=- run: ).*?(?= *(?:#|$))/gm),
    );
    expect(ofGuide).toEqual(steps);
    const [cwd, prefix] = [tempDir(), tempDir()];
    cpSync(installed.tarball, join(cwd, 'vendor', basename(installed.tarball)));
    const own = {
      PATH: `${prefix}/bin:${PATH}`,
      npm_config_prefix: prefix,
      npm_config_prefer_offline: 'true',
    };
    const env = { ...shell().env, ...own, REPLAB_ENGINE_PATH: tempDir() };
    for (const step of steps) await execa(step, { cwd, env, extendEnv: false, shell: true });
    expect(readFileSync(join(cwd, 'smoke.xml'), 'utf8')).toMatch(/<testsuites .* failures="0" errors="0"/);
  });

  test('is a library: the example project runs its own tests with it, and they are typed', async () => {
    const env = { ...shell().env, PATH };
    const { stdout } = await execa('npm', ['test'], { cwd: home, env, extendEnv: false });
    expect(stdout).toMatch(/pass 2\n[^]*fail 0/);
    const tsc = join(root, 'node_modules/typescript/bin/tsc');
    const typeRoots = ['--typeRoots', join(root, 'node_modules/@types')];
    await execa(process.execPath, [tsc, '-p', home, ...typeRoots]);
  });

  test('runs the example of the README, whose drill on PostgreSQL fails as shown and passes with the fix', async ({
    skip,
  }) => {
    if (!(await isEngineInstalled('postgres')) || !hasClients()) skip();
    const env = { ...shell().env, PATH: `${home}/node_modules/replab/bin:${PATH}` };
    const inShell = execa({ cwd: tempDir(), env, extendEnv: false, shell: true, all: true, reject: false });

    const [firstScreen] = splitTranscript(findSample('README.md', 'init --example'));
    const broken = await inShell(firstScreen!.line);
    expect(broken.exitCode, broken.all).toBe(1);
    // How soon the server recovers, and how many probes fail before, depends on the machine.
    const timing = [/(?<=recovered ).+; \d+ probes?(?= failed)/g];
    expectSample('README.md', 'init --example', broken.stdout, timing);
    expectSample('docs/drills.md', 'never recovered', broken.stdout, timing);

    const fixed = await inShell('cd orders && git apply fix.patch && replab drill --only stale-dns');
    expect(fixed.exitCode, fixed.all).toBe(0);
    expectSample('docs/drills.md', '✓ DNS moves late', fixed.stdout, timing);
  });

  test.for([
    { engine: 'postgres', file: 'orders', tests: 5 },
    { engine: 'redis', file: 'wallet', tests: 4 },
  ])(
    'tests an app on $engine: the example $file',
    { tags: 'full' },
    async ({ engine, file, tests }, { skip }) => {
      if (!(await isEngineInstalled(engine))) skip();
      const dir = join(tempDir(), 'library');
      await execa(join(home, 'node_modules/.bin/replab'), ['init', '--example', 'library'], {
        cwd: dirname(dir),
        env: { PATH },
      });
      // To save time, the project gets the packages that are already installed.
      mkdirSync(join(dir, 'node_modules'));
      symlinkSync(join(home, 'node_modules/replab'), join(dir, 'node_modules/replab'));
      for (const name of ['pg', 'ioredis', 'vitest', '.bin'])
        symlinkSync(join(root, 'node_modules', name), join(dir, 'node_modules', name));
      const env = { ...shell().env, PATH, NO_COLOR: '1' };
      const { stdout } = await execa('npm', ['test', '--', file], { cwd: dir, env, extendEnv: false });
      expect(stdout).toContain(`${tests} passed (${tests})`);
    },
  );
});
