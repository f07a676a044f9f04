import { build } from 'esbuild';

/**
 * Bundles the script and the style that each page of a report contains. `inputs` are the bundled files, relative to
 * `root`.
 */
export async function buildPage(root: string): Promise<{ script: string; style: string; inputs: string[] }> {
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    outdir: 'dist',
    entryPoints: ['src/app/page/browser/main.ts', 'src/app/page/browser/page.css'],
    bundle: true,
    format: 'esm',
    target: 'es2024',
    minify: true,
    logLevel: 'silent',
    metafile: true,
    write: false,
  });
  const read = (ending: string): string => outputFiles.find(({ path }) => path.endsWith(ending))!.text;
  return { script: read('.js'), style: read('.css'), inputs: Object.keys(metafile.inputs) };
}
