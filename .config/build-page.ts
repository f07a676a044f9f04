import { build } from 'esbuild';

/** `inputs` are the bundled files, relative to the root. */
export interface BrowserBundle {
  readonly script: string;
  readonly style: string;
  readonly inputs: readonly string[];
}

/** Bundles the script and the style that each page of a report contains. */
export function buildPage(root: string): Promise<BrowserBundle> {
  return bundleForBrowser(root, [
    'src/app/report/page/browser/main.ts',
    'src/app/report/page/browser/page.css',
  ]);
}

export async function bundleForBrowser(
  root: string,
  entryPoints: [script: string, style: string],
  define: Record<string, string> = {},
): Promise<BrowserBundle> {
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    outdir: 'dist',
    entryPoints,
    define,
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
