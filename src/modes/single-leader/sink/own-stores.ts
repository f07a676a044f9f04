import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { decodeFileName } from '../../../cluster/state/file-names.ts';
import { paths } from '../../../cluster/state/state-dir.ts';
import { tryOr } from '../../../lib/try-or.ts';
import { openFolderStore } from './folder-store.ts';
import { ownPrefix } from './store-transaction.ts';
import type { StoredText } from './store.ts';

const lockWaitMs = 1000;

/** The stores `json:NAME` of a cluster, without the notes of `sink` itself. Throws ReplabError `sink-failed`. */
export function readOwnStores(
  cluster: ClusterConnection,
): Promise<readonly { readonly name: string; readonly documents: readonly StoredText[] }[]> {
  const folder = paths.sinks(cluster.dir, cluster.incarnation());
  return Promise.all(
    tryOr(() => readdirSync(folder), []).map(async (file) => {
      const all = await openFolderStore(join(folder, file), { withinMs: lockWaitMs, creates: false }).list(
        null,
      );
      return {
        name: decodeFileName(file),
        documents: all.filter(({ collection }) => !collection.startsWith(ownPrefix)),
      };
    }),
  );
}
