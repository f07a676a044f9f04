/**
 * Recognizes a folder of Flyway migrations, with the default prefixes, and orders its files as `flyway migrate` would on an
 * empty database:
 *
 *     beforeMigrate.sql         a callback, which is named after its event
 *     B2__base.sql              the newest baseline, which replaces V1 and V2
 *     V3__a.sql, V10__b.sql     versioned migrations, by their numbers
 *     R__views.sql              repeatable migrations, by their descriptions
 *     afterMigrate.sql
 */
import { basename, join, relative, resolve } from 'node:path';
import { compareText } from '../../../lib/text.ts';
import {
  listFiles,
  lowerSqlName,
  maxLevels,
  padVersion,
  readHead,
  MigrationRefusal,
  sortByVersion,
  sqlName,
  type Migration,
  type MigrationLayout,
} from './folder.ts';

const tool = 'Flyway';
const migrationPrefix = /^(?:[VB]\d+(?:[._]\d+)*|R)__/;
const versioned = /^([VB])(\d+(?:[._]\d+)*)(?:__.*)?\.[Ss][Qq][Ll](?:\.[Gg][Zz])?$/;
const codeExtension = /\.(?:java|kt|groovy|scala|class|ps1|bat|cmd|sh|bash|py|js|json)$/i;
/** The events that `flyway migrate` fires before `beforeMigrate`, in their order. */
const openingEvents = [
  'afterConnect',
  'beforeValidate',
  'afterValidate',
  'createSchema',
  'beforeCreateSchema',
];
const migrateEvent =
  /^(?:(?:before|after)(?:Each)?Migrate|afterVersioned|beforeRepeatables|afterMigrateApplied)$/;
const lastEvent = 'afterMigrateOperationFinish';
const unsupportedEvent = /^(?:beforeConnect|(?:before|after)EachMigrateStatement)$/;

export function findFlywayLayout(folder: string, top: readonly string[]): MigrationLayout | null {
  // `top` has the folder's own entries. If these include SQL, migrations in a subfolder do not make it a folder of Flyway.
  const candidates = top.some((name) => lowerSqlName.test(name)) ? top : listFiles(folder, maxLevels);
  if (!candidates.some((name) => migrationPrefix.test(basename(name)))) return null;
  const names = listFiles(folder, maxLevels);
  const sql = names.filter(
    (name) => sqlName.test(name) && readSetting(folder, name, 'shouldExecute') !== 'false',
  );

  const toMigration = (name: string): Migration => readMigration(folder, name);
  const callbacksOn = (event: string): readonly Migration[] =>
    sortByDescription(sql.filter((name) => findEvent(name) === event)).map(toMigration);
  // Flyway restores the connection's role and schema before each such group of files.
  const resetFirst = (steps: readonly Migration[]): readonly Migration[] =>
    steps.map((step, i) => ({ ...step, resetsSession: i === 0 }));
  const withCallbacks = (name: string): readonly Migration[] =>
    resetFirst([...callbacksOn('beforeEachMigrate'), toMigration(name), ...callbacksOn('afterEachMigrate')]);
  const repeatable = sortByDescription(sql.filter((name) => basename(name).startsWith('R__')));
  return {
    tool,
    table: 'flyway_schema_history',
    names,
    sessions: [
      [
        ...[...openingEvents, 'beforeMigrate'].map(callbacksOn).map(resetFirst),
        ...listVersioned(folder, sql).map(withCallbacks),
        [
          ...callbacksOn('afterVersioned'),
          ...(repeatable.length > 0 ? callbacksOn('beforeRepeatables') : []),
        ],
        ...repeatable.map(withCallbacks),
        [...callbacksOn('afterMigrateApplied'), ...callbacksOn('afterMigrate'), ...callbacksOn(lastEvent)],
      ].flat(),
    ],
    // Undo migrations, replaced versions, the callbacks of other commands and of errors, and settings.
    unused:
      /(?:^|\/)(?:[UVB]\d[\d._]*__|(?:before|after)(?:Each)?(?:Clean|Info|Undo|Repair|Baseline|Repeatables|\w+Error))[^/]*$|\.conf$/,
    unsupported: [...names.filter(isUnsupported), ...listCodeElsewhere(folder)],
  };
}

/** `afterMigrate__grants.sql` gives `afterMigrate`. */
function findEvent(name: string): string {
  return basename(name).replace(/__.*|\.\w+$/, '');
}

/** A callback that runs before `beforeMigrate` or after `afterMigrate`. */
function isOuterCallback(name: string): boolean {
  return [...openingEvents, lastEvent].includes(findEvent(name));
}

function isUnsupported(name: string): boolean {
  const runs =
    migrationPrefix.test(basename(name)) || migrateEvent.test(findEvent(name)) || isOuterCallback(name);
  return unsupportedEvent.test(findEvent(name)) || (runs && codeExtension.test(name));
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

function findVersion(name: string): string {
  return padVersion(versioned.exec(basename(name))![2]!);
}

function sortByDescription(names: readonly string[]): readonly string[] {
  const describe = (name: string): string => basename(name).replace(sqlName, '').replaceAll('_', ' ');
  return names.toSorted((a, b) => compareText(describe(a), describe(b)));
}

/** A file `NAME.conf` has the settings of one migration. */
function readSetting(folder: string, name: string, setting: string): string | undefined {
  return new RegExp(String.raw`^\s*(?:flyway\.)?${setting}\s*[=:]\s*(.*?)\s*$`, 'm')
    .exec(readHead(join(folder, `${name}.conf`)))?.[1]!
    .toLowerCase();
}

function readMigration(folder: string, name: string): Migration {
  const read = (setting: string): string | undefined => readSetting(folder, name, setting);
  if ((read('shouldExecute') ?? 'true') !== 'true')
    throw new MigrationRefusal(
      join(folder, `${name}.conf`),
      'has a condition, which replab does not evaluate',
      tool,
    );
  return {
    name,
    asTransaction: read('executeInTransaction') !== 'false',
    hasPlaceholders: read('placeholderReplacement') !== 'false',
  };
}

/** Maven and Gradle keep migrations in code beside the folder `resources`. */
function listCodeElsewhere(folder: string): readonly string[] {
  const root = /^(.*\/src\/\w+)\/resources(?:\/|$)/.exec(resolve(folder))?.[1];
  return (root === undefined ? [] : ['java', 'kotlin']).flatMap((language) =>
    listFiles(join(root!, language), maxLevels)
      .filter((name) => migrationPrefix.test(basename(name)))
      .map((name) => relative(folder, join(root!, language, name))),
  );
}
