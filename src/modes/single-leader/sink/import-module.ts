import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { extname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import { inputLimits } from '../../../lib/input-limits.ts';
import { readUserFile } from '../../../cluster/user-files/read.ts';

/**
 * Imports a user's module. Node.js itself reads only UTF-8 and knows extensions only in lower case, so hooks read the
 * module and the files that it imports by their paths.
 */
export async function importUserModule(file: string): Promise<unknown> {
  const entry = pathToFileURL(file).href;
  const ownUrls = new Set<string | undefined>();
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      const resolved = next(specifier, context);
      if (specifier === entry || (ownUrls.has(context.parentURL) && /^(?:[./]|file:)/.test(specifier)))
        ownUrls.add(resolved.url);
      return resolved;
    },
    load(url, context, next) {
      if (!ownUrls.has(url)) return next(url, context);
      const path = fileURLToPath(url);
      const extension = extname(path).toLowerCase();
      if (extension === '.node' || extension === '.wasm') return next(url, context);
      const source = readUserFile(path, inputLimits.rule, { keepLineEnds: true, allowNul: true });
      const isPlain = path.endsWith(extension) && source === readFileSync(path, 'utf8');
      if (isPlain || !/^\.(?:[cm]?[jt]s|json)$/.test(extension)) return next(url, context);
      return { source, format: chooseFormat(extension, source), shortCircuit: true };
    },
  });
  try {
    return await import(entry);
  } finally {
    hooks.deregister();
  }
}

function chooseFormat(extension: string, source: string): string {
  if (extension === '.json') return 'json';
  const isTyped = extension.endsWith('ts');
  if (/^\.[cm]/.test(extension))
    return `${extension[1] === 'm' ? 'module' : 'commonjs'}${isTyped ? '-typescript' : ''}`;
  // Types would not compile, so TypeScript is judged by its words.
  if (isTyped)
    return /\bexport\b/.test(source) || !/\bexports\b/.test(source)
      ? 'module-typescript'
      : 'commonjs-typescript';
  try {
    compileFunction(source);
    return 'commonjs';
  } catch {
    return 'module';
  }
}
