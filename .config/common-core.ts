import { join, relative } from 'node:path';
import { build, type Plugin } from 'esbuild';

/**
 * Keeps the modules that every command loads in few chunks. esbuild makes a chunk for each set of lazy imports that reach
 * a module, and each chunk takes time to load. So each lazy import also imports `core`, which the command has loaded already.
 * So do the `entries` that run commands.
 */
export function withCommonCore(core: readonly string[], entries: readonly string[]): Plugin {
  const namespace = 'lazy';
  return {
    name: 'common-core',
    setup(bundler) {
      const root = bundler.initialOptions.absWorkingDir!;
      const wrapped: string[] = [];
      bundler.onResolve({ filter: /\.ts$/ }, ({ kind, path: given, resolveDir }) => {
        const path = relative(root, join(resolveDir, given));
        const getsCore = kind === 'dynamic-import' || (kind === 'entry-point' && entries.includes(path));
        return getsCore ? { namespace, path } : undefined;
      });
      bundler.onLoad({ filter: /./, namespace }, ({ path }) => {
        wrapped.push(path);
        const lines = [...core.map((one) => `import './${one}';`), `export * from './${path}';`];
        return { contents: lines.join('\n'), resolveDir: root };
      });
      bundler.onEnd(() => refuseDefaultExports(root, wrapped));
    },
  };
}

/** `export *` leaves out a default export, so the importer would get `undefined`. */
async function refuseDefaultExports(root: string, entryPoints: string[]): Promise<void> {
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints,
    outdir: 'unwritten',
    format: 'esm',
    logLevel: 'silent',
    metafile: true,
    write: false,
  });
  const found = Object.values(metafile.outputs).find(({ exports }) => exports.includes('default'));
  if (found !== undefined)
    throw new Error(`${found.entryPoint} loads lazily, and would lose its default export. Give that a name.`);
}
