/**
 * Finds the programs of an engine on this machine, such as `postgres` and its `initdb`, and reads their versions.
 */
import { readdirSync, realpathSync, statSync } from 'node:fs';
import { basename, delimiter, dirname, isAbsolute, join, resolve as resolvePath } from 'node:path';
import { isProgram } from '../../os/is-program.ts';
import { tryOr } from '../../../lib/try-or.ts';
import type { Installation } from '../kind.ts';
import { compareVersions } from '../server-choice.ts';

/** Packages install servers in these directories, but not every user has them on the path. */
const serverDirs = ['/usr/local/sbin', '/usr/sbin', '/usr/local/bin', '/opt/homebrew/bin'];

export function findProgram(names: readonly string[], env: NodeJS.ProcessEnv): string | null {
  return listPrograms(names, env)[0] ?? null;
}

/** A tool must fit the version of its server, so the server's own folders come first. */
export function findTool(name: string, server: string, env: NodeJS.ProcessEnv): string | null {
  const others = [dirname(tryOr(() => realpathSync(server), server)), join(server, '../../bin')];
  const own = [dirname(server), ...(readEnginePath(env) === null ? others : [])];
  return own.map((dir) => join(dir, name)).find(isProgram) ?? findProgram([name], env);
}

/**
 * The programs with one of these names on the path, and then in the usual directories of servers and in `more`.
 * If `REPLAB_ENGINE_PATH` is set, it looks only there.
 */
export function listPrograms(
  names: readonly string[],
  env: NodeJS.ProcessEnv,
  more: readonly string[] = [],
): readonly string[] {
  const only = readEnginePath(env);
  const dirs = only
    ? only
        .split(delimiter)
        .filter(Boolean)
        .map((dir) => resolvePath(dir))
    : [...(env['PATH'] ?? '').split(delimiter), ...serverDirs, ...more];
  const paths = dirs.filter((dir) => isAbsolute(dir)).flatMap((dir) => names.map((name) => join(dir, name)));
  return paths.filter(isProgram);
}

/** Homebrew does not put a formula such as `mariadb@11.4` on the path. These are its patterns for `listVersionedDirs`. */
export function listKegs(formula: string): readonly string[] {
  return ['/opt/homebrew', '/usr/local'].map((root) => `${root}/opt/${formula}@*`);
}

/** Each pattern ends with `*` for a version. Returns the `bin` of each such folder, the newest first. */
export function listVersionedDirs(patterns: readonly string[]): readonly string[] {
  return patterns
    .flatMap((pattern) => {
      const [parent, prefix] = [dirname(pattern), basename(pattern).slice(0, -1)];
      return tryOr(() => readdirSync(parent), [])
        .filter((name) => name.startsWith(prefix))
        .map((name) => ({ version: name.slice(prefix.length), dir: join(parent, name, 'bin') }));
    })
    .filter(({ version }) => /^[\d.]+$/.test(version))
    .toSorted(compareVersions)
    .map(({ dir }) => dir);
}

/** The installation of an engine that needs no program besides its server. */
export async function inspectLoneServer(server: string): Promise<Installation | null> {
  const version = await readProgramVersion(server);
  return version === null ? null : { version, server, programs: {} };
}

/** The only folders in which replab may look for engines; null if the user has not named any. */
export function readEnginePath(env: NodeJS.ProcessEnv): string | null {
  return env['REPLAB_ENGINE_PATH'] || null;
}

/** The environment of an engine's programs. Variables such as `PGPORT` would point them at the user's own database. */
export function buildEngineEnv(): Readonly<Record<string, string>> {
  const passed = ['PATH', 'LD_LIBRARY_PATH', 'DYLD_LIBRARY_PATH'].flatMap((name) =>
    process.env[name] === undefined ? [] : [[name, process.env[name]] as const],
  );
  return { ...Object.fromEntries(passed), LC_ALL: 'C' };
}

/** A text that changes when the file is changed or replaced. */
export function stampFile(path: string): string {
  const stat = tryOr(() => statSync(path), null);
  return [path, stat?.ino, stat?.size, stat?.mtimeMs].join();
}

/** Several steps of one `up` ask for the same program. */
const versions = new Map<string, string>();

/** The first version number in the output of `PROGRAM --version`; null if the program does not run. */
export async function readProgramVersion(
  path: string,
  options: readonly string[] = [],
): Promise<string | null> {
  const env = buildEngineEnv();
  const key = JSON.stringify([stampFile(path), env]);
  if (versions.has(key)) return versions.get(key)!;
  // Most commands run no program, and should not pay for this module.
  const { execFile } = process.getBuiltinModule('node:child_process');
  const output = await new Promise<string>((resolve) => {
    execFile(path, [...options, '--version'], { cwd: '/', env, timeout: 20_000 }, (error, stdout) =>
      resolve(error === null ? stdout : ''),
    );
  }).catch(() => '');
  const version = /\d+(?:\.\d+)+/.exec(output.replace(path, ''))?.[0] ?? null;
  if (version !== null) versions.set(key, version);
  return version;
}
