import { existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ServerCommands, ServerNode } from '../../cluster/servers/server.ts';
import {
  readNodeConfig,
  resolveSettings,
  type ConfigValues,
  type SettingDefinition,
} from '../../cluster/servers/setting-table.ts';
import { formatServerFlags } from './setting-table.ts';
import { createKeyTable } from './tables.ts';

/** The parts of a start in which MariaDB and MySQL differ. */
export interface StartPlan {
  /** The settings of the server. */
  readonly rows: readonly SettingDefinition[];
  /** Fills `data`, an empty directory. `format`: the user's settings that shape the data files. */
  install(data: string, format: ConfigValues): Promise<void>;
  /** They create the accounts of `mysqlLogins`, or bring them up to date. */
  readonly loginStatements: readonly string[];
}

const formatSettings = ['innodb_page_size', 'innodb_undo_tablespaces', 'lower_case_table_names'];

/** This file exists while the data are not usable: during the installation, and while a copy is loaded. */
export function locateIncompleteMark({ dir }: ServerNode): string {
  return join(dir, 'incomplete');
}

/** Creates the data directory if needed, and returns the command of a server that neither takes writes nor copies yet. */
export async function prepareFamilyServer(node: ServerNode, plan: StartPlan): Promise<ServerCommands> {
  const { dir, endpoint, installation } = node;
  const [data, mark] = [join(dir, 'data'), locateIncompleteMark(node)];
  await mkdir(join(dir, 'tmp'), { recursive: true });
  if (existsSync(mark) || !existsSync(data)) {
    await writeFile(mark, '');
    await rm(data, { recursive: true, force: true });
    await mkdir(data, { mode: 0o700 });
    const format = Object.entries(readNodeConfig(node)).filter(([name]) => formatSettings.includes(name));
    await plan.install(data, Object.fromEntries(format));
    await rm(mark);
  }

  // Each server runs these itself, at each start. In its binary log, they would be transactions that no other server has.
  const statements = [
    'SET sql_log_bin = 0',
    // MySQL runs this file with the character set of its build, and not with that of its settings.
    'SET collation_server = @@global.collation_server',
    'CREATE DATABASE IF NOT EXISTS replab',
    `CREATE DATABASE IF NOT EXISTS \`${endpoint.database}\``,
    createKeyTable,
    ...plan.loginStatements,
  ];
  await writeFile(join(dir, 'init.sql'), `${statements.join(';\n')};\n`, { mode: 0o600 });
  const flags = formatServerFlags(resolveSettings(plan.rows, node));
  return { server: [installation.server, '--no-defaults', ...flags] };
}
