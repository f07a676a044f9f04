import { fileURLToPath } from 'node:url';

/**
 * The path of a file or folder that comes with replab. It is beside `dist/`, or beside `src/` if replab runs from
 * source.
 */
export function ownFile(path: string): string {
  const root = import.meta.url.endsWith('.ts') ? '../../../' : '../';
  return fileURLToPath(new URL(root + path, import.meta.url));
}
