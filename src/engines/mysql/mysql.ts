/** The descriptor of MySQL: its names, packages and modes, and how to tell its programs from those of MariaDB. */
import { realpathSync } from 'node:fs';
import { basename } from 'node:path';
import { listKegs, readProgramVersion } from '../../cluster/servers/process/find-program.ts';
import type { Installation } from '../../cluster/servers/kind.ts';
import { isOlderVersion } from '../../cluster/servers/server-choice.ts';
import type { ServerMode } from '../../cluster/servers/server-engine.ts';
import type { OptionSpec } from '../../replication/mode.ts';
import { pickLeaderOptions } from '../../replication/single-leader/servers/options.ts';
import { defineServerEngine } from '../engine-descriptor.ts';
import { defineFamilyDescriptor, familyFacts, findTools } from '../mysql-family/descriptor.ts';

const [sync] = pickLeaderOptions('sync');
const oldest = '8.0.30';

const syncOption: OptionSpec = {
  ...sync!,
  placeholder: 'none|K|all|majority',
  check: (text, members) =>
    /^(?:none|\d+|all|majority)$/.test(text)
      ? sync!.check(text, members)
      : 'none, a number, all or majority, because MySQL counts the followers that answer, and cannot wait for a certain one',
};

const leaderMode: ServerMode = {
  descriptor: defineFamilyDescriptor('MySQL', syncOption),
  lagging: () => ({
    by: 'apply',
    delay: 'SOURCE_DELAY',
    pause: 'a stopped SQL thread',
    stepMs: 1000,
    caveat: 'MySQL counts whole seconds: replab rounds up, and the lag can be up to 1s longer.',
  }),
  findMisfit: ({ version }) =>
    isOlderVersion(version, oldest)
      ? `replab needs MySQL ${oldest} or later, and has found ${version}.`
      : null,
  repeatsReads: () => true,
  loadRecipe: async () => (await import('./control.ts')).mysqlLeaderRecipe,
};

export const mysqlEngine = defineServerEngine({
  ...familyFacts,
  name: 'mysql',
  aliases: ['mysqld'],
  title: 'MySQL',
  packages: { brew: 'mysql', conda: ['mysql-server', 'mysql-client'] },
  schemes: ['mysql'],
  urlForms: { hasGoForm: true, jdbc: { scheme: 'jdbc:mysql', hostsOption: 'failOverReadOnly=false' } },
  sql: { ...familyFacts.sql, backslashClients: 'psql or the mysql client' },
  lacks: { 'a baseline with SET GLOBAL or MEMORY rows': 'reset starts from a copy of the disks' },
  drops: 'the rows and statements in the binary log of the old leader, if mysqlbinlog is installed',
  modes: { 'single-leader': leaderMode },
  majorParts: 2,
  search: { names: ['mysqld'], versionedDirs: listKegs('mysql'), inspect: inspectServer },
  dumps: {
    what: 'SQL, or a dump of mysqldump',
    loadReader: async () =>
      (await import('../mysql-family/dump/reader.ts')).createDumpReader({ title: 'MySQL', client: 'mysql' }),
  },
  loadSettingTable: async () => (await import('./setting-table.ts')).mysqlSettingTable,
  loadDriver: async () => (await import('./driver.ts')).openMysqlDriver,
});

async function inspectServer(server: string, env: NodeJS.ProcessEnv): Promise<Installation | null> {
  if (isOfMaria(server)) return null;
  const programs = findTools(server, env, ['mysqldump', 'mysql'], 'mysqlbinlog');
  if (Object.values(programs ?? {}).some(isOfMaria)) return null;
  const version = programs && (await readProgramVersion(server, ['--no-defaults']));
  // MariaDB before 10.5 has only that name.
  return programs === null || version === null || /^10\.[0-4]\./.test(version)
    ? null
    : { version, server, programs };
}

/** The packages of MariaDB install their programs under the names of MySQL too. */
function isOfMaria(program: string): boolean {
  return basename(realpathSync(program)).includes('mariadb');
}
