/**
 * Turns the locations in a stack, which point into the minified chunks of dist/, into files and lines of the source.
 * The build writes a source map beside each file of chunks. Only this module reads them, and only after an error.
 */
import { readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { pathToFileURL } from 'node:url';
import { tryOr } from '../../lib/try-or.ts';
import { ownFile } from './own-files.ts';

/** An index map with one section for each chunk, so that a look-up decodes only a small part. */
interface ChunksMap {
  readonly sections: readonly {
    readonly offset: { readonly line: number };
    readonly map: SourceMapPayload;
  }[];
}

const locationInChunks = /(?<=\(|at |at async )\/.*\/([a-z-]+-[\da-f]{12}\.js):(\d+):(\d+)/g;
const locationInSource = /^ +at (?:.*[( ])?(src\/[\w/.-]+:\d+)/gm;
/** These files make errors for their callers, so the bug is further down the stack. */
const errorMakers = /^src\/(?:lib\/assert|cluster\/control\/errors\/errors)\.ts:/;

/** A location stays as it is if its map is gone, which happens to a process that runs during an upgrade. */
export function mapStack(stack: string): string {
  return stack.replaceAll(
    locationInChunks,
    (location, file: string, line: string, column: string) =>
      tryOr(() => findSourceLine(file, Number(line) - 1, Number(column) - 1), null) ?? location,
  );
}

function findSourceLine(file: string, line: number, column: number): string | null {
  const { sections } = JSON.parse(readFileSync(ownFile(`dist/${file}.map`), 'utf8')) as ChunksMap;
  const { offset, map } = sections.findLast((section) => section.offset.line <= line)!;
  const entry = new SourceMap(map).findEntry(line - offset.line, column);
  return 'originalSource' in entry ? `${entry.originalSource}:${entry.originalLine + 1}` : null;
}

/** The line of replab that threw the error or its first cause, such as `src/lib/heap.ts:12`. */
export function findThrowingLine(error: unknown): string | null {
  if (!(error instanceof Error)) return null;
  return findThrowingLine(error.cause) ?? findFirstSourceLine(mapStack(String(error.stack)));
}

/** The line of replab that threw, in a stack that `mapStack` has mapped. */
export function findFirstSourceLine(stack: string): string | null {
  // When replab runs from its source, a stack has URLs or absolute paths.
  const source = ownFile('src/');
  const relative = stack.replaceAll(pathToFileURL(source).href, 'src/').replaceAll(source, 'src/');
  const locations = [...relative.matchAll(locationInSource)].map(([, location]) => location!);
  return locations.find((location) => !errorMakers.test(location)) ?? null;
}
