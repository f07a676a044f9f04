import { findProgram, readProgramVersion } from '../../cluster/servers/find-program.ts';
import type { Installation } from '../../cluster/servers/kind.ts';
import { defineMariaMesh } from './mesh-mode.ts';
import { defineMariaLeader } from './mode.ts';
import { sqlEngineOperations } from '../../cluster/servers/sql-operations.ts';
import { defineServerEngine } from '../engine-row.ts';

export const mariadbEngine = defineServerEngine({
  name: 'mariadb',
  aliases: ['mysql', 'maria'],
  title: 'MariaDB',
  packages: { debian: 'mariadb-server', brew: 'mariadb' },
  schemes: ['mysql', 'mariadb'],
  login: { user: 'replab', database: 'replab' },
  isLoginRefusal: ({ errno }) => errno === 1045,
  sql: {
    // `\N` is NULL.
    token: /(--(?=\s)|#|\/\*|['"`])|\\N|[\w$\u0080-\uFFFF]+|\S/g,
    escaping: ["'", '"'],
    backslashClients: 'psql or the mariadb client',
  },
  modes: {
    'single-leader': defineMariaLeader(sqlEngineOperations),
    'multi-leader': defineMariaMesh(sqlEngineOperations),
  },
  find: findMariadb,
  loadDriver: async () => (await import('./driver.ts')).openMariaDriver,
});

async function findMariadb(env: NodeJS.ProcessEnv): Promise<Installation | null> {
  const server = findProgram(['mariadbd'], env);
  if (server === null) return null;
  const programs: Record<string, string> = {};
  for (const name of ['mariadb-install-db', 'mariadb-dump', 'mariadb']) {
    const path = findProgram([name], env);
    if (path === null) return null;
    programs[name] = path;
  }
  const version = await readProgramVersion(server, ['--no-defaults']);
  return version === null ? null : { version, server, programs };
}
