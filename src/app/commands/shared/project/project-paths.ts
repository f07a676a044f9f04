/** Lists the files of a user's project, for `init` and for the check `wrong-database`. */
import { existsSync, readdirSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import { describeError, ReplabError } from '../../../../cluster/control/errors/errors.ts';
import { messageOf } from '../../../../lib/text.ts';
import { tryOr } from '../../../../lib/try-or.ts';

/** Directories with dependencies, build output or the data of tests. */
const ignoredDirectory =
  /^(?:\.(?!devcontainer$|docker$|envs$|local$).*|node_modules|vendor|venv|deps|site-packages|target|_?build|dist|testdata|fixtures|examples?)$/;
/** Bounds the time in a huge tree, such as a home directory. */
const maxDirectories = 5000;

/**
 * The paths in `root` and in up to `maxDepth` levels of directories below it, the nearest first. That of a directory ends with a
 * slash. It follows no symbolic link to a directory.
 */
export function listProjectPaths(root: string, maxDepth: number): readonly string[] {
  const directories = [{ path: join(root, '/'), depth: 0 }];
  const paths: string[] = [];
  for (const { path: directory, depth } of directories) {
    for (const entry of tryOr(() => readdirSync(directory, { withFileTypes: true }), [])) {
      const path = join(directory, entry.name);
      if (!entry.isDirectory()) paths.push(path);
      else if (
        depth < maxDepth &&
        !ignoredDirectory.test(entry.name) &&
        directories.length < maxDirectories
      ) {
        paths.push(`${path}/`);
        directories.push({ path: `${path}/`, depth: depth + 1 });
      }
    }
  }
  return paths;
}

/** Deep enough for `apps/web/.env`. Only in a repository or beside a replab.yaml are the subdirectories a part of the project. */
export function listNearPaths(
  directory: string,
  isProject = existsSync(join(directory, 'replab.yaml')),
): readonly string[] {
  return listProjectPaths(directory, isProject || listDirectoriesUpToRoot(directory).length > 0 ? 2 : 0);
}

/** `start` and its parents, up to the root of its git repository. Empty outside a repository. */
export function listDirectoriesUpToRoot(start: string): readonly string[] {
  const directories = [start];
  let directory = start;
  while (!existsSync(join(directory, '.git'))) {
    const parent = join(directory, '..');
    if (resolve(parent) === resolve(directory)) return [];
    directories.push(parent);
    directory = parent;
  }
  return directories;
}

/** Unlike `resolve`, it keeps a path relative, as messages show it. */
export function locate(directory: string, path: string): string {
  return isAbsolute(path) ? path : join(directory, path);
}

/** A sentence that says why a file of the project cannot be used. */
export function describeFileError(error: unknown): string {
  return error instanceof ReplabError ? describeError(error).what : `${messageOf(error)}.`;
}
