import { readdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import {
  downName,
  listFiles,
  lowerSqlName,
  maxLevels,
  MigrationRefusal,
  padVersion,
  sqlName,
  sureDownName,
  type Migration,
  type MigrationLayout,
} from './migrations/folder.ts';
import { findMigrationLayout, guessLineRules } from './migrations/layouts.ts';
import { usageError } from '../control/errors/errors.ts';
import type { SqlDialect } from '../servers/kind.ts';
import { escapeControls } from '../../lib/controls.ts';
import { tryOr } from '../../lib/try-or.ts';
import {
  adviseTool,
  describeLayout,
  describeScripts,
  type FolderReport,
  type InitOptions,
} from './folder-messages.ts';

/** The files of one `--init`. */
export interface InitFiles {
  /** One list for each connection, with whole paths as names. */
  readonly sessions: MigrationLayout['sessions'];
  readonly layout?: MigrationLayout;
  readonly report?: FolderReport;
  /** Notes and warnings about the choice of the files. */
  readonly messages: readonly string[];
  /** About the chosen files that may be down migrations. */
  readonly downWarnings?: readonly string[];
}

/**
 * The ways to read a folder. Each later one is a fallback that keeps the folders of a release loading.
 * - `required` (0.3.0) skips the optional callbacks of a layout.
 * - `by-name` (0.3.0) also sorts numbered files by name, if they may be plain scripts.
 * - `plain` (0.2.0) knows no tool, but skips down migrations.
 */
export const folderRules = ['full', 'required', 'by-name', 'plain'] as const;
export type FolderRule = (typeof folderRules)[number];

export function listInitFiles(path: string, rule: FolderRule, options: InitOptions): InitFiles {
  // If the path cannot be read at all, `readInitFile` says why.
  const entries = path === '-' ? null : tryOr(() => readdirSync(path), null);
  if (entries === null) {
    // The user may have added a file that the folder's tool skips. As a plain script, it must not run twice.
    const isInFolder = options.paths.some((folder) => resolve(folder) === resolve(path, '..'));
    const isCovered =
      rule === 'plain' && isInFolder && listPlainScripts(dirname(path)).includes(basename(path));
    return { sessions: isCovered ? [] : [[{ name: path }]], messages: [] };
  }
  const top = entries.filter((name) => !name.startsWith('.')).toSorted();
  const isPlain = rule === 'plain' && listPlainScripts(path).length > 0;
  const seen = top.filter((name) => !isPlain || !sureDownName.test(name));
  const layout = isPlain ? null : findLayout(path, seen, options.sql);
  const byName = layout === null || (rule === 'by-name' && layout.mayGoByName === true);
  const runs = ({ name }: Migration): boolean => rule === 'full' || layout?.optional?.includes(name) !== true;
  const files = byName
    ? listScripts(path, seen, isPlain)
    : layout.sessions.map((session) => session.filter(runs));
  const sessions = files.map((session) => session.map((file) => ({ ...file, name: join(path, file.name) })));
  const applied = new Set(files.flat().map(({ name }) => name));
  const leftOut = (layout?.names ?? top).filter((name) => !applied.has(name));
  const downWarnings = [...applied]
    .filter((name) => (layout === null || layout.isGuess === true) && downName.test(name))
    .map(
      (name) =>
        `warning: --init runs ${join(path, name)}, although its name looks like that of a down migration. If it is one, run its tool with --setup.`,
    );
  if (layout === null)
    return { sessions, downWarnings, messages: describeScripts(path, [...applied], leftOut, options) };
  const report = { path, tool: layout.tool, applied: [...applied], leftOut };
  return { sessions, layout, report, downWarnings, messages: describeLayout(layout, report, options) };
}

/**
 * Empty if plain scripts would give wrong data: a subfolder may have migrations, only Flyway knows when a file runs, or
 * the names sort differently from the versions.
 */
function listPlainScripts(path: string): readonly string[] {
  const names = listFiles(path, maxLevels);
  const scripts = names.filter((name) => sqlName.test(name) && !sureDownName.test(name));
  const versions = scripts.flatMap((name) => {
    const [, prefix, version] = /^(V?)(\d+(?:[._]\d+)*)/.exec(name) ?? [];
    return version === undefined ? [] : prefix + padVersion(version);
  });
  const isUnfit =
    names.some((name) => /\/$|\.sql\.conf$/.test(name)) ||
    scripts.some((name) => /\/|^(?:(?:before|after)[A-Z]|R__|B[\d._]+__)/.test(name)) ||
    versions.slice(1).some((version, i) => version < versions[i]!);
  return isUnfit ? [] : scripts;
}

function findLayout(path: string, top: readonly string[], sql: SqlDialect): MigrationLayout | null {
  const refuse = (sentence: string): Error => usageError('up', escapeControls(sentence));
  let layout: MigrationLayout | null;
  try {
    layout = findMigrationLayout(path, top);
  } catch (error) {
    if (!(error instanceof MigrationRefusal)) throw error;
    throw refuse(
      `${error.message}. Correct the folder, or ${adviseTool(error.tool, sql)}. With one --init for each file, they run as plain SQL.`,
    );
  }
  const unreadable = layout?.names.find((name) => name.endsWith('/'));
  if (unreadable !== undefined)
    throw refuse(`${join(path, unreadable)} cannot be read, and may have migrations.`);
  if (layout?.sessions.flat().length === 0)
    throw refuse(`${path} has the layout of ${layout.tool}, but no up migration in SQL.`);
  return layout;
}

/** Any other folder stands for its SQL files in the order of their names, as docker-entrypoint-initdb.d does. */
function listScripts(
  path: string,
  top: readonly string[],
  guessesLineRules: boolean,
): readonly (readonly Migration[])[] {
  // Releases skipped a file such as `rollback.SQL`, and running it would destroy the data that they loaded.
  const sql = top.filter((name) => (downName.test(name) ? lowerSqlName : sqlName).test(name));
  if (sql.length === 0) {
    const inner = listFiles(path, 3).find((name) => sqlName.test(name));
    const hint =
      inner === undefined ? '' : ` The folder ${join(path, dirname(inner).split('/')[0]!)} has some.`;
    throw usageError(
      'up',
      escapeControls(
        `The folder ${path} has no .sql or .sql.gz file.${hint} Name other files with one --init each, or run your migrations with --setup.`,
      ),
    );
  }
  return sql.map((name) => [{ name, ...(guessesLineRules && guessLineRules(join(path, name))) }]);
}
