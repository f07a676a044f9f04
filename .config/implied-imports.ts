import { basename } from 'node:path';
import type { BuildResult } from 'esbuild';

/**
 * The files of a build by name, without the imports that others imply. esbuild makes each file import all chunks that
 * it reaches, also through other chunks. Node.js resolves every such line again, which costs a tenth of a command's time.
 */
export function withoutImpliedImports({
  metafile,
  outputFiles,
}: BuildResult<{ metafile: true; write: false }>): [name: string, text: string][] {
  const direct = new Map(
    Object.entries(metafile.outputs).map(([path, { imports }]) => [
      basename(path),
      imports
        .filter((one) => one.kind === 'import-statement' && !one.external)
        .map((one) => basename(one.path)),
    ]),
  );
  const known = new Map<string, ReadonlySet<string>>();

  /** The chunks that the imports of a file import, at any depth. Chunks have no cycles. */
  function implied(name: string): ReadonlySet<string> {
    if (!known.has(name))
      known.set(name, new Set(direct.get(name)!.flatMap((one) => [...direct.get(one)!, ...implied(one)])));
    return known.get(name)!;
  }

  return outputFiles.map(({ path, text }) => {
    const name = basename(path);
    const prune = (line: string, chunk: string): string => (implied(name).has(chunk) ? '' : line);
    return [name, text.replaceAll(/^import "\.\/(chunk-\w+\.js)";$/gm, prune)];
  });
}
