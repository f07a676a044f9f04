import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { installData } from '../../cluster/servers/disks/install-data.ts';
import type { ServerCommands, ServerNode } from '../../cluster/servers/server.ts';
import {
  resolveListedSettings,
  type ConfigValues,
  type SettingDefinition,
} from '../../cluster/servers/setting-table.ts';
import { mysqlLogins } from '../mysql-family/accounts.ts';
import { formatServerFlags } from '../mysql-family/setting-table.ts';
import { prepareFamilyServer } from '../mysql-family/start.ts';
import { mariaCommonSettings, mariaInstallSettings } from './setting-table.ts';

/** With these, a client could write at a follower, steer replication, or act as another user who can. */
const adminRights = [
  'SUPER',
  'READ_ONLY ADMIN',
  'SET USER',
  'BINLOG ADMIN',
  'BINLOG REPLAY',
  'CONNECTION ADMIN',
  'FEDERATED ADMIN',
  'REPLICATION MASTER ADMIN',
  'REPLICATION SLAVE ADMIN',
  'SHUTDOWN',
  'FILE',
];

export function prepareMariaServer(
  node: ServerNode,
  more: readonly SettingDefinition[],
): Promise<ServerCommands> {
  return prepareFamilyServer(node, {
    rows: [...mariaCommonSettings, ...more],
    install: (data, format) => install(node, data, format),
    loginStatements: listLoginStatements(node.endpoint.password ?? ''),
  });
}

const hostHasNoAccount = 1130;

/** If a statement of `init.sql` fails, the server runs on without the accounts. */
export function explainMariaStart({ logFile }: ServerNode, error: unknown): string | undefined {
  if ((error as { readonly errno?: unknown }).errno !== hostHasNoAccount) return undefined;
  const words = readFileSync(logFile, 'utf8')
    .match(/^ERROR: .*/gm)
    ?.at(-1);
  return words && `The server refused replab's table or accounts. ${words}`;
}

function install(node: ServerNode, data: string, format: ConfigValues): Promise<void> {
  // The program is a shell script that splits paths at spaces, so it gets relative ones.
  const command = [
    node.installation.programs['mariadb-install-db']!,
    '--no-defaults',
    '--datadir=./data',
    '--skip-test-db',
    '--skip-name-resolve',
    ...formatServerFlags({ ...resolveListedSettings(mariaInstallSettings, node), ...format }),
  ];
  return installData(node, {
    data,
    // The grant tables name the host.
    inputs: [...command, hostname()],
    run: () => node.run(['/bin/sh', '-c', 'cd "$0" && exec "$@"', node.dir, ...command]),
  });
}

/** Creates replab's accounts. If they exist already, this updates their password and rights, and keeps their roles. */
function listLoginStatements(password: string): readonly string[] {
  const hash = createHash('sha1')
    .update(createHash('sha1').update(password).digest())
    .digest('hex')
    .toUpperCase();
  return [
    ...mysqlLogins.map(
      (user) => `GRANT ALL ON *.* TO ${user}@'127.0.0.1' IDENTIFIED BY PASSWORD '*${hash}' WITH GRANT OPTION`,
    ),
    `REVOKE ${adminRights.join(', ')} ON *.* FROM replab@'127.0.0.1'`,
  ];
}
