import {
  chownSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { splitIntoChunks } from '../../.config/chunks/build.ts';
import { keptFiles, openBytecodeCache } from '../../.config/chunks/bytecode-cache.ts';
import { toFunction } from '../../.config/chunks/to-function.ts';
import { withCommonCore } from '../../.config/common-core.ts';
import { isRoot } from '../support/missing.ts';
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';

const map = '{ "version": 3, "sources": [], "mappings": "" }';

test('a chunk becomes a function that imports and exports the same', async () => {
  const chunk = [
    'import {\n  one as uno\n} from "./waits.js";',
    'import pg from "pg";',
    'import { rm as rm2 } from "node:fs/promises";',
    'import { late } from "defer:d.js";',
    'var all = [late, uno, pg, rm2, ((rm2) => rm2)("own"), await import("./lazy.js"), import.meta.url];',
    'all.push(...await Promise.all([import("pg"), import(late)]));',
    'export {\n  all as found\n};',
  ].join('\n');
  const { code } = await toFunction('main.js', { code: chunk, map }, (name) => ({
    index: name.length,
    waits: name !== 'd.js',
  }));
  const loader = {
    load: (index: number) => Promise.resolve({ one: index }),
    import: (index: number) => Promise.resolve(index),
    lazy: { fs$promises: { rm: 'rm' }, _4: { late: 'late' } },
    meta: { url: 'url' },
  };
  const run = runInThisContext(code) as (...given: unknown[]) => Promise<unknown>;
  expect(await run(loader, String)).toEqual({
    found: ['late', 8, 'pg', 'rm', 'own', 7, 'url', 'pg', 'late'],
  });
});

test.for([
  ['var text = `\nimport { Cluster } from "replab";\n`;', 'looks like an import'],
  ['var text = `\nexport { a };\n`;', 'looks like an import'],
  ['var text = "use await import(x)";', 'looks like an import'],
  ['import { late } from "defer:d.js";', 'top-level await'],
  ['import late from "defer:d.js";', 'wrong default'],
  ['import marked from "marked";', 'wrong default'],
  ['import { default as pg } from "pg";', 'wrong default'],
  ['import * as fs from "node:fs";\nfs.default.rm();', 'wrong default'],
  ['import * as fs from "node:fs";\nvar { default: own } = fs;', 'wrong default'],
  ['import * as pg from "pg";\nvar own = pg[name];', 'wrong default'],
  ['var a = 1;\nexport {\n  a as "b c"\n};', 'no ASCII identifier'],
  ['import(\n  /* why */\n  "./lazy.js"\n);', 'comment inside'],
  ['__reExport(all, os);', 'export *'],
  ['import.meta.main;', 'import.meta.main'],
  ['var $loader = 1;', '$loader'],
] as const)('the build refuses %j, whose meaning would change', async ([code, says]) => {
  await expect(toFunction('main.js', { code, map }, () => ({ index: 0, waits: true }))).rejects.toThrow(says);
});

describe('the build of a program with a lazy import', () => {
  /** The entry and a lazy module both import the package `shared`. Answers the chunks. */
  function split(shared: string, lazy = 'export const one = 1;') {
    // esbuild names files by their real paths, and the temporary directory of macOS is behind a link.
    const dir = realpathSync(tempDir());
    mkdirSync(join(dir, 'node_modules/shared'), { recursive: true });
    writeFileSync(join(dir, 'node_modules/shared/index.js'), shared);
    const use = `import { n, raise } from 'shared'; export const use = () => [raise(), n];`;
    writeFileSync(join(dir, 'main.ts'), `${use} console.log(use()); import('./lazy.ts');`);
    writeFileSync(join(dir, 'lazy.ts'), `${use} ${lazy}`);
    const plugins = [withCommonCore([], [])];
    const options = {
      absWorkingDir: dir,
      outdir: dir,
      bundle: true,
      format: 'esm',
      logLevel: 'silent',
    } as const;
    return splitIntoChunks('t', { main: 'main.ts' }, { ...options, plugins, metafile: true, write: false });
  }

  const sound = 'let n = 0, hidden = 0; export { n }; export function raise(n) { n = hidden++; }';

  test('accepts a variable that never changes, and changes of others', async () => {
    expect((await split(sound)).chunks).toHaveLength(3);
  });

  test.for([
    'let n = 0; export { n }; export function raise() { n += 1; }',
    'export var n; export const raise = () => ([n] = [1]);',
    'export let { n } = globalThis; export function raise() { for (n of [1]); }',
    'export function n() {} export function raise() { n = () => 1; }',
    'export class n {} export function raise() { n = 1; }',
    'if (globalThis.a) { var n = 0; } export { n }; export function raise() { n++; }',
  ])('refuses an export that changes: %s', async (shared) => {
    await expect(split(shared)).rejects.toThrow(/The export n of .* may change/);
  });

  test.for([
    'console.log("first");',
    'globalThis.runs += 1;',
    'if (!globalThis.ready) throw new Error();',
    'await globalThis.ready;',
    '{ globalThis.a(); }',
    '[globalThis.a] = [1];',
    '(globalThis.a ?? globalThis.b)();',
  ])('refuses a statement that could run at another time, or twice: %s', async (statement) => {
    await expect(split(`${sound} ${statement}`)).rejects.toThrow('shared/index.js runs a statement');
    await expect(split(sound, statement)).rejects.toThrow('lazy.ts runs a statement');
  });

  test('refuses CommonJS, whose statements are hidden in a function', async () => {
    await expect(split('exports.n = 0; exports.raise = () => {};')).rejects.toThrow('shared/index.js runs a');
  });

  test('takes no line of a text for a statement', async () => {
    const lazy = 'export const text = `${use()}\n// main.ts\nrun();\n`;';
    expect((await split(sound, lazy)).chunks).toHaveLength(3);
    await expect(split(sound, `${lazy} use();`)).rejects.toThrow('lazy.ts runs a statement');
  });

  test('refuses eval, which could change any export', async () => {
    await expect(split('export let n = 0; export const raise = () => eval("n++");')).rejects.toThrow('eval');
  });

  test('refuses a default export of the lazy module', async () => {
    await expect(split(sound, 'export default 1;')).rejects.toThrow('lazy.ts loads lazily');
  });
});

test('a lazy import at the top level waits until its chunk has returned, because it may import that chunk', async () => {
  const code = '({ ...import("./lazy.js") });';
  const built = await toFunction('main.js', { code, map }, () => ({ index: 0, waits: false }));
  const steps: string[] = [];
  const run = runInThisContext(built.code) as (loader: unknown) => unknown;
  run({ import: () => steps.push('lazy') });
  steps.push('returned');
  await Promise.resolve();
  expect(steps).toEqual(['returned', 'lazy']);
});

describe('the cache of bytecode', () => {
  /** Stands for one run of a command. Tells for each chunk whether it had bytecode. */
  function run(dir: string, chunks: readonly number[], name = 'get'): boolean[] {
    const { compile, save } = openBytecodeCache(dir, name);
    const scripts = chunks.map((index) => compile(`${index} * 2`, {}, index));
    expect(scripts.map((script): unknown => script.runInThisContext())).toEqual(chunks.map((one) => one * 2));
    save();
    return scripts.map(({ cachedDataRejected }) => cachedDataRejected === false);
  }

  function fill(): { dir: string; file: string } {
    const dir = tempDir();
    run(dir, [1]);
    return { dir, file: join(dir, readdirSync(dir)[0]!) };
  }

  test('has the chunks of all earlier runs', () => {
    const { dir } = fill();
    run(dir, [2]);
    expect(run(dir, [1, 2, 3])).toEqual([true, true, false]);
  });

  test('replaces a damaged file', () => {
    const { dir, file } = fill();
    const whole = readFileSync(file);
    for (const damaged of [whole.with(60, whole[60]! ^ 1), whole.subarray(0, 60), Buffer.alloc(0)]) {
      writeFileSync(file, damaged);
      expect([...run(dir, [1]), ...run(dir, [1])]).toEqual([false, true]);
    }
  });

  test.runIf(isRoot())('ignores the file of another user', () => {
    const { dir, file } = fill();
    chownSync(file, 65_534, 65_534);
    expect(run(dir, [1])).toEqual([false]);
  });

  test('is no obstacle if it cannot be written', () => {
    expect(run(join(tempDir(), 'missing'), [1])).toEqual([false]);
  });

  test('removes its oldest files, and no others', () => {
    const { dir, file } = fill();
    writeFileSync(join(dir, 'of-node'), '');
    for (const old of [file, join(dir, 'of-node')]) utimesSync(old, 0, 0);
    for (let i = 0; i < keptFiles; i++) run(dir, [1], `put${i}`);
    expect(readdirSync(dir).filter((name) => !name.startsWith('put'))).toEqual(['of-node']);
  });

  // V8 rejects bytecode without a word, and every command would only start more slowly.
  test('serves the second run of a command, which loads no driver and no slow built-in module', async () => {
    const dir = tempDir();
    const spy = join(tempDir(), 'spy.cjs');
    writeFileSync(
      spy,
      `process.on('exit', () => console.error([...process.moduleLoadList, ...Object.keys(require.cache)].join('\\n')))`,
    );
    const args = ['--require', spy, join(root, 'bin/replab.js'), 'version'];
    const env = { NODE_COMPILE_CACHE: dir, NODE_DISABLE_COMPILE_CACHE: undefined };
    await execa(process.execPath, args, { env });
    const names = readdirSync(dir, { recursive: true, encoding: 'utf8' });
    const file = join(
      dir,
      names.find((name) => name.includes('.version.'))!,
    );
    const { ino } = statSync(file);
    const { stderr } = await execa(process.execPath, args, { env });
    expect(statSync(file).ino, 'Find out why the second run has rewritten the bytecode of the first').toBe(
      ino,
    );
    const loaded = stderr.split('\n');
    expect(
      loaded.filter((name) => name === 'NativeModule zlib'),
      'Name another module that each command loads',
    ).toHaveLength(1);
    const slow = /NativeModule (?:crypto|child_process|tls)$|\/(?:pg|mysql2|marked)\/|source-lines/;
    expect(
      loaded.filter((name) => slow.test(name)),
      'Import these lazily, or list their importer under `deferred` in .config/build.ts',
    ).toEqual([]);
  });
});

test('the library starts without the drivers of PostgreSQL and MariaDB', async () => {
  const script = `require('./dist/library.js'); Object.keys(require.cache).join('\\n')`;
  const { stdout } = await execa(process.execPath, ['--print', script], { cwd: root });
  expect(stdout).toContain('dist/library.js');
  const drivers = new Set(stdout.match(/(?<=\/)(?:pg|mysql2)(?=\/)/g));
  expect([...drivers], 'Load these drivers with `await import()` where they are used').toEqual([]);
});

describe('the library in a test runner', () => {
  async function run(script: string): Promise<string> {
    const args = ['--experimental-vm-modules', '--input-type=module', '--eval', script];
    const env = { XDG_STATE_HOME: tempDir() };
    return (await execa(process.execPath, args, { cwd: root, env })).stdout;
  }

  test('does not call the mocks of built-in modules', async () => {
    const script = `
      import fs from 'node:fs';
      import { mock } from 'node:test';
      import timers from 'node:timers/promises';
      import { Cluster } from './dist/library.js';
      const mocks = [mock.method(timers, 'setTimeout'), mock.method(fs, 'mkdirSync')];
      await (await Cluster.up({ nodes: 1 })).down();
      console.log(mocks.map((one) => one.mock.callCount()).join());`;
    expect(await run(script)).toBe('0,0');
  });

  test('uses the globals of a sandbox', async () => {
    const script = `
      import { readFileSync } from 'node:fs';
      import vm from 'node:vm';
      const context = vm.createContext({ process, Buffer, URL, TextEncoder, TextDecoder, AbortController });
      const dirname = process.cwd() + '/dist';
      const initializeImportMeta = (meta) => Object.assign(meta, { dirname, url: import.meta.url });
      async function open(name) {
        if (!name.startsWith('node:'))
          return new vm.SourceTextModule(readFileSync('dist/' + name, 'utf8'), { context, initializeImportMeta });
        const real = await import(name);
        return new vm.SyntheticModule(Object.keys(real), function () {
          for (const key in real) this.setExport(key, real[key]);
        }, { context });
      }
      const library = await open('library.js');
      await library.link(open);
      await library.evaluate();
      console.log(String(library.namespace.ReplabError.prototype instanceof vm.runInContext('Error', context)));`;
    expect(await run(script)).toBe('true');
  });
});
