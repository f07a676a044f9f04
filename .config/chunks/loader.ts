/**
 * Loads chunks on demand. Their file stays open, so a process can go on loading after a build or an upgrade has replaced
 * it.
 */
import type { Script, ScriptOptions } from 'node:vm';

/** The place of a chunk in the file. */
export type ChunkPlace = readonly [offset: number, length: number, line: number];

export type Compile<Compiled = Pick<Script, 'runInThisContext'>> = (
  source: string,
  options: ScriptOptions,
  index: number,
) => Compiled;

// The build fills these in: the name of the file, and the list of `ChunkPlace` as JSON.
declare const CHUNKS: string;
declare const PLACES: string;

const { openSync, readSync } = process.getBuiltinModule('node:fs');
const vm = process.getBuiltinModule('node:vm');

const { hrtime } = process;
const uptimeMs = process.uptime() * 1e3;
const [firstSeconds, firstNanoseconds] = hrtime();

/** Like `performance.now`, it counts from the start of the process on the monotonic clock. `uptime` is slower. */
function now(): number {
  const time = hrtime();
  return uptimeMs + (time[0] - firstSeconds) * 1e3 + (time[1] - firstNanoseconds) / 1e6;
}

/** An object that computes each property at its first use. Later uses do not reach the proxy, which is slow. */
function createLazyObject(compute: (name: string) => unknown): unknown {
  function get(_: object, name: string, object: object): unknown {
    const value = compute(name);
    Object.defineProperty(object, name, { value });
    return value;
  }
  return Object.create(new Proxy({}, { get }));
}

/** The loader returns the exports of a chunk, or a promise of them if the chunk has a top-level `await`. */
export function createLoader(
  compile: Compile = (source, options) => new vm.Script(source, options),
  builtIns: Readonly<Record<string, unknown>> = {},
): (index: number) => unknown {
  const places = JSON.parse(PLACES) as readonly ChunkPlace[];
  const filename = `${import.meta.dirname}/${CHUNKS}`;
  const file = openSync(filename, 'r');
  const requirePackage = (name: string): unknown =>
    process.getBuiltinModule('node:module').createRequire(filename)(name);
  const loadBuiltIn = (name: string): unknown => builtIns[name] ?? process.getBuiltinModule(name);
  const loaded = new Map<number, unknown>();
  /** Chunks know it as `$loader`: see to-function.ts. */
  const loader = {
    load,
    import: async (what: number | string): Promise<unknown> =>
      await (typeof what === 'number' ? load(what) : import(what)),
    meta: import.meta,
    now,
    // The names are identifiers: `_7` for a chunk, and `fs$promises` for a built-in module.
    lazy: createLazyObject((name) =>
      name.startsWith('_') ? load(Number(name.slice(1))) : loadBuiltIn(`node:${name.replace('$', '/')}`),
    ),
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
