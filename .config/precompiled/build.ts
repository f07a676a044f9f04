/**
 * Builds a process that starts with each cluster. Much of such a start goes into loading modules and compiling
 * functions. So the process has chunks of its own, with their bytecode, and an entry that loads those that it needs.
 */
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type BuildOptions, type Plugin } from 'esbuild';
import { execa } from 'execa';
import { splitIntoChunks } from '../chunks/build.ts';
import { bytecodePath, readBytecode } from './bytecode.ts';

export interface Precompiled {
  /** The name of the entry in dist/, without `.js`. */
  readonly name: string;
  readonly source: string;
  /** The flags of V8 with which the process starts. */
  readonly flags?: readonly string[];
}

type Options = BuildOptions & { readonly outdir: string; readonly metafile: true; readonly write: false };

/** Few processes need execa, so they share that of the commands. A path that begins with `./` would name a chunk. */
const separateExeca: Plugin = {
  name: 'separate-execa',
  setup: (bundler) =>
    bundler.onResolve({ filter: /^execa$/ }, () => ({ path: '../dist/execa.js', external: true })),
};

/** Returns the files for dist/ by name, and the paths of the bundled modules. */
export async function buildPrecompiled(
  { name, source, flags = [] }: Precompiled,
  options: Options,
): Promise<{ files: [string, string | Uint8Array][]; inputs: string[] }> {
  const split = await splitIntoChunks(
    name,
    { [name]: source },
    { ...options, plugins: [separateExeca] },
    flags.join(),
  );
  const bytecode = bytecodePath(split.file);
  const entry = await build({
    ...options,
    entryPoints: [join(import.meta.dirname, 'start.ts')],
    define: { ...split.define, MAIN: String(split.factsOf(`${name}.js`).index) },
  });
  return {
    // The entry comes last, because a running cluster may start it at any moment.
    files: [
      [split.file, split.text],
      [
        bytecode,
        readIfSound(join(options.outdir, bytecode), split.chunks) ?? (await compile(split.chunks, flags)),
      ],
      [`${name}.js`, entry.outputFiles[0]!.text],
    ],
    inputs: split.inputs,
  };
}

/** The bytecode that an earlier build has made of the same chunks. */
function readIfSound(path: string, chunks: readonly string[]): Buffer | null {
  if (!existsSync(path)) return null;
  const file = openSync(path, 'r');
  try {
    return chunks.every((_, index) => readBytecode(file, index) !== null) ? readFileSync(file) : null;
  } finally {
    closeSync(file);
  }
}

async function compile(chunks: readonly string[], flags: readonly string[]): Promise<Uint8Array> {
  const { stdout } = await execa(process.execPath, [...flags, join(import.meta.dirname, 'compile.ts')], {
    input: JSON.stringify(chunks),
    env: { NODE_OPTIONS: undefined },
    encoding: 'buffer',
    stripFinalNewline: false,
  });
  return stdout;
}
