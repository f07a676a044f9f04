/**
 * In a new cluster, the standbys copy the primary's files with `cp` before it starts, which costs far less than a base
 * backup. All nodes are prepared at once, in one process: n2 and n3 register in `awaitFirstCopy` while n1 runs `initdb`.
 * Then n1 calls `giveFirstCopies`, which runs their copies.
 */
import type { ServerNode } from '../../../cluster/servers/server.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { changePgData, emptyPgData, locatePgFiles, syncPgData } from '../data-dir.ts';

/** For each waiting standby, the function that makes its copy. The process manages only one cluster. */
const waiting = new Set<(primary: ServerNode) => Promise<void>>();

/** The primary must not start before this resolves. */
export async function giveFirstCopies(primary: ServerNode): Promise<void> {
  const copies = [...waiting].map((copy) => copy(primary));
  waiting.clear();
  await Promise.all(copies);
}

/** Waits until `source` serves. The node still has no data if its copy failed, or if `source` had data already. */
export async function awaitFirstCopy(node: ServerNode, source: NodeId): Promise<void> {
  let copied = Promise.resolve();
  const copy = (primary: ServerNode): Promise<void> => {
    copied = copyFiles(node, primary).catch(console.error);
    return copied;
  };
  waiting.add(copy);
  await node.awaitNode(source).finally(() => waiting.delete(copy));
  await copied;
}

function copyFiles(node: ServerNode, primary: ServerNode): Promise<void> {
  return changePgData(node, async () => {
    await emptyPgData(node.dir);
    await node.run(['cp', '-R', `${locatePgFiles(primary.dir).data}/.`, locatePgFiles(node.dir).data]);
    // After a kill, the primary may have started again during the copy.
    primary.signal.throwIfAborted();
    await syncPgData(node);
  });
}
