import { existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { has } from '../support/missing.ts';
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';
import { works } from './engines/foreign-program.ts';
import { shell } from './replab.ts';

/** Debian's packages are only for this one. */
const python = '/usr/bin/python3';
const hasModules = await works(python, '-c', 'import psycopg2, pytest');

export function hasPytest(): boolean {
  return has('pytest', hasModules, 'apt install python3-psycopg2 python3-pytest');
}

/** A copy from `init --example`. To save time, it gets links to the packages that it declares, and Debian's Python. */
export async function copyExample(name: string) {
  const [own, dir] = [shell(), tempDir()];
  await own.run(['init', '--example', name], { cwd: dir });
  const cwd = join(dir, name);
  if (existsSync(join(cwd, 'package.json'))) {
    const manifest = JSON.parse(readFileSync(join(cwd, 'package.json'), 'utf8')) as Record<string, object>;
    mkdirSync(join(cwd, 'node_modules'));
    for (const entry of [
      '.bin',
      ...Object.keys({ ...manifest['dependencies'], ...manifest['devDependencies'] }),
    ])
      symlinkSync(join(root, 'node_modules', entry), join(cwd, 'node_modules', entry));
  }
  symlinkSync(python, join(dir, 'python3'));
  const run = async (...words: string[]) => {
    const { exit, stdout, stderr } = await own.run(words, {
      cwd,
      env: { PATH: `${dir}:${own.env['PATH']}` },
    });
    return { exit, text: stdout + stderr };
  };
  return { cwd, run };
}
