import { existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { diskOf } from '../../replication/node-id.ts';
import type { ServerCommands, ServerNode } from '../../cluster/servers/server.ts';
import { listLoginStatements } from './accounts.ts';
import { readBinlogFormat, readSilenceSeconds } from './options.ts';
import { createMariaKeyTable } from './tables.ts';

/** This file exists while the data are not usable: during the installation, and while a copy is loaded. */
export function locateIncompleteMark({ dir }: ServerNode): string {
  return join(dir, 'incomplete');
}

const smallMemory = [
  '--innodb-buffer-pool-size=16M',
  '--innodb-log-file-size=8M',
  '--aria-pagecache-buffer-size=1M',
  '--key-buffer-size=64K',
];

/** Creates the data directory if needed, and returns the command of a server that neither takes writes nor copies yet. */
export async function prepareMariaServer(node: ServerNode, more: readonly string[]): Promise<ServerCommands> {
  const { dir, endpoint, installation } = node;
  const { options } = node.readSetting();
  await mkdir(join(dir, 'tmp'), { recursive: true });
  if (existsSync(locateIncompleteMark(node)) || !existsSync(join(dir, 'data'))) await install(node);
  await writeFile(join(dir, 'init.sql'), listInitStatements(endpoint.password ?? '').join(';\n') + ';\n', {
    mode: 0o600,
  });
  const isDurable = node.durability === 'full';
  const server = [
    installation.server,
    '--no-defaults',
    ...(process.getuid?.() === 0 ? ['--user=root'] : []),
    `--datadir=${join(dir, 'data')}`,
    `--init-file=${join(dir, 'init.sql')}`,
    // These paths are relative to the data directory. A colon in a full path would separate several directories.
    '--tmpdir=../tmp',
    `--secure-file-priv=${join(dir, 'tmp')}`,
    '--pid-file=server.pid',
    // The path of a socket has at most 107 bytes, and replab needs none.
    '--socket=',
    '--bind-address=127.0.0.1',
    `--port=${endpoint.port}`,
    '--skip-name-resolve',
    ...smallMemory,
    '--innodb-use-native-aio=0',
    '--max-connections=1000',
    '--max-allowed-packet=64M',
    '--character-set-server=utf8mb4',
    `--innodb-flush-log-at-trx-commit=${isDurable ? 1 : 2}`,
    `--sync-binlog=${isDurable ? 1 : 0}`,
    `--server-id=${diskOf(node.id)}`,
    '--log-bin=binlog',
    '--relay-log=relay',
    '--max-binlog-size=4M',
    '--log-slave-updates',
    `--binlog-format=${readBinlogFormat(options)}`,
    // Without this, only an admin can create triggers and functions.
    '--log-bin-trust-function-creators',
    `--slave-net-timeout=${readSilenceSeconds(options)}`,
    '--skip-slave-start',
    '--read-only',
    ...more,
  ];
  return { server };
}

async function install(node: ServerNode): Promise<void> {
  await writeFile(locateIncompleteMark(node), '');
  await rm(join(node.dir, 'data'), { recursive: true, force: true });
  // The program is a shell script that splits paths at spaces, so it gets relative ones.
  await node.run([
    '/bin/sh',
    '-c',
    'cd "$0" && exec "$@"',
    node.dir,
    node.installation.programs['mariadb-install-db']!,
    '--no-defaults',
    '--datadir=./data',
    '--tmpdir=../tmp',
    '--skip-test-db',
    '--skip-name-resolve',
    '--innodb-use-native-aio=0',
    ...smallMemory,
  ]);
  await rm(locateIncompleteMark(node));
}

/** Each server runs these itself. In its binary log, they would be transactions that no other server has. */
function listInitStatements(password: string): readonly string[] {
  return [
    'SET sql_log_bin = 0',
    'CREATE DATABASE IF NOT EXISTS replab',
    createMariaKeyTable,
    ...listLoginStatements(password),
  ];
}
