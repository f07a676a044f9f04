/**
 * Turns a chunk, an ES module, into a function that returns its exports. Node.js takes several times as long to load a
 * module as to run a script, and only a script gives the bytecode of the functions that have run.
 *
 * The patterns rely on how esbuild prints a chunk. A statement that they miss is a syntax error, and fails the build, as
 * does a match inside a string. An import becomes a constant, which is right because chunks have no cycles and
 * `constant-exports.ts` refuses an export that changes. Each replacement keeps the lines, so the chunk's source map still fits.
 */
import { createRequire } from 'node:module';
import { isModuleNamespaceObject } from 'node:util/types';
import { transform, transformSync } from 'esbuild';
import { tryOr } from '../../src/lib/try-or.ts';
import { refuseChangingExports } from './constant-exports.ts';
import { deferredPrefix } from './deferred.ts';

const importStatement = /^import (?:(?:\* as )?([\w$]+)|\{([^}]*)\})?(?: from )?"([^"]+)";$/gm;
const exportStatement = /^export (\{[^}]*\});$/m;
const importCall = /(?<![\w$#]|(?<!\.\.)\.)import\((?:"\.\/([^"]+)")?/g;
/** Each match leaves a name that begins so. esbuild replaces these names, but only where they are code. */
const mark = 'REWRITTEN_';
/**
 * In a function, `import.meta` has only three properties, and the name `$loader` is taken. Ink looks for its developer
 * tools with a fourth, and catches the error.
 */
const unsupported =
  /\bimport\.meta\.(?!(?:url|dirname|filename|resolve\("react-devtools-core)\b)\w+|\$loader\b(?!\.now\b)/;

export interface ChunkFacts {
  readonly index: number;
  /** It has a top-level `await`, or imports a chunk that has. */
  readonly waits: boolean;
}

/** The expression for the exports of a chunk, where `load` is the loader. */
export function writeLoad(load: string, { index, waits }: ChunkFacts): string {
  return `${waits ? 'await ' : ''}${load}(${index})`;
}

/** Code with its source map. */
export interface Mapped {
  readonly code: string;
  readonly map: string;
}

export async function toFunction(
  name: string,
  { code: text, map }: Mapped,
  factsOf: (chunk: string) => ChunkFacts,
): Promise<Mapped> {
  // esbuild sets the exports of such a module late, after other chunks have copied them.
  if (text.includes('= __esm(')) throw new Error(`${name} has an ES module that CommonJS code requires.`);
  if (text.includes('__reExport('))
    throw new Error(`${name} has \`export *\` from a module that is not bundled.`);
  const [refused] = unsupported.exec(text) ?? [];
  if (refused !== undefined) throw new Error(`${name} uses ${refused}, which a chunk cannot have.`);
  const define: Record<string, string> = {
    'import.meta': '$loader.meta',
    [`${mark}STATEMENT`]: '0',
    [`${mark}IMPORT`]: '$loader.import',
  };
  const imports: string[] = [];
  for (const [statement, whole, list = '', from = ''] of text.matchAll(importStatement)) {
    const names = readNames(list);
    const isDefault = whole !== undefined && !statement.startsWith('import *');
    if (isDefault ? !isOwnDefault(from) : mayReadMissingDefault(text, from, whole, names))
      throw new Error(`A chunk would get a wrong default export from ${from}. Import its names.`);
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
    .replaceAll(importStatement, blankOut)
    .replace(exportStatement, blankOut)
    // A lazy chunk loads only after this one has returned. If it imports this one, it would otherwise run it again.
    .replaceAll(importCall, (_, chunk?: string) =>
      chunk === undefined ? `${mark}IMPORT(` : `Promise.resolve(${factsOf(chunk).index}).then(${mark}IMPORT`,
    );
  // Without a prototype, V8 makes a dictionary of the exports, and no hidden class for each of them.
  const result = await transform(
    `(${factsOf(name).waits ? 'async ' : ''}function ($loader, require) { 'use strict'; ${imports.join(' ')}\n${body}
      return { __proto__: null, ${exported.map(([ours, theirs]) => toProperty([theirs, ours])).join(', ')} };
    })\n${writeMapComment(map)}`,
    {
      define,
      sourcefile: name,
      sourcemap: 'external',
      sourcesContent: false,
      legalComments: 'none',
      minifyWhitespace: true,
      lineLimit: 160,
    },
  );
  refuseChangedText(result.code);
  await refuseChangingExports(text, new Set(exported.map(([ours]) => ours)));
  return result;
}

function blankOut(statement: string): string {
  return `${mark}STATEMENT;${statement.replaceAll(/[^\n]/g, '')}`;
}

/** esbuild follows this comment back to the source. The semicolon skips the line with the head of the function. */
function writeMapComment(map: string): string {
  const shifted = Buffer.from(map.replace('"mappings": "', '$&;'));
  return `//# sourceMappingURL=data:application/json;base64,${shifted.toString('base64')}`;
}

/** `import x from` gives a chunk the whole module. That is the default export only of a built-in module or of CommonJS. */
function isOwnDefault(from: string): boolean {
  if (from.startsWith('node:')) return true;
  // A package that is not installed fails in the source too.
  const loadPackage = (): unknown => createRequire(import.meta.url)(from);
  return !isChunk(from) && !isModuleNamespaceObject(tryOr(loadPackage, null));
}

/** Only chunks are sure to have the default export as a property. */
function mayReadMissingDefault(
  text: string,
  from: string,
  whole: string | undefined,
  names: readonly Renamed[],
): boolean {
  if (isChunk(from)) return false;
  if (whole === undefined) return names.some(([theirs]) => theirs === 'default');
  // Code that takes the namespace as a whole could read any of its properties.
  const { code } = transformSync(text.replaceAll(importStatement, ''), { define: { [whole]: mark } });
  return new RegExp(`${mark}(?!\\.(?!default\\b))`).test(code);
}

function isChunk(from: string): boolean {
  return from.startsWith('.') || from.startsWith(deferredPrefix);
}

function refuseChangedText(code: string): void {
  if (/\$loader\.import\)\(\s*"\.\//.test(code))
    throw new Error('A comment inside `import()` hides its chunk. Move the comment.');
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
  if (/[^\w$\s,{}]/.test(list))
    throw new Error(`An imported or exported name is no ASCII identifier: ${list}`);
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
