/**
 * Builds the entries that use only a part of their code, such as the command line. esbuild splits the code into chunks
 * at its lazy imports. All chunks go into one file, from which `loader.ts` reads those that are needed.
 */
import { createHash } from 'node:crypto';
import { basename, join } from 'node:path';
import { build, type BuildOptions, type Metafile } from 'esbuild';
import { commands } from '../../src/app/main/commands.ts';
import type { ChunkPlace } from './loader.ts';
import { refuseSideEffects } from './side-effects.ts';
import { joinMaps } from './source-map.ts';
import { hasTopLevelAwait, toFunction, writeLoad, type ChunkFacts } from './to-function.ts';

type Options = BuildOptions & { readonly metafile: true; readonly write: false };
type BuiltFile = [name: string, text: string];
type Output = Metafile['outputs'][string];

/** These entries are processes with a log. The others print no stack, or map it themselves. */
const logging: ReadonlySet<string> = new Set(['reaper.js']);

const metaOfCommonJs = `'use strict';
const meta = { dirname: __dirname, filename: __filename, get url() { return require('node:url').pathToFileURL(__filename).href; } };`;

/** Returns the files for dist/ by name, and the paths of the bundled modules. */
export async function buildChunks(
  entryPoints: Readonly<Record<string, string>>,
  options: Options,
): Promise<{ files: BuiltFile[]; inputs: string[] }> {
  const { files, define, outputs, factsOf, inputs } = await splitIntoChunks('chunks', entryPoints, options);
  const loader = await bundleStart('shared-loader.ts', { define });
  const cli = await bundleCommonJs('start-cli.ts', {
    ...define,
    CLI: String(factsOf('cli.js').index),
    COMMANDS: JSON.stringify([...Object.keys(commands), '__complete', 'help']),
  });
  const others = Object.keys(entryPoints).flatMap((name) => (name === 'cli' ? [] : `${name}.js`));
  return {
    // The chunks come first, because a command may start at any moment.
    files: [
      ...files,
      ['source-lines.cjs', await bundleCommonJs('../../src/cluster/os/source-lines.ts', {})],
      ['stack-hook.js', await bundleStart('../stack-hook.ts', {})],
      ['loader.js', loader],
      ['cli.cjs', cli],
      ...others.map((name): BuiltFile => [name, writeEntry(name, outputs.get(name)!, factsOf(name))]),
    ],
    inputs,
  };
}

/** Such an entry starts without the loader of ES modules. */
export function bundleCommonJs(name: string, define: Readonly<Record<string, string>>): Promise<string> {
  return bundleStart(name, {
    format: 'cjs',
    banner: { js: metaOfCommonJs },
    define: { ...define, 'import.meta': 'meta' },
  });
}

export async function bundleStart(name: string, options: BuildOptions): Promise<string> {
  const entryPoints = [join(import.meta.dirname, name)];
  const { outputFiles } = await build({
    bundle: true,
    platform: 'node',
    format: 'esm',
    ...options,
    entryPoints,
    write: false,
  });
  return outputFiles[0]!.text;
}

/** The name of the file has `prefix`, and a hash of its text and of `variant`. `define` is for `loader.ts`. */
export async function splitIntoChunks(
  prefix: string,
  entryPoints: Readonly<Record<string, string>>,
  options: Options,
  variant = '',
) {
  const split = await build({
    ...options,
    entryPoints,
    splitting: true,
    chunkNames: '[hash]',
    sourcemap: 'external',
    sourcesContent: false,
    // `eval` can assign to an export, and cannot see the imports that the rewriting replaces.
    logOverride: { 'direct-eval': 'error' },
  });
  const outputs = new Map(Object.entries(split.metafile.outputs).map(([path, one]) => [basename(path), one]));
  const texts = new Map(split.outputFiles.map(({ path, text }) => [basename(path), text]));
  const modules = [...texts].filter(([name]) => name.endsWith('.js'));
  const waits = await findWaiting(modules, outputs);
  const names = modules.map(([name]) => name);
  const factsOf = (name: string): ChunkFacts => ({ index: names.indexOf(name), waits: waits(name) });
  const functions = await Promise.all(
    modules.map(([name, code]) => toFunction(name, { code, map: texts.get(`${name}.map`)! }, factsOf)),
  );
  await Promise.all(modules.map(([, code]) => refuseSideEffects(code, Object.values(entryPoints))));
  const chunks = functions.map(({ code }) => code);
  const { text, places } = joinChunks(chunks, (index) => Object.keys(outputs.get(names[index]!)!.inputs));
  const file = `${prefix}-${createHash('sha256')
    .update(text + variant)
    .digest('hex')
    .slice(0, 12)}.js`;
  const define = { CHUNKS: JSON.stringify(file), PLACES: JSON.stringify(JSON.stringify(places)) };
  const files: BuiltFile[] = [
    [file, text],
    [`${file}.map`, joinMaps(functions.map(({ map }, index) => ({ line: places[index]![2], map })))],
  ];
  return { file, files, chunks, define, outputs, factsOf, inputs: Object.keys(split.metafile.inputs) };
}

/** Tells whether a chunk has a top-level `await`, or imports one that has. */
async function findWaiting(
  modules: readonly BuiltFile[],
  outputs: ReadonlyMap<string, Output>,
): Promise<(chunk: string) => boolean> {
  const found = await Promise.all(modules.map(([, text]) => hasTopLevelAwait(text)));
  const waiting = new Set(modules.filter((_, i) => found[i]).map(([name]) => name));
  for (const chunk of waiting) {
    for (const [name, { imports }] of outputs) {
      if (imports.some(({ kind, path }) => kind === 'import-statement' && basename(path) === chunk))
        waiting.add(name);
    }
  }
  return (chunk) => waiting.has(chunk);
}

/** A comment before each chunk names its modules. */
function joinChunks(
  chunks: readonly string[],
  modulesOf: (index: number) => readonly string[],
): { text: string; places: ChunkPlace[] } {
  const places: ChunkPlace[] = [];
  let text = '';
  let offset = 0;
  let line = 0;
  const append = (part: string): void => {
    text += part;
    offset += Buffer.byteLength(part);
    line += part.split('\n').length - 1;
  };
  for (const [index, chunk] of chunks.entries()) {
    for (const path of modulesOf(index)) append(`// ${path}\n`);
    places.push([offset, Buffer.byteLength(chunk), line]);
    append(chunk);
  }
  return { text, places };
}

function writeEntry(name: string, { exports }: Output, facts: ChunkFacts): string {
  const hook = logging.has(name)
    ? `import { installStackHook } from './stack-hook.js';\ninstallStackHook();\n`
    : '';
  const loading = writeLoad('load', facts);
  return `${hook}import { load } from './loader.js';\nexport const { ${exports.join(', ')} } = ${loading};\n`;
}
