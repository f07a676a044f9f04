/** The files in the directory of a Redis node that replab writes: its configuration, and the name of the node that it follows. */
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerNode, ServerSetting } from '../../cluster/servers/server.ts';
import { toRedisBytes } from './connection.ts';

type ConfigLine = readonly (string | number)[];

/** Writes a file in the syntax of redis.conf, and returns its path. It holds the password, which `ps` must not show. */
export async function writeRedisConfig(
  node: ServerNode,
  name: string,
  lines: readonly ConfigLine[],
): Promise<string> {
  return await replaceFile(join(node.dir, name), formatRedisConfig(lines));
}

export function formatRedisConfig(lines: readonly ConfigLine[]): string {
  return lines.map((words) => `${words.map(quote).join(' ')}\n`).join('');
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

/**
 * The port of the proxy at which this node reaches the server of `node`. Sentinels need one address for all callers
 * (`hubs`). Without them, each link has a port of its own (`peers`).
 */
export function findRedisPort({ hubs, peers }: ServerSetting, node: NodeId): number | undefined {
  return hubs[node]?.['server'] ?? peers[node];
}

/** The data files of Redis do not say whom it followed. Null: it led, or the disk is new. */
export async function readSavedSource(dir: string): Promise<NodeId | null> {
  return (await readFile(join(dir, 'source'), 'utf8').catch(() => '')) || null;
}

export async function saveSource(dir: string, source: NodeId | null): Promise<void> {
  // An unchanged file is not written again, because on ext4 a rename over a file waits for the disk.
  if (source !== (await readSavedSource(dir))) await replaceFile(join(dir, 'source'), source ?? '');
}
