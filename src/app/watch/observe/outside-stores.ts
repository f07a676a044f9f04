import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { parseOrNull } from '../../../cluster/recording/files.ts';
import { isFields } from '../../../verify/history/events.ts';
import type { Value } from '../../../verify/history/value.ts';
import { readOwnStores } from '../../../modes/single-leader/sink/own-stores.ts';
import { listTexts } from './anomalies.ts';
import { orUnknown } from './node-values.ts';
import type { SeenStore } from './observation.ts';

/** The document of a key has the name and the value that the boxes of nodes show for it. */
export async function readOutsideStores(cluster: ClusterConnection): Promise<readonly SeenStore[]> {
  const stores = (await orUnknown(readOwnStores(cluster))) ?? [];
  return stores.map(({ name, documents }) => ({
    name,
    documents: new Map(
      documents.map(({ collection, id, text }) => {
        const parsed = parseOrNull(text) as Value;
        const fields = isFields(parsed) ? parsed : { text };
        if (collection === 'kv' && fields['key'] === id && Object.keys(fields).length === 2)
          return [id, listTexts(fields['value'] ?? null).join()];
        const pairs = Object.entries(fields).map(([field, value]) => `${field}=${listTexts(value).join()}`);
        return [`${collection}/${id}`, pairs.join('  ')];
      }),
    ),
  }));
}
