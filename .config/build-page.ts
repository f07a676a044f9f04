import { build, type Plugin } from 'esbuild';

/** d3-zoom can animate a zoom, which the page never does. The code for that would be a fifth of its script. */
const withoutTransitions: Plugin = {
  name: 'without-transitions',
  setup({ onResolve, onLoad, initialOptions }) {
    onResolve({ filter: /^d3-transition$/ }, ({ path }) => ({ path, namespace: 'stand-in' }));
    onLoad({ filter: /.*/, namespace: 'stand-in' }, () => ({
      resolveDir: initialOptions.absWorkingDir!,
      contents: `
        import { selection } from 'd3-selection';
        export function interrupt() { return this; }
        selection.prototype.interrupt = interrupt;`,
    }));
  },
};

/**
 * Bundles the script and the style that each page of a report contains. It uses esbuild, because Rolldown does not bundle
 * CSS. `inputs` are the bundled files, relative to `root`.
 */
export async function buildPage(root: string): Promise<{ script: string; style: string; inputs: string[] }> {
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    outdir: 'dist',
    entryPoints: ['src/app/page/browser/main.ts', 'src/app/page/browser/page.css'],
    bundle: true,
    format: 'esm',
    target: 'es2024',
    plugins: [withoutTransitions],
    minify: true,
    logLevel: 'silent',
    metafile: true,
    write: false,
  });
  const read = (ending: string): string => outputFiles.find(({ path }) => path.endsWith(ending))!.text;
  return { script: read('.js'), style: read('.css'), inputs: Object.keys(metafile.inputs) };
}
