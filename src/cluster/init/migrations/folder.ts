/**
 * The types and helpers that the layouts of all migration tools share. A *layout* says how a tool such as Flyway or goose
 * would run a folder: which files, in which order, and on how many connections.
 */
import { readdirSync, readSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { openFile } from '../../os/open-file.ts';
import { tryOr } from '../../../lib/try-or.ts';
import { headBytes, type LineRules } from './up-part.ts';

/** A file of `--init`, with the rules of its tool. */
export interface Migration extends LineRules {
  /** In a layout, its path from the folder. */
  readonly name: string;
  readonly asTransaction?: boolean;
  readonly resetsSession?: boolean;
}

export interface MigrationLayout {
  readonly tool: string;
  /** The table in which the tool notes the versions that it has applied. */
  readonly table: string;
  /** The migrations in their order, with one list for each connection. */
  readonly sessions: readonly (readonly Migration[])[];
  /** All paths that the tool looks at. */
  readonly names: readonly string[];
  /** Matches the files that belong to the layout although they do not run, such as down parts. */
  readonly unused?: RegExp;
  /** The folder may also be one of plain scripts. */
  readonly isGuess?: true;
  /** The files may be meant to run in the order of their names (10 before 2). Only the folder's name suggests a tool. */
  readonly mayGoByName?: boolean;
  /** Migrations and callbacks that the tool would run, but replab cannot. The paths are from the folder. */
  readonly unsupported?: readonly string[];
}

/** The deepest subfolder in which replab looks for migrations. */
export const maxLevels = 12;

export const sqlName = /\.sql(?:\.gz)?$/i;
export const lowerSqlName = /\.sql(?:\.gz)?$/;
/** A shell script, or a migration or seed in code: `setup.sh`, `2_a.py`, `seed.ts`. */
export const programName = /\.sh$|^(?:\d|seed).*\.(?:go|[cm]?[jt]s|py|rb|rs|php|exs|java|kt)$/i;
/** A name that a tool gives only to down migrations: `U2__a.sql`, `2_a.down.sql`. */
export const sureDownName = /^U\d[\d._]*__|^\d+_.*\.down\.sql/i;

/** Also true of `rollback.sql` and `001.undo.sql`, and so of `cool_down.sql`. */
export function mayBeDownMigration(name: string): boolean {
  return sureDownName.test(name) || /(?:^|[._-])(?:down|undo|rollback|revert)\./i.test(name);
}

export function hasUpperExtension(name: string): boolean {
  return sqlName.test(name) && !lowerSqlName.test(name);
}

/** The relative paths in a folder, `levels` deep, without hidden ones. That of an unreadable folder ends with a slash. */
export function listFiles(
  folder: string,
  levels: number,
  parents: readonly string[] = [],
): readonly string[] {
  const real = tryOr(() => realpathSync(folder), folder);
  if (parents.includes(real)) return []; // Symbolic links form a cycle.
  return tryOr(() => readdirSync(folder), [])
    .filter((name) => !name.startsWith('.') && name !== 'node_modules')
    .toSorted()
    .flatMap((name) => {
      const path = join(folder, name);
      if (levels === 1 || !tryOr(() => statSync(path).isDirectory(), false)) return [name];
      const inner = listFiles(path, levels - 1, [...parents, real]).map(
        (innerPath) => `${name}/${innerPath}`,
      );
      if (inner.length > 0) return inner;
      const isReadable = tryOr(() => readdirSync(path), null) !== null;
      return [isReadable ? name : `${name}/`];
    });
}

/** The ASCII at the start of a file, also of one in UTF-16. It is empty if the file cannot be read. */
export function readHead(path: string): string {
  if (!tryOr(() => statSync(path).isFile(), false)) return '';
  using file = tryOr(() => openFile(path, 'r'), null);
  if (file === null) return '';
  const bytes = Buffer.allocUnsafe(headBytes);
  return bytes.toString('latin1', 0, readSync(file.fd, bytes)).replaceAll(/[\0\x80-\xFF]/g, '');
}

/** replab cannot do what the tool would. The message is a sentence without its full stop. */
export class MigrationRefusal extends Error {
  readonly tool: string;

  /** `why` continues a sentence that begins with the path. */
  constructor(path: string, why: string, tool: string) {
    super(`${path} ${why}`);
    this.tool = tool;
  }
}

/** Sorts by the text of `findVersion`. Throws if two migrations have the same version. */
export function sortByVersion(
  folder: string,
  tool: string,
  names: readonly string[],
  findVersion: (name: string) => string,
): readonly string[] {
  const byVersion = new Map<string, string>();
  for (const name of names) {
    const other = byVersion.get(findVersion(name));
    if (other !== undefined)
      throw new MigrationRefusal(
        join(folder, other),
        `and ${join(folder, name)} have the same version`,
        tool,
      );
    byVersion.set(findVersion(name), name);
  }
  return [...byVersion.keys()].toSorted().map((version) => byVersion.get(version)!);
}

/** Pads with zeros, so that numbers sort correctly as strings. */
export function padNumber(digits: string): string {
  return digits.replace(/^0+/, '').padStart(64, '0');
}

/** A text that sorts as the version does. `1_2`, `1.2` and `1.2.0` are the same version. */
export function padVersion(version: string): string {
  return version
    .replace(/(?:[._]0+)+$/, '')
    .split(/[._]/)
    .map(padNumber)
    .join('');
}
