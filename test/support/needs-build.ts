/**
 * Decides from the import graph whether test code can reach dist/ by itself, so that a run of other tests needs no build.
 *
 * `lib/duration.test.ts` imports only pure modules, so it cannot. `node/process/process.test.ts` imports a helper that
 * forks a node, so it can. The answer errs towards a build: an import counts even if the test never calls it.
 */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { root } from './root.ts';

/** A test names dist/, bin/ or the package itself, or it starts a program, which could run any of them. */
const signOfTest =
  /['"`/]dist\b|['"`]bin\b|bin\/replab|(?:from |import\()'replab'|'(?:node:child_process|execa)'/;

const commentOrTypeImport = /^\s*(?:\/\/|\/\*|\* ).*|^(?:import|export) type \{[^}]*\} from .*/gm;
const relativeImport = /\b(?:from |import |import\(\s*)'(\.[^']+\.(?:tsx?|[cm]?js))'/g;

/** `testFiles` are absolute paths. */
export function needsBuild(testFiles: readonly string[]): boolean {
  // The loop also visits the modules that it adds.
  const modules = new Set(testFiles);
  for (const module of modules) {
    const code = readFileSync(module, 'utf8').replaceAll(commentOrTypeImport, '');
    if (signOfTest.test(code)) return true;

    for (const [, specifier] of code.matchAll(relativeImport)) {
      const imported = join(dirname(module), specifier!);
      // A string in a test can look like an import.
      if (existsSync(imported) && !relative(root, imported).startsWith('src/')) modules.add(imported);
    }
  }
  return false;
}
