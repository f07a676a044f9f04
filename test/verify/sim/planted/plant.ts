import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import { build, type Plugin } from 'esbuild';
import * as yjs from 'yjs';
import type * as Run from '../../../../src/verify/sim/run.ts';
import { root } from '../../../support/root.ts';
import type { Edit, Planted } from './planted.ts';

/** Loads the simulator with this one bug in it. */
export type LoadWithBug = (one: Planted) => typeof Run;

/**
 * Builds and compiles the simulator once for all bugs, because that takes longer than the search for a bug. The bundle
 * has a version of each edited file for each bug. It is the body of a function, whose argument chooses among them.
 */
export async function plant(bugs: readonly Planted[]): Promise<LoadWithBug> {
  const { outputFiles } = await build({
    entryPoints: [join(root, 'src/verify/sim/run.ts')],
    bundle: true,
    format: 'iife',
    globalName: 'simulator',
    target: 'node26',
    // Yjs warns if a process loads it twice.
    external: ['yjs'],
    plugins: [withVersions(bugs)],
    logLevel: 'silent',
    write: false,
  });
  const load = compileFunction(`'use strict';${outputFiles[0]!.text}return simulator;`, [
    'plantedBug',
    'require',
  ]) as (bug: number, require: () => unknown) => typeof Run;
  return (one) => load(bugs.indexOf(one), () => yjs);
}

/** `FILE?3` is the file with the edits of bug 3, and `FILE?sound` the file as it is. */
function withVersions(bugs: readonly Planted[]): Plugin {
  const editsOf = (path: string, { edits }: Planted): readonly Edit[] =>
    edits.filter(([file]) => join(root, 'src', file) === path);
  return {
    name: 'with-versions',
    setup({ onLoad }) {
      onLoad({ filter: /\.ts$/ }, async ({ path, suffix }) => {
        const numbers = bugs.flatMap((one, i) => (editsOf(path, one).length > 0 ? i : []));
        if (numbers.length === 0 || suffix === '?sound') return null;
        if (suffix === '') return { contents: await chooserOf(path, numbers), loader: 'js' };
        const edits = editsOf(path, bugs[Number(suffix.slice(1))]!);
        return { contents: withEdits(readFileSync(path, 'utf8'), edits), loader: 'ts' };
      });
    },
  };
}

/** A module that exports what the file does, from the version for the chosen bug. */
async function chooserOf(path: string, numbers: readonly number[]): Promise<string> {
  const names = Object.keys((await import(pathToFileURL(path).href)) as object);
  return [
    ...['sound', ...numbers].map((one) => `import * as version_${one} from './${basename(path)}?${one}';`),
    `const versions = { ${numbers.map((one) => `${one}: version_${one}`).join(', ')} };`,
    `export const { ${names.join(', ')} } = versions[plantedBug] ?? version_sound;`,
  ].join('\n');
}

/** Throws when the place of an edit is not there, or there twice: then the list is behind the code. */
function withEdits(source: string, edits: readonly Edit[]): string {
  let text = source;
  for (const [file, from, to] of edits) {
    const parts = text.split(from);
    if (parts.length !== 2) throw new Error(`${file} has ${parts.length - 1} places that read: ${from}`);
    text = parts.join(to);
  }
  return text;
}
