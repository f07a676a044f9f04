/**
 * A disk from before a reset has another file for the database, under the same name in the catalog. CouchDB would let one
 * of the two win on all nodes, and hide the documents of the other. So each disk says to which life it belongs.
 */
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ServerNode } from './server.ts';

const lifeFile = 'life';

export async function markLife({ dir, readSetting }: ServerNode): Promise<void> {
  const file = join(dir, lifeFile);
  await writeFile(`${file}.new`, readSetting().life!);
  await rename(`${file}.new`, file);
}

/** Marks a new disk, and throws for one of an earlier life. */
export async function requireSameLife(node: ServerNode): Promise<void> {
  const life = await readFile(join(node.dir, lifeFile), 'utf8').catch(() => null);
  if (life === null || node.isFirstStart) await markLife(node);
  else if (life !== node.readSetting().life)
    throw new Error(
      `its disk is from before a reset, and could hide the newer documents on all nodes; restore a later copy, or use \`kill ${node.id} --wipe\``,
    );
}
