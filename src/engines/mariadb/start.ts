import { existsSync, readFileSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { installData } from '../../cluster/servers/install-data.ts';
import type { ServerCommands, ServerNode } from '../../cluster/servers/server.ts';
import { listLoginStatements } from '../mysql-family/accounts.ts';
import { createMariaKeyTable } from '../mysql-family/tables.ts';
import {
  readNodeConfig,
  resolveRows,
  resolveSettings,
  type SettingRow,
} from '../../cluster/servers/setting-table.ts';
import { formatMariaFlags, mariaCommonRows, mariaInstallRows } from './setting-table.ts';

/** This file exists while the data are not usable: during the installation, and while a copy is loaded. */
export function locateIncompleteMark({ dir }: ServerNode): string {
  return join(dir, 'incomplete');
}

/** These shape the data files, so the installation must know them. */
const formatSettings = ['innodb_page_size', 'innodb_undo_tablespaces', 'lower_case_table_names'];

/** Creates the data directory if needed, and returns the command of a server that neither takes writes nor copies yet. */
export async function prepareMariaServer(
  node: ServerNode,
  more: readonly SettingRow[],
): Promise<ServerCommands> {
  const { dir, endpoint, installation } = node;
  await mkdir(join(dir, 'tmp'), { recursive: true });
  if (existsSync(locateIncompleteMark(node)) || !existsSync(join(dir, 'data'))) await install(node);
  await writeFile(join(dir, 'init.sql'), listInitStatements(endpoint).join(';\n') + ';\n', {
    mode: 0o600,
  });
  const settings = resolveSettings([...mariaCommonRows, ...more], node);
  return { server: [installation.server, '--no-defaults', ...formatMariaFlags(settings)] };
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

async function install(node: ServerNode): Promise<void> {
  await writeFile(locateIncompleteMark(node), '');
  const data = join(node.dir, 'data');
  await rm(data, { recursive: true, force: true });
  await mkdir(data, { mode: 0o700 });
  const format = Object.entries(readNodeConfig(node)).filter(([name]) => formatSettings.includes(name));
  // The program is a shell script that splits paths at spaces, so it gets relative ones.
  const command = [
    node.installation.programs['mariadb-install-db']!,
    '--no-defaults',
    '--datadir=./data',
    '--skip-test-db',
    '--skip-name-resolve',
    ...formatMariaFlags({ ...resolveRows(mariaInstallRows, node), ...Object.fromEntries(format) }),
  ];
  await installData(node, {
    data,
    // The grant tables name the host.
    inputs: [...command, hostname()],
    run: () => node.run(['/bin/sh', '-c', 'cd "$0" && exec "$@"', node.dir, ...command]),
  });
  await rm(locateIncompleteMark(node));
}

/** Each server runs these itself. In its binary log, they would be transactions that no other server has. */
function listInitStatements({ password, database }: ServerNode['endpoint']): readonly string[] {
  return [
    'SET sql_log_bin = 0',
    'CREATE DATABASE IF NOT EXISTS replab',
    `CREATE DATABASE IF NOT EXISTS \`${database}\``,
    createMariaKeyTable,
    ...listLoginStatements(password ?? ''),
  ];
}
