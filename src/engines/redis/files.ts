import { parseSize } from '../../lib/size.ts';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerNode, ServerSetting } from '../../cluster/servers/server.ts';
import { hasSourceAddresses, sourceAddressOf } from '../../cluster/control/source-address.ts';
import { toRedisBytes } from './connection.ts';
import { readRedisMs, readRedisOption } from './mode.ts';

export type ConfigLine = readonly (string | number)[];

/** Writes a file in the syntax of redis.conf, and returns its path. It holds the password, which `ps` must not show. */
export async function writeRedisConfig(
  node: ServerNode,
  name: string,
  lines: readonly ConfigLine[],
): Promise<string> {
  const common: readonly ConfigLine[] = [
    ['bind', '127.0.0.1'],
    ...(hasSourceAddresses && 'sentinel' in node.ports
      ? [['bind-source-addr', sourceAddressOf(node.id)]]
      : []),
    ['dir', node.dir],
    ['requirepass', node.endpoint.password!],
    // The title overwrites the environment, in which replab looks for its mark.
    ['set-proc-title', 'no'],
  ];
  const text = [...common, ...lines].map((words) => `${words.map(quote).join(' ')}\n`).join('');
  return await replaceFile(join(node.dir, name), text);
}

function quote(word: string | number): string {
  const bytes = toRedisBytes(String(word));
  if (/^[\w.-]+$/.test(bytes)) return bytes;
  return `"${bytes.replaceAll(/[^\w ./-]/g, (byte) => `\\x${Buffer.from(byte, 'latin1').toString('hex')}`)}"`;
}

async function replaceFile(path: string, text: string): Promise<string> {
  await writeFile(`${path}.new`, text, { mode: 0o600 });
  await rename(`${path}.new`, path);
  return path;
}

/** The settings of Redis that follow from live options. */
export function listLiveRedisSettings({ options }: ServerSetting): readonly (readonly [string, string])[] {
  const silenceSeconds = Math.ceil(readRedisMs(options, 'election-timeout') / 1000);
  return [
    ['repl-backlog-size', String(parseSize(readRedisOption(options, 'log-keep')))],
    ['min-replicas-to-write', readRedisOption(options, 'min-replicas')],
    ['min-replicas-max-lag', String(silenceSeconds)],
    ['repl-timeout', String(silenceSeconds + 3)],
    ['repl-ping-replica-period', '1'],
  ];
}

/** The port on which this node reaches the server of another one. Sentinels need one address for all callers. */
export function findRedisPort({ hubs, peers }: ServerSetting, node: NodeId): number | undefined {
  return hubs[node]?.['server'] ?? peers[node];
}

/** The data files of Redis do not say whom it followed. Null: it led, or the disk is new. */
export async function readSavedSource(dir: string): Promise<NodeId | null> {
  return (await readFile(join(dir, 'source'), 'utf8').catch(() => '')) || null;
}

export async function saveSource(dir: string, source: NodeId | null): Promise<void> {
  await replaceFile(join(dir, 'source'), source ?? '');
}
