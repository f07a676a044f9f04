/**
 * Bundles src/ into dist/: one file per process, and chunks that they share. Lazy imports stay lazy, so that
 * a process reads only what it uses. Dependencies are bundled too: jsonata, for example, loads in half the time
 * that way. What did not change is not written again, and what did is renamed into place, so that building the same
 * code twice does not disturb a cluster that runs from dist/.
 */
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type BuildOptions, type Plugin } from 'rolldown';
import { buildPage } from './build-page.ts';
import { minifying } from './minify.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const dist = join(root, 'dist');

/** Several groups load these on demand. With a file of its own, each is in the package only once. */
const sharedLibraries = ['pg', 'mysql2', 'yjs'];

/**
 * Name in dist/ → the module each process or thread starts with. Entries of one group share chunks. What starts with each
 * cluster has groups of its own: it then reads a few files instead of dozens, and needs a fifth less processor time.
 */
const groups: readonly Readonly<Record<string, string>>[] = [
  {
    cli: 'src/app/cli/main.ts',
    // `cli` loads it; a name of its own lets tests run command lines with it in their own process.
    execute: 'src/app/cli/execute.ts',
    library: 'src/app/library/index.ts',
    load: 'src/cluster/load/main.ts',
    sim: 'src/verify/sim/worker.ts',
    check: 'src/app/commands/check-worker.ts',
  },
  {
    supervisor: 'src/cluster/supervisor/main.ts',
    proxy: 'src/cluster/proxy/worker.ts',
    reaper: 'src/cluster/supervisor/reaper.ts',
  },
  { node: 'src/node/process/main.ts' },
  ...sharedLibraries.map((name) => ({ [name]: name })),
];

/**
 * mysql2 brings the tables of all character sets, the names of all errors, and the certificates of Amazon, which replab
 * does not need. Its connections use only UTF-8, whose three-byte form mysql2 calls CESU-8.
 */
const standIns: Readonly<Record<string, string>> = {
  '../constants/errors.js': 'export {};',
  'aws-ssl-profiles': 'export const ca = [];',
  'iconv-lite': `
    const coder = (encoding, write) => {
      if (encoding !== 'cesu8') throw new Error('replab supports only UTF-8, and not ' + encoding);
      return { write, end: () => '' };
    };
    export const getDecoder = (encoding) => coder(encoding, (bytes) => bytes.toString());
    export const getEncoder = (encoding) => coder(encoding, (text) => Buffer.from(text));`,
};

const standIn = '\0stand-in:';

const smallLibraries: Plugin = {
  name: 'small-libraries',
  resolveId: {
    filter: { id: /^[\w-]+$|constants\/errors/ },
    handler(path, importer = '', { kind }) {
      if (kind === 'import-statement' && importer !== '' && sharedLibraries.includes(path))
        return { id: `./${path}.js`, external: true };
      const hasStandIn = Object.hasOwn(standIns, path) && importer.includes('/node_modules/mysql2/');
      return hasStandIn ? standIn + path : null;
    },
  },
  load: { filter: { id: new RegExp(`^${standIn}`) }, handler: (id) => standIns[id.slice(standIn.length)] },
};

const options = {
  cwd: root,
  platform: 'node',
  // React picks its code by it: the other half is left out.
  transform: { target: 'node24', define: { 'process.env.NODE_ENV': '"production"' } },
  // Ink's developer tools ask for the first, and pg for the second, but only in uses that replab does not have.
  external: ['react-devtools-core', 'pg-native'],
  plugins: [smallLibraries, ...minifying],
  // No chunk imports an entry: that would run the entry's process a second time, or wait for it forever.
  preserveEntrySignatures: 'strict',
  checks: { pluginTimings: false },
  write: false,
  output: {
    dir: dist,
    format: 'esm',
    // Flat, so that `new URL('./node.js', import.meta.url)` holds wherever a module ends up.
    chunkFileNames: 'chunk-[hash].js',
    // Some file systems do not tell capitals from small letters.
    hashCharacters: 'base36',
    minify: false,
    // For errors in tests, which run with --enable-source-maps. The package leaves the maps out.
    sourcemap: true,
    sourcemapExcludeSources: true,
  },
} satisfies BuildOptions;

const [page, ...results] = await Promise.all([
  buildPage(root),
  ...groups.map((input) => build({ ...options, input })),
]).catch((error: unknown) => {
  console.error(String(error));
  process.exit(1);
});
const outputFiles = results.flatMap(({ output }) => output);
const bundled = outputFiles.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));

mkdirSync(dist, { recursive: true });
for (const file of outputFiles)
  replace(join(dist, file.fileName), Buffer.from(file.type === 'chunk' ? file.code : file.source));
// A page travels without the package, so its script carries the licences of the code in it.
replace(join(dist, 'page.js'), Buffer.from(`${page.script}/*!\n${licensesOf(page.inputs)}*/\n`));
replace(join(dist, 'page.css'), Buffer.from(page.style));
const bundledFiles = [...page.inputs, ...bundled.map((id) => relative(root, id))];
replace(join(dist, 'licenses.txt'), Buffer.from(licensesOf(bundledFiles)));
const built = new Set(['page.js', ...outputFiles.map(({ fileName }) => fileName)]);
for (const name of readdirSync(dist)) {
  if (/\.js(\.map)?$/.test(name) && !built.has(name)) rmSync(join(dist, name));
}

function replace(path: string, contents: Uint8Array): void {
  if (sameAs(path, contents)) return;
  const temporary = `${path}.${process.pid}`;
  writeFileSync(temporary, contents);
  renameSync(temporary, path);
}

/** The licences of the packages among `inputs`: who copies their code must hand them on. */
function licensesOf(inputs: readonly string[]): string {
  const packages = inputs.flatMap((input) => /^node_modules\/(?:@[^/]+\/)?[^/]+/.exec(input)?.[0] ?? []);
  const texts = [...new Set(packages)].toSorted().map((path) => {
    const { name, version, license } = JSON.parse(
      readFileSync(join(root, path, 'package.json'), 'utf8'),
    ) as Record<string, string>;
    const file = readdirSync(join(root, path)).find((entry) => /^licen[cs]e/i.test(entry));
    const text = file === undefined ? '' : `\n${readFileSync(join(root, path, file), 'utf8').trim()}\n`;
    return `${name} ${version} (${license})\n${text}`;
  });
  return texts.join('\n----\n\n');
}

function sameAs(path: string, contents: Uint8Array): boolean {
  try {
    return readFileSync(path).equals(contents);
  } catch {
    return false;
  }
}
