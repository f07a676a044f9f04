import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { machine, type } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { isNewEnough } from '../../bin/needs.js';
import { errorDocumentOf } from '../../src/app/cli/document.ts';
import { ReplabError } from '../../src/cluster/control/errors/errors.ts';
import { root } from '../support/root.ts';
import { tempDir, until } from '../support/until.ts';

/** Stands for the command line: says how it was started, and exits or waits as told. */
const cli = `
  const { readFileSync, writeFileSync } = require('node:fs');
  const args = process.argv.slice(2);
  if (args[0] === 'exit') process.exit(Number(args[1]));
  if (args[0] === 'wait') {
    process.on('SIGTERM', () => (writeFileSync(args[1], ''), process.exit(143)));
    setInterval(() => {}, 1000);
  }
  console.log(JSON.stringify({ args, input: readFileSync(0, 'utf8'), starts: process.env.STARTS }));
`;

function writeScript(path: string, lines: string): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `#!/bin/sh\n${lines}\n`, { mode: 0o755 });
  return path;
}

/** Writes a `node` that claims a version, notes its start in $STARTS, and is this Node.js otherwise. */
function writeNode(dir: string, version: string): string {
  const claim = `Object.defineProperty(process.versions, "node", { value: "${version}" })`;
  const lines = [
    `[ "$1" = --version ] && exec echo v${version}`,
    `export STARTS="\${STARTS:+$STARTS }${version}"`,
    `exec '${process.execPath}' --import 'data:text/javascript,${claim}' "$@"`,
  ];
  return writeScript(join(dir, 'node'), lines.join('\n'));
}

/** The real bin/ in a folder whose name has a space. On the path are a Node.js, and an npm that serves 26.50.0. */
function setUp({ version = '20.1.0', built = true } = {}) {
  const home = tempDir();
  const dir = join(home, 'my replab');
  cpSync(join(root, 'bin'), join(dir, 'bin'), { recursive: true });
  writeFileSync(join(dir, 'package.json'), '{ "type": "module" }');
  mkdirSync(join(dir, 'dist'));
  if (built) writeFileSync(join(dir, 'dist/cli.cjs'), cli);

  writeNode(join(home, 'package/bin'), '26.50.0');
  writeFileSync(join(home, 'package/LICENSE'), '');
  execFileSync('tar', ['-czf', 'node.tgz', 'package'], { cwd: home });
  const sum = createHash('sha512').update(readFileSync(join(home, 'node.tgz')));
  writeFileSync(
    join(dir, 'bin/runtimes.txt'),
    `${type()} ${machine()} node@26.50.0 sha512-${sum.digest('base64')}\n`,
  );
  const setNpm = (lines: string): string => writeScript(join(home, 'path/npm'), lines);
  setNpm('cp "$HOME/node.tgz" "$4"');
  writeNode(join(home, 'path'), version);

  const env = { HOME: home, PATH: `${join(home, 'path')}:/usr/bin:/bin` };
  const run = (args: readonly string[], { bin = join(dir, 'bin/replab'), more = {}, input = '' } = {}) =>
    execa(bin, args, { env: { ...env, ...more }, extendEnv: false, reject: false, input });
  return { home, dir, cache: join(home, '.cache/replab'), setNpm, run };
}

const startsOf = ({ stdout }: { stdout: string }): string =>
  (JSON.parse(stdout) as { starts: string }).starts;

test('the runtime must be 26 or newer', () => {
  const versions = ['20.20.0', '24.21.0', '25.9.0', '26.0.0', '100.0.0'];
  expect(versions.filter(isNewEnough)).toEqual(['26.0.0', '100.0.0']);
});

describe('bin/replab', () => {
  test('starts a Node.js on the path once, if it is new enough, also through a link', async () => {
    const { home, dir, run } = setUp({ version: '26.0.0' });
    const bin = join(home, 'replab');
    symlinkSync(join(dir, 'bin/replab'), bin);
    const { stdout, stderr } = await run(['put', '--', '-k', 'a b'], { bin });
    expect(JSON.parse(stdout)).toEqual({ args: ['put', '--', '-k', 'a b'], input: '', starts: '26.0.0' });
    expect(stderr).toBe('');
    expect((await run(['exit', '9'], { bin })).exitCode).toBe(9);
  });

  test('prefers the Node.js of a clone, and REPLAB_NODE to that; so does a link to bin/replab.js', async () => {
    const { home, dir, run } = setUp();
    writeNode(join(dir, 'node_modules/.node/bin'), '26.20.0');
    const more = { REPLAB_NODE: writeNode(join(home, 'mine'), '27.0.0') };
    const bin = join(home, 'replab');
    symlinkSync(join(dir, 'bin/replab.js'), bin);
    const ran = await Promise.all([run([]), run([], { more }), run([], { bin }), run([], { bin, more })]);
    expect(ran.map(startsOf)).toEqual(['26.20.0', '27.0.0', '20.1.0 26.20.0', '20.1.0 27.0.0']);
  });

  test.for([
    { named: 'missing', why: /missing does not run \(ENOENT\)/ },
    { named: 'old/node', why: /old\/node is Node.js 24.9.0/ },
    { named: 'true', why: /true does not run as Node.js/ },
  ])('refuses REPLAB_NODE=$named', async ({ named, why }) => {
    const { home, run } = setUp({ version: '26.0.0' });
    writeNode(join(home, 'old'), '24.9.0');
    writeFileSync(join(home, 'true'), '#!/bin/sh\n', { mode: 0o755 });
    const ran = await run([], { more: { REPLAB_NODE: join(home, named) } });
    expect(ran).toMatchObject({ exitCode: 7, stdout: '', stderr: expect.stringMatching(why) });
  });

  test('says what to do when it is not built', async () => {
    const { dir, run } = setUp({ built: false });
    mkdirSync(join(dir, 'src'));
    expect(await run(['status'])).toMatchObject({
      exitCode: 7,
      stderr: expect.stringMatching(/not built[^]*fix: Run `npm ci` in .*my replab\/$/),
    });
  });
});

describe('with an old Node.js', () => {
  test('the first command fetches a runtime and says so; the next one starts it directly', async () => {
    const { cache, run } = setUp({ version: '24.9.0' });
    const first = await run(['put', 'x'], { input: 'typed' });
    expect(JSON.parse(first.stdout)).toEqual({
      args: ['put', 'x'],
      input: 'typed',
      starts: '24.9.0 26.50.0',
    });
    expect(first.stderr).toBe(
      `replab needs Node.js 26 or newer, and this is 24.9.0. It fetches node@26.50.0 with npm, once, into ${cache}.`,
    );
    const second = await run([]);
    expect([startsOf(second), second.stderr]).toEqual(['26.50.0', '']);
  });

  test('two first commands at once both run, and leave one runtime', async () => {
    const { home, setNpm, run } = setUp();
    // Each download ends only after both have begun.
    setNpm(
      'echo >>"$HOME/begun"; until [ $(wc -l <"$HOME/begun") = 2 ]; do sleep 0.05; done; cp "$HOME/node.tgz" "$4"',
    );
    const more = { XDG_CACHE_HOME: join(home, 'my cache') };
    const ran = await Promise.all([run(['exit', '9'], { more }), run(['exit', '0'], { more })]);
    expect(ran.map(({ exitCode }) => exitCode)).toEqual([9, 0]);
    expect(readdirSync(join(home, 'my cache/replab'))).toEqual(['node@26.50.0']);
    expect(startsOf(await run([], { more }))).toBe('26.50.0');
  });

  test('Ctrl-C during the download leaves nothing', async () => {
    const { cache, setNpm, run } = setUp();
    setNpm('echo half >"$4/node.tgz"; kill -INT $PPID; exec sleep 60');
    expect((await run([])).exitCode).toBe(130);
    expect(readdirSync(cache)).toEqual([]);
  });

  test('the next fetch removes what a killed one left, and a damaged runtime is refused', async () => {
    const { cache, setNpm, run } = setUp();
    setNpm(
      '[ -e "$HOME/killed" ] || { : >"$HOME/killed"; kill -KILL $PPID; exit; }; cp "$HOME/node.tgz" "$4"',
    );
    expect((await run([])).signal).toBe('SIGKILL');
    expect((await run([])).exitCode).toBe(0);
    expect(readdirSync(cache)).toEqual(['node@26.50.0']);
    // This command notes that the runtime works.
    expect(startsOf(await run([]))).toBe('26.50.0');
    expect(existsSync(join(cache, 'node@26.50.0/works'))).toBe(true);
    for (const damaged of ['', '#!/bin/sh\nkill -KILL $$\n']) {
      writeFileSync(join(cache, 'node@26.50.0/bin/node'), damaged);
      expect(await run([])).toMatchObject({
        exitCode: 7,
        stderr: expect.stringContaining('fetches it again'),
      });
    }
  });

  test.for(['SIGTERM', 'SIGKILL'] as const)('%s ends the command that it was handed to', async (signal) => {
    const { home, run } = setUp();
    const ended = join(home, 'ended');
    const running = run(['wait', ended]);
    await once(running.stdout, 'data');
    running.kill(signal);
    await until('the command ends in good order', () => existsSync(ended));
    expect(await running).toMatchObject(signal === 'SIGTERM' ? { exitCode: 143 } : { signal });
  });

  test('tab completion starts no download', async () => {
    const { cache, run } = setUp();
    expect((await run(['__complete', 'bash'])).stdout).toBe('');
    expect(existsSync(cache)).toBe(false);
  });

  test('a file with the wrong checksum is refused', async () => {
    const { cache, setNpm, run } = setUp();
    setNpm('echo other >"$4/node.tgz"');
    expect(await run([])).toMatchObject({ exitCode: 7, stderr: expect.stringContaining('wrong checksum') });
    expect(readdirSync(cache)).toEqual([]);
  });

  test('without a registry, the error has the cause, the way out and the form of other errors', async () => {
    const { setNpm, run } = setUp();
    setNpm(`echo '{ "error": { "summary": "connect ECONNREFUSED" } }'; exit 1`);
    const { exitCode, stdout } = await run(['up', '--json']);
    const document = JSON.parse(stdout) as { error: object };
    expect([exitCode, document]).toMatchObject([
      7,
      {
        schema: 'replab.error/1',
        exit: 7,
        outcome: 'not-installed',
        error: {
          code: 'no-runtime',
          why: expect.stringContaining('npm says "connect ECONNREFUSED"'),
          fix: expect.stringContaining('REPLAB_NODE'),
        },
      },
    ]);
    const other = errorDocumentOf(new ReplabError('interrupted'));
    expect(Object.keys(document)).toEqual(Object.keys(other));
    expect(Object.keys(document.error)).toEqual(Object.keys(other['error'] as object));
  });
});

describe('import "replab"', () => {
  const load = (options: { version: string; built: boolean }): string => {
    const { home, dir } = setUp(options);
    return spawnSync(join(home, 'path/node'), [join(dir, 'bin/library.mjs')], { encoding: 'utf8' }).stderr;
  };

  test('tells an old Node.js which one it needs', () => {
    expect(load({ version: '24.9.0', built: true })).toMatch(
      /^Error: The library of replab needs Node.js 26 or newer, and this is 24.9.0.$/m,
    );
  });

  test('has all that the library exports', async () => {
    const exported = async (path: string): Promise<string[]> =>
      Object.keys((await import(join(root, path))) as object).toSorted();
    expect(await exported('bin/library.mjs')).toEqual(await exported('dist/library.js'));
  });

  test('says what to do when replab is not built', () => {
    expect(load({ version: '26.0.0', built: false })).toMatch(
      /^Error: replab is not built. Install replab again/m,
    );
  });
});

describe('the Node.js of a clone', () => {
  function setUpClone(version: string) {
    const clone = setUp({ version });
    mkdirSync(join(clone.dir, 'node_modules/.bin'), { recursive: true });
    const script = join(clone.dir, '.config/install-node.mjs');
    cpSync(join(root, '.config/install-node.mjs'), script);
    const install = () => clone.run([script], { bin: join(clone.home, 'path/node') });
    return { ...clone, install, link: join(clone.dir, 'node_modules/.bin/node') };
  }

  test('is the pinned one, for scripts and for replab, and is fetched once', async () => {
    const { install, link, run, setNpm } = setUpClone('20.1.0');
    expect(await install()).toMatchObject({ exitCode: 0, stderr: '' });
    setNpm('exit 1');
    expect(await install()).toMatchObject({ exitCode: 0, stderr: '' });
    expect((await run(['--version'], { bin: link })).stdout).toBe('v26.50.0');
    expect(startsOf(await run([]))).toBe('26.50.0');
  });

  test('replaces one that has become too old', async () => {
    const { dir, install, link, run } = setUpClone('26.0.0');
    writeNode(join(dir, 'node_modules/.node/bin'), '24.21.0');
    expect(await install()).toMatchObject({ exitCode: 0, stderr: '' });
    expect((await run(['--version'], { bin: link })).stdout).toBe('v26.50.0');
  });

  test.for([
    ['no pin', '26.0.0', 0, /none for this platform[^]*uses Node.js 26.0.0 from the PATH/],
    ['no package', '26.0.0', 0, /npm says "no such version"[^]*uses Node.js 26.0.0 from the PATH/],
    ['no package', '22.1.0', 1, /Node.js 22.1.0 is too old. Install 26 or newer/],
  ] as const)(
    'with %s and Node.js %s, the installation exits with %i',
    async ([lack, version, exit, text]) => {
      const { dir, install, link, setNpm } = setUpClone(version);
      if (lack === 'no pin') writeFileSync(join(dir, 'bin/runtimes.txt'), '');
      else setNpm('echo no such version >&2; exit 1');
      expect(await install()).toMatchObject({ exitCode: exit, stderr: expect.stringMatching(text) });
      expect(existsSync(link)).toBe(false);
    },
  );
});
