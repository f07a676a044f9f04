import { fileURLToPath } from 'node:url';

const sources = {
  node: '../../node/process/main.ts',
  supervisor: '../supervisor/main.ts',
  reaper: '../supervisor/reaper.ts',
  load: '../load/main.ts',
} as const;

/** The file that a process of replab starts with: in the bundle, or in the source, which Node runs directly. */
export function entryFile(name: keyof typeof sources): string {
  const file = import.meta.url.endsWith('.ts') ? sources[name] : `./${name}.js`;
  return fileURLToPath(new URL(file, import.meta.url));
}
