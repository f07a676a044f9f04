import { existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';

/** Installs a Node.js in `dir`, and an npm if one is named. Returns the folder to put on the path. */
export async function installTools(dir: string, versions: { node: string; npm?: string }): Promise<string> {
  const { platform, arch } = process;
  const name = `${platform === 'darwin' && arch === 'arm64' ? 'node-bin' : 'node'}-${platform}-${arch}`;
  const tools = join(dir, 'bin');
  if (existsSync(tools)) return tools;
  const packages = [
    `${name}@${versions.node}`,
    ...(versions.npm === undefined ? [] : [`npm@${versions.npm}`]),
  ];
  await execa('npm', ['install', '--prefix', dir, '--prefer-offline', '--no-audit', ...packages]);
  // A name of its own: replab knows that the user's shell has no node_modules/.bin on its path.
  mkdirSync(tools);
  for (const program of versions.npm === undefined ? ['node'] : ['node', 'npm', 'npx'])
    symlinkSync(join(dir, 'node_modules/.bin', program), join(tools, program));
  return tools;
}
