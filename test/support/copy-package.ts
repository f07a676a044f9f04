import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import lock from '../../package-lock.json' with { type: 'json' };
import { root } from './root.ts';

/** Copies the built package with its dependencies into `dir`, for a user who cannot read the clone. */
export function copyPackage(dir: string): void {
  const dependencies = Object.entries(lock.packages).flatMap(([path, entry]) =>
    path === '' || 'dev' in entry || 'peer' in entry || !existsSync(join(root, path)) ? [] : [path],
  );
  for (const name of ['bin', 'dist', 'package.json', ...dependencies])
    cpSync(join(root, name), join(dir, name), { recursive: true });
}
