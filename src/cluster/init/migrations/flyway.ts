/** The layout of Flyway with its default prefixes, separators and placeholders. */
import { basename, join, resolve } from 'node:path';
import { compareText } from '../../../lib/text.ts';
import {
  listFiles,
  padNumber,
  readHead,
  MigrationRefusal,
  sortByVersion,
  sqlName,
  type Migration,
  type MigrationLayout,
} from './folder.ts';

const tool = 'Flyway';
const levels = 12;
const typical = /^(?:[VB]\d+(?:[._]\d+)*|R)__/;
const versioned = /^([VB])(\d+(?:[._]\d+)*)(?:__.*)?\.sql(?:\.gz)?$/;
const code = /\.(?:java|kt|groovy|scala|class|ps1|bat|cmd|sh|bash|py|js|json)$/;
/** The events of `flyway migrate` that succeeds. */
const callback =
  /^(before(?:Connect|Migrate|EachMigrate(?:Statement)?|Repeatables)|after(?:Connect|Migrate(?:Applied)?|EachMigrate(?:Statement)?|Versioned))(?:__.*)?\.\w+$/;

export function findFlywayLayout(folder: string, top: readonly string[]): MigrationLayout | null {
  // Beside other SQL, a folder of migrations further down is not what the user has named.
  const candidates = top.some((name) => sqlName.test(name)) ? top : listFiles(folder, levels);
  if (!candidates.some((name) => typical.test(basename(name)))) return null;
  const names = listFiles(folder, levels);
  for (const name of names) checkFile(join(folder, name));
  const sql = names.filter((name) => sqlName.test(name));
  const toMigration = (name: string): Migration => readMigration(folder, name);
  const on = (event: string): readonly Migration[] =>
    sortByDescription(sql.filter((name) => callback.exec(basename(name))?.[1] === event)).map(toMigration);
  const withCallbacks = (name: string): readonly Migration[] =>
    [...on('beforeEachMigrate'), toMigration(name), ...on('afterEachMigrate')].map((step, i) => ({
      ...step,
      resetsSession: i === 0,
    }));
  const repeatable = sortByDescription(sql.filter((name) => basename(name).startsWith('R__')));
  return {
    tool,
    table: 'flyway_schema_history',
    names,
    sessions: [
      [
        on('beforeMigrate'),
        ...listVersioned(folder, sql).map(withCallbacks),
        [...on('afterVersioned'), ...(repeatable.length > 0 ? on('beforeRepeatables') : [])],
        ...repeatable.map(withCallbacks),
        [...on('afterMigrateApplied'), ...on('afterMigrate')],
      ].flat(),
    ],
    unused: /(?:^|\/)(?:[UVB]\d[\d._]*__|before[A-Z]|after[A-Z])[^/]*$|\.conf$/,
    warnings: listCodeElsewhere(folder).map(
      (path) =>
        `${path} looks like a migration in code, which replab cannot run. If the schema needs it, run Flyway itself with --setup.`,
    ),
  };
}

function checkFile(path: string): void {
  const name = basename(path);
  const event = callback.exec(name)?.[1];
  if (code.test(name) && (typical.test(name) || event !== undefined))
    throw new MigrationRefusal(path, 'is a migration in code, which replab cannot run', tool);
  if (sqlName.test(name) && /Connect|Statement/.test(event ?? ''))
    throw new MigrationRefusal(path, 'is a callback that replab cannot run at its event', tool);
}

/** On an empty database, the newest baseline takes the place of all versions up to its own. */
function listVersioned(folder: string, sql: readonly string[]): readonly string[] {
  const list = (prefix: string): readonly string[] =>
    sortByVersion(
      folder,
      tool,
      sql.filter((name) => versioned.exec(basename(name))?.[1] === prefix),
      findVersion,
    );
  const baseline = list('B').at(-1);
  if (baseline === undefined) return list('V');
  return [baseline, ...list('V').filter((name) => findVersion(name) > findVersion(baseline))];
}

/** `1_2`, `1.2` and `1.2.0` are the same version. */
function findVersion(name: string): string {
  const version = versioned.exec(basename(name))![2]!;
  return version
    .replace(/(?:[._]0+)+$/, '')
    .split(/[._]/)
    .map(padNumber)
    .join('');
}

function sortByDescription(names: readonly string[]): readonly string[] {
  const describe = (name: string): string => basename(name).replace(sqlName, '').replaceAll('_', ' ');
  return names.toSorted((a, b) => compareText(describe(a), describe(b)));
}

/** A file `NAME.conf` has the settings of one migration. */
function readMigration(folder: string, name: string): Migration {
  const path = join(folder, `${name}.conf`);
  const settings = readHead(path);
  const read = (setting: string): string | undefined =>
    new RegExp(String.raw`^\s*(?:flyway\.)?${setting}\s*[=:]\s*(.*?)\s*$`, 'm')
      .exec(settings)?.[1]!
      .toLowerCase();
  if ((read('shouldExecute') ?? 'true') !== 'true')
    throw new MigrationRefusal(path, 'has a condition, which replab does not evaluate', tool);
  return {
    name,
    asTransaction: read('executeInTransaction') !== 'false',
    hasPlaceholders: read('placeholderReplacement') !== 'false',
  };
}

/** Maven and Gradle keep migrations in code beside the folder `resources`. Only the settings of Flyway tell whether they belong. */
function listCodeElsewhere(folder: string): readonly string[] {
  const root = /^(.*\/src\/\w+)\/resources(?:\/|$)/.exec(resolve(folder))?.[1];
  return (root === undefined ? [] : ['java', 'kotlin']).flatMap((language) =>
    listFiles(join(root!, language), levels)
      .filter((name) => typical.test(basename(name)))
      .map((name) => join(root!, language, name)),
  );
}
