/**
 * Builds a process that starts with each cluster. Much of such a start goes into loading modules and compiling
 * functions. So the process has chunks of its own, with their bytecode, and an entry that loads those that it needs.
 */
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuildOptions, Plugin } from 'esbuild';
import { execa } from 'execa';
import { bundleCommonJs, bundleStart, splitIntoChunks } from '../chunks/build.ts';
import { withDeferred } from '../chunks/deferred.ts';
import { withCommonCore } from '../common-core.ts';
import { bytecodePath, readBytecode } from './bytecode.ts';

export interface Precompiled {
  /** The name of the entry in dist/, without `.js`. */
  readonly name: string;
  readonly source: string;
  /** The flags of V8 with which the process starts. */
  readonly flags?: readonly string[];
  /** It starts from `NAME.cjs`, which is faster. `NAME.js` stays for the clusters that run during an upgrade. */
  readonly isCommonJs?: boolean;
  /** Every start needs these modules and their imports. */
  readonly core?: readonly string[];
  /** The core imports these, but they load at their first use. */
  readonly deferred?: readonly string[];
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
  { name, source, isCommonJs = false, flags = [], core = [], deferred = [] }: Precompiled,
  options: Options,
): Promise<{ files: [string, string | Uint8Array][]; inputs: string[] }> {
  const split = await splitIntoChunks(
    name,
    { [name]: source },
    { ...options, plugins: [separateExeca, withDeferred(deferred), withCommonCore(core, deferred)] },
    flags.join(),
  );
  const bytecode = bytecodePath(split.file);
  const start = '../precompiled/start.ts';
  const define = { ...split.define, MAIN: String(split.factsOf(`${name}.js`).index) };
  const entries: [string, string][] = isCommonJs
    ? [
        [`${name}.cjs`, await bundleCommonJs(start, define)],
        [`${name}.js`, `import './${name}.cjs';\n`],
      ]
    : [[`${name}.js`, await bundleStart(start, { define })]];
  return {
    // The entry comes last, because a running cluster may start it at any moment.
    files: [
      ...split.files,
      [
        bytecode,
        readIfSound(join(options.outdir, bytecode), split.chunks) ?? (await compile(split.chunks, flags)),
      ],
      ...entries,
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
