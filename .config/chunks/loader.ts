/**
 * Loads chunks on demand. Their file stays open, so a process can go on loading after a build or an upgrade has replaced
 * it.
 */
import type { Script, ScriptOptions } from 'node:vm';

/** The place of a chunk in the file. */
export type ChunkPlace = readonly [offset: number, length: number, line: number];

export type Compile = (source: string, options: ScriptOptions, index: number) => Script;

// The build fills these in: the name of the file, and the list of `ChunkPlace` as JSON.
declare const CHUNKS: string;
declare const PLACES: string;

const { openSync, readSync } = process.getBuiltinModule('node:fs');
const { createRequire } = process.getBuiltinModule('node:module');
const vm = process.getBuiltinModule('node:vm');

/** Built-in modules by identifiers such as `fs$promises`. Only the first use of each reaches the proxy. */
const builtIn: unknown = Object.create(new Proxy({}, { get: (_, name: string) => addBuiltIn(name) }));

function addBuiltIn(name: string): unknown {
  const value = process.getBuiltinModule(`node:${name.replace('$', '/')}`);
  Object.defineProperty(builtIn, name, { value });
  return value;
}

/** The loader returns the exports of a chunk, or a promise of them if the chunk has a top-level `await`. */
export function createLoader(
  compile: Compile = (source, options) => new vm.Script(source, options),
): (index: number) => unknown {
  const places = JSON.parse(PLACES) as readonly ChunkPlace[];
  const filename = `${import.meta.dirname}/${CHUNKS}`;
  const file = openSync(filename, 'r');
  const requirePackage = createRequire(filename);
  const loaded = new Map<number, unknown>();
  /** Chunks know it as `$loader`: see to-function.ts. */
  const loader = {
    load,
    import: async (what: number | string): Promise<unknown> =>
      await (typeof what === 'number' ? load(what) : import(what)),
    meta: import.meta,
    builtIn,
  };

  function load(index: number): unknown {
    if (!loaded.has(index)) {
      const [offset, length, lineOffset] = places[index]!;
      const bytes = Buffer.allocUnsafe(length);
      const source = bytes.toString('utf8', 0, readSync(file, bytes, 0, length, offset));
      const script = compile(source, { filename, lineOffset }, index);
      loaded.set(
        index,
        (script.runInThisContext() as (...given: unknown[]) => unknown)(loader, requirePackage),
      );
    }
    return loaded.get(index);
  }

  return load;
}
