import { existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { root } from '../support/root.ts';

export interface Versions {
  readonly node: string;
  readonly npm: string;
}

/** Installs a Node.js and an npm, unless an earlier run has. Returns the folder to put on the path. */
export async function installTools({ node, npm }: Versions): Promise<string> {
  const dir = join(root, '.tmp/install', `node-${node}-npm-${npm}`);
  const tools = join(dir, 'bin');
  if (existsSync(tools)) return tools;

  const { platform, arch } = process;
  const name = `${platform === 'darwin' && arch === 'arm64' ? 'node-bin' : 'node'}-${platform}-${arch}`;
  await execa('npm', ['install', '--prefix', dir, '--no-audit', `${name}@${node}`, `npm@${npm}`]);

  // A name of its own: replab knows that the user's shell has no node_modules/.bin on its path.
  mkdirSync(tools);
  for (const program of ['node', 'npm', 'npx'])
    symlinkSync(join(dir, 'node_modules/.bin', program), join(tools, program));
  return tools;
}
