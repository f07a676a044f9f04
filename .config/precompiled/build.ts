/**
 * Builds a process that starts with each cluster. Much of such a start goes into loading modules and compiling
 * functions. So the process is one script with its bytecode, and an entry that runs them.
 */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { build, type BuildOptions, type Plugin } from 'esbuild';
import { execa } from 'execa';
import { bytecodePath, readBytecode, withChecksum } from './bytecode.ts';

export interface Precompiled {
  /** The name of the entry in dist/, without `.js`. */
  readonly name: string;
  readonly source: string;
  /** The flags of V8 with which the process starts. */
  readonly flags?: readonly string[];
}

type Options = BuildOptions & { readonly outdir: string; readonly metafile: true; readonly write: false };

/** A process reads its whole script and bytecode at each start, and few need execa. So it stays a file of its own. */
const separateExeca: Plugin = {
  name: 'separate-execa',
  setup: (bundler) =>
    bundler.onResolve({ filter: /^execa$/ }, () => ({ path: './execa.js', external: true })),
};

/** Returns the files for dist/ by name, and the paths of the bundled modules. */
export async function buildPrecompiled(
  { name, source, flags = [] }: Precompiled,
  options: Options,
): Promise<{ files: [string, string | Uint8Array][]; inputs: string[] }> {
  const { outputFiles, metafile } = await build({
    ...options,
    entryPoints: [source],
    format: 'cjs',
    banner: { js: `(function (require, entryUrl) { 'use strict';` },
    footer: { js: '})' },
    define: { ...options.define, 'import.meta.url': 'entryUrl' },
    // A script has no loader for `import()`. With this, esbuild writes `require` instead.
    supported: { 'dynamic-import': false },
    plugins: [separateExeca],
  });
  const { text } = outputFiles[0]!;
  // V8 checks only the length of a script against its bytecode, so the name has to tell versions apart.
  const script = `${name}-${createHash('sha256').update(text).update(flags.join()).digest('hex').slice(0, 12)}.js`;
  const bytecode = readBytecode(join(options.outdir, script)) ?? (await compile(text, flags));
  const entry = await build({
    ...options,
    entryPoints: [join(import.meta.dirname, 'start.ts')],
    define: { SCRIPT: JSON.stringify(script) },
  });
  return {
    // The entry comes last, because a running cluster may start it at any moment.
    files: [
      [script, text],
      [bytecodePath(script), withChecksum(bytecode)],
      [`${name}.js`, entry.outputFiles[0]!.text],
    ],
    inputs: Object.keys(metafile.inputs),
  };
}

async function compile(script: string, flags: readonly string[]): Promise<Uint8Array> {
  const { stdout } = await execa(process.execPath, [...flags, join(import.meta.dirname, 'compile.ts')], {
    input: script,
    env: { NODE_OPTIONS: undefined },
    encoding: 'buffer',
    stripFinalNewline: false,
  });
  return stdout;
}
