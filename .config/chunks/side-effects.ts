/**
 * Chunks do not keep the order in which modules run, because esbuild runs a shared chunk first. And a chunk that has thrown
 * runs again at its next import. Neither shows while a module only declares things, so this check refuses other statements.
 */
import { transform } from 'esbuild';

/**
 * The time at which these modules run cannot matter: only the code that imports them relies on their statements. A module of
 * CommonJS is one large statement, so it must be here too. An item covers each path that begins with it.
 */
const harmless: readonly string[] = [
  'src/app/main/library/cluster.ts',
  ...[
    '@alcalzone/ansi-tokenize/build/ansiCodes.js',
    '@sec-ant/readable-stream/dist/ponyfill/asyncIterator.js',
    'chalk/source/index.js',
    'chalk/source/vendor/supports-color/index.js',
    'cli-cursor/index.js',
    'escape-string-regexp/',
    'execa/lib/return/final-error.js',
    'get-stream/source/index.js',
    'ink/build/components/',
    'ink/build/devtools',
    'ink/build/reconciler.js',
    'jsonata/',
    'minisearch/',
    'lib0/encoding.js',
    'lib0/environment.js',
    'lib0/storage.js',
    'lib0/string.js',
    'mimic-fn/',
    'onetime/',
    'pg-connection-string/',
    'react-reconciler/',
    'react/',
    'scheduler/',
    'signal-exit/',
    'slice-ansi/tokenize-ansi.js',
    'stack-utils/',
    'wrap-ansi/index.js',
    'yaml/',
    'yjs/dist/yjs.mjs',
  ].map((path) => `node_modules/${path}`),
];

const moduleMark = 'BEGIN_MODULE';
/** esbuild hides the code of CommonJS behind this start of a declaration. */
const commonJs = /^var [\w$]+ = (?=__commonJS\()/gm;
/**
 * The first line of a statement that declares nothing. esbuild indents the other lines, or begins them with a closing bracket.
 * Its `__export` only fills a namespace.
 */
const statementStart =
  /^(?![\s)\]}]|__export\(|(?:var|let|const|function\*?|async function\*?|class|import|export) ).+/gm;

/** `text` is a chunk as esbuild prints it. The `entries` run last and once, so they may do anything. */
export async function refuseSideEffects(text: string, entries: readonly string[]): Promise<void> {
  // esbuild writes the path of a module above its code. Without templates, no text has a line of its own.
  const { code } = await transform(text.replaceAll(/^\/\/ (\S+)$/gm, `${moduleMark}("$1");`), {
    supported: { 'template-literal': false },
    legalComments: 'none',
  });
  let module = '';
  for (const [statement] of code.replaceAll(commonJs, '').matchAll(statementStart)) {
    if (statement.startsWith(moduleMark)) module = statement.split('"')[1]!;
    else if (!entries.includes(module) && !harmless.some((path) => module.includes(path)))
      throw new Error(
        `${module} runs a statement as it loads, and chunks may change when that happens. See .config/chunks/README.md. It is: ${statement}`,
      );
  }
}
