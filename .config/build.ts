/**
 * Bundles src/ into dist/: a script for each process of a cluster, and chunks for the commands. Lazy imports stay lazy,
 * so that a command reads only what it uses. The `dependencies` of package.json stay in node_modules. Other libraries are
 * bundled: jsonata, for example, loads in half the time that way. The build renames changed files into place and leaves
 * the others alone, so that building the same code twice does not disturb a cluster that runs from dist/.
 */
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { BuildOptions } from 'esbuild';
import { minNodeVersion } from '../bin/needs.js';
import manifest from '../package.json' with { type: 'json' };
import { withAsciiFlags } from './ascii-flags.ts';
import { buildPage } from './build-page.ts';
import { buildPlayground } from './build-playground.ts';
import { buildChunks } from './chunks/build.ts';
import { withDeferred } from './chunks/deferred.ts';
import { withNarrowSigns } from './narrow-signs.ts';
import { withPlainRows } from './plain-rows/plugin.ts';
import { collectNotices } from './notices.ts';
import { buildPrecompiled } from './precompiled/build.ts';
import { observers, processes } from './precompiled/processes.ts';
import { withCommonCore } from './common-core.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const dist = join(root, 'dist');

/** Name in dist/ → the module that a process or thread starts with. These share chunks, and load only those that they use. */
const entryPoints: Readonly<Record<string, string>> = {
  cli: 'src/app/main/cli.ts',
  // `cli` loads it; a name of its own lets tests run command lines with it in their own process.
  execute: 'src/app/main/replab.ts',
  library: 'src/app/main/library/index.ts',
  sim: 'src/verify/sim/worker.ts',
  check: 'src/app/commands/shared/check-worker.ts',
  spawn: 'src/app/commands/shared/program/spawn-worker.ts',
  reaper: 'src/app/main/processes/reaper.ts',
  // The precompiled scripts load it by this name.
  execa: 'execa',
};

/** Nearly every command needs these modules and their imports. */
const core = [
  'src/app/main/replab.ts',
  'src/app/cli/parse.ts',
  'src/app/commands/shared/key-value.ts',
  'src/app/commands/shared/session-options.ts',
];
/** The core imports these, but most commands never call them. The top level of the core must not use them. */
const deferred = [
  'src/app/cli/called-as.ts',
  'src/app/cli/meant.ts',
  'src/app/cli/topics.ts',
  'src/app/main/synonyms.ts',
  'src/cluster/control/errors/error-table.ts',
  'src/cluster/state/leftovers.ts',
  'src/cluster/state/saved-results.ts',
  'src/cluster/os/source-lines.ts',
  'src/lib/cells.ts',
  'src/modes/explain.ts',
  ...observers,
  'node_modules/commander/lib/help.js',
];
const commandLines = ['cli', 'execute', 'library'].map((name) => entryPoints[name]!);

const options = {
  absWorkingDir: root,
  outdir: dist,
  bundle: true,
  platform: 'node',
  format: 'esm',
  target: `node${minNodeVersion}`,
  // esbuild would turn such patterns into calls of `RegExp`, which stay and run even if nothing uses them.
  supported: { 'regexp-unicode-property-escapes': true },
  define: {
    // React picks its code by it: the other half is left out.
    'process.env.NODE_ENV': '"production"',
    // The first use of `performance` loads nine modules of Node.js.
    'performance.now': '$loader.now',
  },
  // Only Ink's developer tools ask for the last one.
  external: [...Object.keys(manifest.dependencies), 'react-devtools-core'],
  logLevel: 'silent',
  metafile: true,
  write: false,
} satisfies BuildOptions;

try {
  install(await bundle());
} catch (error) {
  console.error(String(error));
  process.exitCode = 1;
}

/** The files of dist/, by name. */
async function bundle(): Promise<Map<string, string | Uint8Array>> {
  const [page, playground, ...scripts] = await Promise.all([
    buildPage(root),
    buildPlayground(root),
    buildChunks(entryPoints, {
      ...options,
      plugins: [
        withAsciiFlags,
        withNarrowSigns,
        withPlainRows,
        withDeferred(deferred),
        withCommonCore(core, [...commandLines, ...deferred]),
      ],
    }),
    ...processes.map((one) => buildPrecompiled(one, options)),
  ]);
  const inputs = scripts.flatMap((one) => one.inputs);
  return new Map([
    ...scripts.flatMap(({ files }) => files),
    // A page travels without the package, so its script carries the licences of the code in it.
    ['page.js', `${page.script}/*!\n${collectNotices(root, page.inputs)}*/\n`],
    ['page.css', page.style],
    ['playground.html', playground.html],
    ['licenses.txt', collectNotices(root, [...page.inputs, ...playground.inputs, ...inputs])],
  ]);
}

function install(files: ReadonlyMap<string, string | Uint8Array>): void {
  mkdirSync(dist, { recursive: true });
  for (const [name, contents] of files) replace(join(dist, name), Buffer.from(contents));
  for (const name of readdirSync(dist)) {
    if (/\.(c?js|map|bytecode)$/.test(name) && !files.has(name)) rmSync(join(dist, name));
  }
}

function replace(path: string, contents: Uint8Array): void {
  if (sameAs(path, contents)) return;
  const temporary = `${path}.${process.pid}`;
  writeFileSync(temporary, contents);
  renameSync(temporary, path);
}

function sameAs(path: string, contents: Uint8Array): boolean {
  try {
    return readFileSync(path).equals(contents);
  } catch {
    return false;
  }
}
