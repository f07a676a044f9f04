import { randomUUID } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { installData } from '../../cluster/servers/disks/install-data.ts';
import type { ServerCommands, ServerNode } from '../../cluster/servers/server.ts';
import { resolveListedSettings, type ConfigValues } from '../../cluster/servers/setting-table.ts';
import { formatServerFlags, userSetting } from '../mysql-family/setting-table.ts';
import { prepareFamilyServer } from '../mysql-family/start.ts';
import { startUuid } from './lineage.ts';
import { listLoginStatements } from './logins.ts';
import { mysqlInstallSettings, mysqlSettings } from './setting-table.ts';

export async function prepareMysqlServer(node: ServerNode): Promise<ServerCommands> {
  const commands = await prepareFamilyServer(node, {
    rows: mysqlSettings,
    install: (data, format) => install(node, data, format),
    loginStatements: listLoginStatements(node.endpoint.password ?? ''),
  });
  await giveOwnUuid(node);
  return commands;
}

function install(node: ServerNode, data: string, format: ConfigValues): Promise<void> {
  const flags = formatServerFlags({
    ...resolveListedSettings([userSetting, ...mysqlInstallSettings], node),
    ...format,
  });
  const program = [
    node.installation.server,
    '--no-defaults',
    '--initialize-insecure',
    '--innodb-doublewrite=OFF',
    ...flags,
  ];
  return installData(node, { data, inputs: program, run: () => node.run([...program, `--datadir=${data}`]) });
}

/** A disk may be a copy of the cache or of another node, and no two servers may have one UUID. */
async function giveOwnUuid({ dir, id }: ServerNode): Promise<void> {
  const path = join(dir, 'data', 'auto.cnf');
  const start = `[auto]\nserver-uuid=${startUuid(id)}`;
  const text = await readFile(path, 'utf8').catch(() => '');
  if (!text.startsWith(start))
    await writeFile(path, `${start}${randomUUID().slice(8)}\n`, { mode: 0o600, flush: true });
}
