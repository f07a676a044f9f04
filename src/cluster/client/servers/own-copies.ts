/**
 * Reads each server's *own copy* of the keys, where servers keep a tree of revisions for each key, as in CouchDB. An ordinary
 * read would ask a quorum and might repair the replicas. This one bypasses the proxy, and repairs nothing.
 *
 * The *leaves* of a tree are the revisions that no write has replaced. If n1 has the leaf `2-b` and n2 has `1-a`, only the
 * ancestors of `2-b` tell whether `1-a` is older or concurrent. So a second pass reads the ancestors of the keys that differ.
 */
import { assert } from '../../../lib/assert.ts';
import type { NodeView } from '../../../model/snapshot.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import {
  identifyRevisions,
  joinRevisions,
  listRevisionValues,
  mayHaveAncestors,
  type Revision,
} from '../../../replication/causality/revisions.ts';
import { registerValue, type FinalPage } from '../../../verify/history/value.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import type { CopyPart, OwnCopyReader } from '../../servers/driver.ts';
import type { ClusterConnection } from '../cluster-connection.ts';
import type { Patience } from '../engine-access.ts';
import { explainUnread } from '../exchange-errors.ts';
import { askServer, findPatience } from './drivers.ts';

/** A key at the servers that should have it. */
export interface CopiedKey {
  readonly key: string;
  /** See `CopyPart.isCatalog`. */
  readonly isCatalog: boolean;
  /** The leaves at each of these servers. The list is empty at one that lacks the key. */
  readonly copies: ReadonlyMap<NodeId, readonly Revision[]>;
  /** The leaves that all of them would have after a complete replication. */
  readonly joined: readonly Revision[];
}

export interface OwnCopies {
  readonly keys: readonly CopiedKey[];
  /** For each server that could not be read, the reason as a clause. */
  readonly unread: ReadonlyMap<NodeId, string>;
}

/** Reads the keys under `prefix` at each of these servers. */
export async function readOwnCopies(
  cluster: ClusterConnection,
  views: readonly NodeView[],
  prefix = '',
  { withinMs, signal }: Patience = findPatience(cluster),
): Promise<OwnCopies> {
  const endMs = performance.now() + withinMs;
  const partsByNode = new Map<NodeId, readonly CopyPart[]>();
  const unread = new Map<NodeId, string>();
  const ask = async (view: NodeView, use: (reader: OwnCopyReader) => Promise<unknown>): Promise<void> => {
    const reason = await askOwnCopy(cluster, view, { withinMs: endMs - performance.now(), signal }, use);
    if (reason === null) return;
    unread.set(view.id, reason);
    partsByNode.delete(view.id);
  };

  await Promise.all(
    views.map((view) =>
      ask(view, async (reader) => partsByNode.set(view.id, await reader.readParts(prefix))),
    ),
  );

  const unequal = listKeys(views, partsByNode).filter((copied) => !isEqualEverywhere(copied));
  const differing = new Set(unequal.map(({ key }) => key));
  const addAncestors = async (reader: OwnCopyReader, parts: readonly CopyPart[]): Promise<void> => {
    for (const { keys } of parts)
      for (const [key, leaves] of keys)
        if (differing.has(key) && leaves.some(({ id }) => mayHaveAncestors(id)))
          keys.set(key, await reader.readKey(key));
  };
  if (differing.size > 0) {
    const readable = views.filter(({ id }) => partsByNode.has(id));
    await Promise.all(
      readable.map((view) => ask(view, (reader) => addAncestors(reader, partsByNode.get(view.id)!))),
    );
  }
  return { keys: listKeys(views, partsByNode), unread };
}

/** The values at one server, for the end of a load. Null stands for the joined revisions of all. */
export function toFinalPage(keys: readonly CopiedKey[], node: NodeId | null): FinalPage {
  return new Map(
    keys.flatMap(({ key, copies, joined }) => {
      const value = registerValue(listRevisionValues(node === null ? joined : (copies.get(node) ?? [])));
      return value === null ? [] : [[key, value] as const];
    }),
  );
}

export function isEqualEverywhere({ copies }: CopiedKey): boolean {
  return new Set(Array.from(copies.values(), identifyRevisions)).size <= 1;
}

/** Null if `use` has succeeded; otherwise the reason why not, as a clause. */
async function askOwnCopy(
  cluster: ClusterConnection,
  view: NodeView,
  patience: Patience,
  use: (reader: OwnCopyReader) => Promise<unknown>,
): Promise<string | null> {
  if (view.state !== 'running') return `it is ${view.state}`;
  try {
    await askServer(
      cluster,
      view,
      ({ ownCopy }) => {
        assert(ownCopy !== undefined, 'a server with revisions shows its own copy');
        return use(ownCopy);
      },
      patience,
    );
    return null;
  } catch (error) {
    if (error instanceof ReplabError && error.code !== 'internal') return explainUnread(error);
    throw error;
  }
}

/** A server stores its keys in named parts. A key is expected at each server that has its part. */
function listKeys(
  views: readonly NodeView[],
  partsByNode: ReadonlyMap<NodeId, readonly CopyPart[]>,
): readonly CopiedKey[] {
  const parts = views.flatMap(({ id }) => (partsByNode.get(id) ?? []).map((part) => ({ ...part, node: id })));
  const copiedKeys: CopiedKey[] = [];
  for (const replicas of Map.groupBy(parts, ({ name }) => name).values()) {
    const { isCatalog } = replicas[0]!;
    for (const key of new Set(replicas.flatMap(({ keys }) => [...keys.keys()]))) {
      const copies = new Map(replicas.map(({ node, keys }) => [node, keys.get(key) ?? []]));
      copiedKeys.push({ key, isCatalog, copies, joined: joinRevisions([...copies.values()]) });
    }
  }
  return copiedKeys;
}
