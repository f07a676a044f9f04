import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { ReplabError } from '../control/errors/errors.ts';
import { makePrivateDir } from './state-dir.ts';

/** `$XDG_CACHE_HOME/replab`, else `~/.cache/replab`. */
export function findCacheRoot(env: NodeJS.ProcessEnv): string {
  const given = env['XDG_CACHE_HOME'] ?? '';
  return join(isAbsolute(given) ? given : join(homedir(), '.cache'), 'replab');
}

/** Creates a folder of the cache if it is missing. Throws `cache-unusable` with the reason that `whyNot` gives. */
export function openCacheDir(path: string, whyNot: (path: string) => string | null): void {
  let existing = path;
  while (!existsSync(existing)) existing = dirname(existing);
  // Under sudo, a folder of root would lock the user out of their own cache.
  if (process.getuid?.() === 0 && statSync(existing).uid !== 0)
    throw new ReplabError('cache-unusable', { path: existing, detail: 'It belongs to another user' });
  try {
    if (existing !== path) makePrivateDir(path);
    accessSync(path, constants.W_OK);
  } catch (error) {
    throw new ReplabError('cache-unusable', { path, detail: 'It cannot write there' }, { cause: error });
  }
  const detail = whyNot(path);
  if (detail !== null) throw new ReplabError('cache-unusable', { path, detail });
}
