/**
 * Marks each disk, a server's data directory, with its incarnation: the id of the cluster's data, which `reset` renews.
 *
 * Servers without a leader would merge a restored disk from before a reset with the newer ones. CouchDB then has two
 * files for one database, and hides the documents of one on all nodes. The mark lets replab refuse such a disk.
 */
import { readFileSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { tryOr } from '../../../lib/try-or.ts';
import type { ServerNode } from '../server.ts';

const incarnationFile = 'life';

/** Holds a random id, on engines where each empty disk joins as a new member. */
export const memberFile = 'member-id';

export const oldDiskHarm = 'is from before a reset, and could hide the newer data on all nodes';

/** Null for a disk without a mark, such as a new one. */
export function readDiskIncarnation(dir: string): string | null {
  return tryOr(() => readFileSync(join(dir, incarnationFile), 'utf8'), null);
}

export function readDiskMember(dir: string): string | null {
  return tryOr(() => readFileSync(join(dir, memberFile), 'utf8'), null);
}

export async function markIncarnation({ dir, readSetting }: ServerNode): Promise<void> {
  const file = join(dir, incarnationFile);
  await writeFile(`${file}.new`, readSetting().incarnation!);
  await rename(`${file}.new`, file);
}

/** Marks a new disk, and throws for one of an earlier incarnation. `disk restore` refuses those, unless it races with the reset. */
export async function requireSameIncarnation(node: ServerNode): Promise<void> {
  const incarnation = readDiskIncarnation(node.dir);
  if (incarnation === null || node.isFirstStart) await markIncarnation(node);
  else if (incarnation !== node.readSetting().incarnation)
    throw new Error(`its disk ${oldDiskHarm}; restore a later copy, or use \`kill ${node.id} --wipe\``);
}
