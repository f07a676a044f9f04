/** Writes the source map of a file of chunks, which `src/cluster/os/source-lines.ts` reads after an error. */
import { decode, encode, type SourceMapSegment } from '@jridgewell/sourcemap-codec';

/** `line` is the first line of the chunk in the file, and `map` is esbuild's map of the chunk. */
export function joinMaps(chunks: readonly { readonly line: number; readonly map: string }[]): string {
  const sections = chunks.map(({ line, map }) => {
    const { sources, mappings } = JSON.parse(map) as { sources: string[]; mappings: string };
    return {
      offset: { line, column: 0 },
      map: {
        version: 3,
        sources: sources.map((path) => path.replace(/^\.\.\//, '')),
        mappings: encode(decode(mappings).map(dropColumns)),
      },
    };
  });
  return JSON.stringify({ version: 3, sections });
}

/** Keeps only the segments that begin another line of the source. The others would make the map five times as large. */
function dropColumns(segments: readonly SourceMapSegment[]): SourceMapSegment[] {
  return segments
    .filter(([, source, line], i) => source !== segments[i - 1]?.[1] || line !== segments[i - 1]?.[2])
    .map(([column, source, line]) => (source === undefined ? [column] : [column, source, line!, 0]));
}
