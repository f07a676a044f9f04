import type { MeshSnapshot } from './view.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { HaltConflicts, ConflictSearch } from '../../../cluster/client/listed-conflict.ts';

export function readMeshConflicts(snapshot: Snapshot, search: ConflictSearch): HaltConflicts {
  const { cluster, nodes } = snapshot as MeshSnapshot;
  if (search.key !== null)
    throw new ReplabError('unsupported', {
      cluster,
      detail: `${search.cluster.kind.engine.title} does not list conflicts by key`,
      advice: `Compare the values of the nodes: \`replab diff -c ${cluster}\`.`,
    });
  const halts = nodes.flatMap(({ id, sources }) =>
    (sources ?? []).flatMap(({ node, halt }) =>
      halt === null ? [] : [{ node: id, from: node, reason: halt }],
    ),
  );
  const counts = nodes.some(({ conflictKinds }) => conflictKinds !== null);
  const counted = nodes.flatMap(({ id, conflictKinds }) =>
    Object.entries(conflictKinds ?? {}).map(([kind, number]) => ({ node: id, kind, count: number })),
  );
  return { kind: 'halts', halts, counted: counts ? counted : null };
}
