/**
 * Turns a chunk, an ES module, into a function that returns its exports. Node.js takes several times as long to load a
 * module as to run a script, and only a script gives the bytecode of the functions that have run.
 *
 * The patterns rely on how esbuild prints a chunk. A statement that they miss is a syntax error, and fails the build, as
 * does a match inside a string. An import becomes a constant, which is right because chunks have no cycles and the source
 * has no `export let`.
 */
import { transform } from 'esbuild';
import { deferredPrefix } from './deferred.ts';

const importStatement = /^import (?:(?:\* as )?([\w$]+)|\{([^}]*)\})?(?: from )?"([^"]+)";$/gm;
const exportStatement = /^export (\{[^}]*\});$/m;
const importCall = /(?<![\w$.#])import\((?:"\.\/([^"]+)")?/g;
/** Each match leaves a name that begins so. esbuild replaces these names, but only where they are code. */
const mark = 'REWRITTEN_';

export interface ChunkFacts {
  readonly index: number;
  /** It has a top-level `await`, or imports a chunk that has. */
  readonly waits: boolean;
}

/** The expression for the exports of a chunk, where `load` is the loader. */
export function writeLoad(load: string, { index, waits }: ChunkFacts): string {
  return `${waits ? 'await ' : ''}${load}(${index})`;
}

export async function toFunction(
  name: string,
  text: string,
  factsOf: (chunk: string) => ChunkFacts,
): Promise<string> {
  // esbuild sets the exports of such a module late, after other chunks have copied them.
  if (text.includes('= __esm(')) throw new Error(`${name} has an ES module that CommonJS code requires.`);
  const define: Record<string, string> = {
    'import.meta': '$loader.meta',
    [`${mark}STATEMENT`]: '0',
    [`${mark}IMPORT`]: '$loader.import',
  };
  const imports: string[] = [];
  for (const [, whole, list = '', from = ''] of text.matchAll(importStatement)) {
    const names = readNames(list);
    const lazy = nameLazyModule(from, factsOf);
    if (lazy !== null) {
      if (whole !== undefined) define[whole] = `$loader.lazy.${lazy}`;
      for (const [theirs, ours] of names) define[ours] = `$loader.lazy.${lazy}.${theirs}`;
      continue;
    }
    const loaded = from.startsWith('./')
      ? writeLoad('$loader.load', factsOf(from.slice(2)))
      : `require("${from}")`;
    imports.push(`const ${whole ?? `{ ${names.map(toProperty).join(', ')} }`} = ${loaded};`);
  }
  const exported = readNames(exportStatement.exec(text)?.[1] ?? '');
  const body = text
    .replaceAll(importStatement, `${mark}STATEMENT;`)
    .replace(exportStatement, `${mark}STATEMENT;`)
    .replaceAll(
      importCall,
      (_, chunk?: string) => `${mark}IMPORT(${chunk === undefined ? '' : factsOf(chunk).index}`,
    );
  // Without a prototype, V8 makes a dictionary of the exports, and no hidden class for each of them.
  const { code } = await transform(
    `(${factsOf(name).waits ? 'async ' : ''}function ($loader, require) {
      'use strict';
      ${imports.join('\n')}
      ${body}
      return { __proto__: null, ${exported.map(([ours, theirs]) => toProperty([theirs, ours])).join(', ')} };
    })`,
    { define, sourcefile: name, legalComments: 'none', minifyWhitespace: true, lineLimit: 160 },
  );
  refuseChangedText(code);
  return code;
}

function refuseChangedText(code: string): void {
  // esbuild continues a long string on the next line.
  const joined = code.replaceAll('\\\n', '');
  const at = joined.indexOf(mark);
  if (at < 0) return;
  const near = joined.slice(Math.max(0, at - 80), at + 80);
  throw new Error(`A text looks like an import or export. See .config/chunks/README.md. It is near: ${near}`);
}

/**
 * The name in `$loader.lazy` of a module that loads at its first use; null for others. All built-in modules do:
 * node:crypto alone takes a sixth as long as the start of Node.js.
 */
function nameLazyModule(from: string, factsOf: (chunk: string) => ChunkFacts): string | null {
  if (from.startsWith('node:')) return from.slice('node:'.length).replace('/', '$');
  if (!from.startsWith(deferredPrefix)) return null;
  const { index, waits } = factsOf(from.slice(deferredPrefix.length));
  if (waits) throw new Error(`${from} is deferred, but it or one of its imports has a top-level await.`);
  return `_${index}`;
}

type Renamed = readonly [from: string, to: string];

/** Reads a list such as `a, b as c`. */
function readNames(list: string): Renamed[] {
  return [...list.matchAll(/([\w$]+)(?: as ([\w$]+))?/g)].map(([, from = '', to = from]) => [from, to]);
}

function toProperty([key, value]: Renamed): string {
  return `${key}: ${value}`;
}

export function hasTopLevelAwait(text: string): Promise<boolean> {
  return transform(text, { supported: { 'top-level-await': false } }).then(
    () => false,
    () => true,
  );
}
