/** The ways from the source into dist/. Tests replace this file, to build dist/ when it is first needed. */
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';

const sources = {
  node: '../../node/process/main.ts',
  supervisor: '../../app/main/processes/supervisor.ts',
  reaper: '../../app/main/processes/reaper.ts',
  load: '../../app/main/processes/load.ts',
} as const;

/** The file that a process of replab starts with: in the bundle, or in the source, which Node runs directly. */
export function entryFile(name: keyof typeof sources): string {
  // A node is CommonJS, which starts faster. `stray-processes.ts` recognizes the others by their names.
  const built = name === 'node' ? './node.cjs' : `./${name}.js`;
  const file = import.meta.url.endsWith('.ts') ? sources[name] : built;
  return fileURLToPath(new URL(file, import.meta.url));
}

/** Reads a script or a style for a browser, which cannot run the source. So it comes from dist/ even if replab does not. */
export function readBuilt(name: string): Promise<string> {
  const folder = import.meta.url.endsWith('.ts') ? '../../../dist' : '.';
  return readFile(new URL(`${folder}/${name}`, import.meta.url), 'utf8');
}
