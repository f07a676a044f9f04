/**
 * Checks that no other user can have written to replab's directories. A cluster's record (`cluster.json`) names
 * processes to kill and a socket to connect to, so a forged one would be dangerous.
 */
import { existsSync, lstatSync, realpathSync, type Stats } from 'node:fs';
import { ReplabError } from '../control/errors/errors.ts';
import { tryOr } from '../../lib/try-or.ts';

/** Throws `directory-unsafe` if `unsafe` gives a reason. */
export function refuseUnsafe(path: string, unsafe: Unsafe | null): void {
  if (unsafe !== null) throw new ReplabError('directory-unsafe', { path, ...unsafe });
}

/** Null when the path cannot be reached. The next read or write there then reports why. */
function statOrNull(path: string): Stats | null {
  return tryOr(() => lstatSync(path), null);
}

interface Unsafe {
  /** The reason. */
  readonly detail: string;
  readonly fix: string;
}

/**
 * Like `whyUnsafe`, for the directory of all clusters, which may be a symbolic link (to a larger disk, for example).
 */
export function whyRootUnsafe(root: string): Unsafe | null {
  return existsSync(root) ? whyUnsafe(realpathSync.native(root)) : null;
}

/**
 * The reason why other users may have written at this path, and how to fix it. Null if they could not, or if nothing is
 * there.
 */
export function whyUnsafe(path: string): Unsafe | null {
  const stat = statOrNull(path);
  if (stat?.isSymbolicLink() === true) {
    return {
      detail: 'It is a symbolic link, which may lead anywhere',
      fix: `Remove the link (\`rm ${path}\`). To keep state elsewhere, set XDG_STATE_HOME.`,
    };
  }
  if (stat?.isDirectory() !== true) return null;
  if (stat.uid !== process.getuid?.()) {
    return {
      detail: `It belongs to another user (uid ${stat.uid})`,
      fix: 'Run replab as that user, or set XDG_STATE_HOME to a directory of your own.',
    };
  }
  if ((stat.mode & 0o022) === 0) return null;
  return {
    detail: 'Other users may write in it',
    fix: `If nothing in it is theirs, close it: \`chmod 700 ${path}\`.`,
  };
}

/** The reason why an existing directory cannot be trusted; null if it can. */
export function whyNotPrivate(path: string): string | null {
  const stat = lstatSync(path);
  if (!stat.isDirectory()) return 'It is not a directory';
  if (stat.uid !== process.getuid?.()) return 'It belongs to another user';
  return (stat.mode & 0o077) !== 0 ? 'Other users may enter it' : null;
}
