import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  downName,
  listFiles,
  sqlName,
  type Migration,
  type MigrationLayout,
} from '../../../cluster/client/dumps/migrations/folder.ts';
import { findMigrationLayout } from '../../../cluster/client/dumps/migrations/layouts.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { count, joinWithAnd } from '../../../lib/text.ts';
import { tryOr } from '../../../lib/try-or.ts';
import type { Context } from '../command.ts';

const mayBeMigration = /\.(?:sql|sql\.gz|sh)$|^\d.*\.(?:go|[cm]?[jt]s|py|rb|rs|php|exs|java|kt)$/i;

/** The files of one `--init`, with their whole paths as names, in one list for each connection. */
export function listInitFiles(context: Pick<Context, 'announce'>, path: string): MigrationLayout['sessions'] {
  // If the path cannot be read at all, `readInitFile` says why.
  const entries = path === '-' ? null : tryOr(() => readdirSync(path), null);
  if (entries === null) return [[{ name: path }]];
  const top = entries.filter((name) => !name.startsWith('.')).toSorted();
  const say = (sentence: string): void => context.announce(escapeControls(sentence));
  const layout = findMigrationLayout(path, top);
  const sessions = layout?.sessions.filter((one) => one.length > 0) ?? listScripts(path, top, say);
  if (layout !== null && sessions.length === 0)
    throw usageError('up', escapeControls(`${path} has the layout of ${layout.tool}, but no up migration.`));
  if (layout !== null) for (const sentence of describeLayout(path, layout)) say(sentence);
  return sessions.map((files) => files.map((file) => ({ ...file, name: join(path, file.name) })));
}

function describeLayout(path: string, layout: MigrationLayout): readonly string[] {
  const { tool, table, names, sessions, unused, warnings = [] } = layout;
  const taken = new Set(sessions.flat().map(({ name }) => name));
  const { stray = [], plain = [] } = Object.groupBy(
    names.filter((name) => !taken.has(name)),
    (name) => (mayBeMigration.test(name) && unused?.test(name) !== true ? 'stray' : 'plain'),
  );
  return [
    `${path} has the layout of ${tool}, so replab applies ${count(taken.size, 'file')} in that order, and no down part. It does not fill the table ${table}; for that, run the tool with --setup instead.`,
    ...(plain.length === 0 ? [] : [`--init leaves out ${joinWithAnd(plain)}.`]),
    ...stray.map((name) => `warning: --init skips ${join(path, name)}, which is no migration of ${tool}.`),
    ...warnings.map((warning) => `warning: ${warning}`),
  ];
}

/** Any other folder stands for its SQL files in the order of their names, as docker-entrypoint-initdb.d does. */
function listScripts(
  path: string,
  top: readonly string[],
  say: (sentence: string) => void,
): readonly (readonly Migration[])[] {
  if (!top.some((name) => sqlName.test(name))) {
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
  for (const name of top) {
    const advice = name.endsWith('.sh') ? ' Run a script with --setup.' : '';
    if (!sqlName.test(name))
      say(`warning: --init skips ${join(path, name)}, which is not a .sql or .sql.gz file.${advice}`);
    else if (downName.test(name))
      say(
        `warning: --init runs ${join(path, name)}, although its name is that of a down migration. replab does not know this layout, so run its tool with --setup.`,
      );
  }
  return top.filter((name) => sqlName.test(name)).map((name) => [{ name }]);
}
