import { withCluster } from '../../shared/with-cluster.ts';
import {
  ownPrefix,
  parseDocument,
  StoreTransaction,
  type SinkDocument,
} from '../../../../modes/single-leader/sink/store-transaction.ts';
import type { PlacedDocument } from '../../../../modes/single-leader/sink/rule.ts';
import { type DocumentKey, type SinkStore } from '../../../../modes/single-leader/sink/store.ts';
import { openSinkStore } from '../../../../modes/single-leader/sink/stores.ts';
import { ReplabError } from '../../../../cluster/control/errors/errors.ts';
import { paths } from '../../../../cluster/state/state-dir.ts';
import { compareText } from '../../../../lib/text.ts';
import type { Context, DocumentResult } from '../../../cli/command.ts';
import { withoutPassword } from '../../../../lib/url-password.ts';
import { escapeControls } from '../../../../lib/controls.ts';

/** Only a store inside the cluster needs the cluster. */
export function openTarget(context: Context, target: string, { creates = false } = {}): Promise<SinkStore> {
  return openSinkStore(target, {
    creates,
    withinMs: context.timeoutMs,
    ownFolder: () =>
      withCluster(context, (cluster) => Promise.resolve(paths.sinks(cluster.dir, cluster.incarnation()))),
  });
}

/** In order. The sink's own collections are listed only by name. */
export async function listDocuments(
  store: SinkStore,
  only: string | null,
): Promise<readonly PlacedDocument[]> {
  return (await store.list(only))
    .filter(({ collection }) => only !== null || !collection.startsWith(ownPrefix))
    .toSorted(
      (a, b) => compareText(a.collection, b.collection) || a.id.localeCompare(b.id, 'en', { numeric: true }),
    )
    .map((stored) => ({ collection: stored.collection, id: stored.id, document: parseDocument(stored) }));
}

export async function showDocuments(
  context: Context,
  target: string,
  collection: string | null,
  id: string | null,
): Promise<DocumentResult> {
  const store = await openTarget(context, target);
  try {
    if (collection !== null && id !== null)
      return describeDocument(target, {
        collection,
        id,
        document: await requireDocument(new StoreTransaction(store), { collection, id }),
      });
    const documents = await listDocuments(store, collection);
    const json = {
      schema: 'replab.sink-documents/1',
      target: withoutPassword(target),
      count: documents.length,
      documents,
    };
    return {
      kind: 'document',
      json,
      text: () => documents.map(documentLine).join('\n') || 'There are no documents.',
    };
  } finally {
    store.close();
  }
}

export async function editDocument(
  context: Context,
  target: string,
  key: DocumentKey,
  fields: SinkDocument,
): Promise<DocumentResult> {
  const store = await openTarget(context, target);
  try {
    for (;;) {
      const pending = new StoreTransaction(store);
      const document = { ...(await requireDocument(pending, key)), ...fields };
      await pending.set(key, document);
      if (await pending.commit()) return describeDocument(target, { ...key, document });
    }
  } finally {
    store.close();
  }
}

async function requireDocument(pending: StoreTransaction, key: DocumentKey): Promise<SinkDocument> {
  const document = await pending.get(key);
  if (document === null)
    throw new ReplabError('no-such-document', { document: `${key.collection}/${key.id}` });
  return document;
}

function describeDocument(target: string, placed: PlacedDocument): DocumentResult {
  const json = { schema: 'replab.sink-document/1', target: withoutPassword(target), ...placed };
  return { kind: 'document', json, text: () => documentLine(placed) };
}

function documentLine({ collection, id, document }: PlacedDocument): string {
  return escapeControls(`${collection}/${id}  ${JSON.stringify(document)}`);
}
