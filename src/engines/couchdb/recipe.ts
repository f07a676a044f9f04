/**
 * How to start a CouchDB node. `prepare` writes its ini file and its Erlang cookie, and builds the command line. Under
 * `leaderless` (`couchQuorumRecipe`), the nodes join into one Erlang cluster. Under `multi-leader` (`couchMeshRecipe`), each
 * is a standalone server.
 */
import { existsSync, realpathSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { QuorumControl } from '../../cluster/servers/quorum-control.ts';
import type { ServerCommands, ServerNode, ServerRecipe } from '../../cluster/servers/server.ts';
import {
  resolveListedSettings,
  resolveSettings,
  type ConfigValues,
  type SettingDefinition,
} from '../../cluster/servers/setting-table.ts';
import { requireSameIncarnation } from '../../cluster/servers/disks/disk-incarnation.ts';
import { nameErlangNode } from './documents.ts';
import { CouchMeshControl } from './mesh-control.ts';
import { startPortMapper } from './port-mapper.ts';
import { CouchQuorumControl } from './quorum-control.ts';
import {
  couchSettings,
  deriveSecret,
  erlangSettings,
  joinedErlangSettings,
  meshSettings,
  quorumSettings,
  singleErlangSettings,
} from './setting-table.ts';

/** The arguments of the package's own vm.args that replab keeps. */
const usualArguments = [
  ['-kernel', 'error_logger', 'silent'],
  ['-sasl', 'sasl_error_logger', 'false'],
  ['-kernel', 'prevent_overlapping_partitions', 'false'],
  ['-os_mon', 'start_cpu_sup', 'false', 'start_memsup', 'false'],
  ['+Bd', '-noinput'],
].flat();

export const couchQuorumRecipe: ServerRecipe<QuorumControl> = {
  peerService: 'erlang',
  // CouchDB only appends to its files, and syncs them before it answers. An orderly end would only take longer.
  stopSignal: 'SIGKILL',
  control: (view) => new CouchQuorumControl(view),
  async prepare(node) {
    await requireSameIncarnation(node);
    return await prepareCouchServer(node, quorumSettings, joinedErlangSettings);
  },
};

export const couchMeshRecipe: ServerRecipe = {
  stopSignal: couchQuorumRecipe.stopSignal,
  control: (view) => new CouchMeshControl(view),
  prepare: (node) => prepareCouchServer(node, meshSettings, singleErlangSettings),
};

async function prepareCouchServer(
  node: ServerNode,
  modeSettings: readonly SettingDefinition[],
  modeErlangSettings: readonly SettingDefinition[],
): Promise<ServerCommands> {
  const settings = resolveSettings([...couchSettings, ...modeSettings], node);
  const { dir, installation, id } = node;
  const cookie = join(dir, '.erlang.cookie');
  const replabIni = join(dir, 'replab.ini');
  const userIni = join(dir, 'local.ini');
  // Erlang reads the cookie from HOME. As an argument it would show in `ps`.
  await rm(cookie, { force: true });
  await writeFile(cookie, deriveSecret(node, 'cookie'), { mode: 0o400 });
  await writeFile(replabIni, formatIni(settings), { mode: 0o600 });
  // CouchDB saves the settings that clients change in its last file.
  if (!existsSync(userIni)) await writeFile(userIni, '', { mode: 0o600 });

  const env = {
    HOME: dir,
    ERL_EPMD_PORT: await startPortMapper(node),
    ERL_CRASH_DUMP_SECONDS: 0,
    COUCHDB_ARGS_FILE: '/dev/null',
  };
  // The start script cannot follow a link if its folder has a space in its name.
  const script = realpathSync(installation.server);
  const flags = Object.entries(
    resolveListedSettings([...modeErlangSettings, ...erlangSettings], node),
  ).flatMap(([name, value]) => [...name.split(' '), value]);
  return {
    server: [
      '/usr/bin/env',
      ...Object.entries(env).map(([name, value]) => `${name}=${value}`),
      script,
      ...['-name', nameErlangNode(id), ...flags, ...usualArguments],
      ...['-couch_ini', join(script, '../../etc/default.ini'), replabIni, userIni],
    ],
  };
}

/** `log.level` becomes `level` in `[log]`. The first dot ends the section, except in the few that have a dot themselves. */
function formatIni(settings: ConfigValues): string {
  return Object.entries(settings)
    .map(([name, value]) => {
      const [, section, key] = /^(ioq\.bypass|replicator\.shares|smoosh\.\w+(?=\.)|[^.]+)\.(.+)$/.exec(name)!;
      if (/[\r\n]| ;|\t;/.test(value))
        throw new Error(`the file of settings cannot hold a line break or " ;", as in ${name}`);
      return `[${section}]\n${key} = ${value}\n`;
    })
    .join('');
}
