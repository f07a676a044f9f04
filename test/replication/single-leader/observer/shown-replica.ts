import type { Cell, ShownReplica } from '../../../../src/replication/status/observer.ts';
import { replicaView } from '../../../../src/replication/single-leader/observer/replica-view.ts';
import { followerOf } from '../statuses.ts';

export const copying = { phase: 'copying', bytes: 500, totalBytes: 2000 };

/** n2 in a snapshot: a follower that has applied all 9 entries of 1@n1. `lag` may be given in part. */
export function showReplica({
  lag,
  ...fields
}: { readonly lag?: object; [name: string]: unknown } = {}): ShownReplica {
  const noLag = { entries: 0, bytes: 0, receivedMs: 0, appliedMs: 0, forked: false };
  const join = { member: 'full', copy: null } as const;
  const view = replicaView(followerOf('n2'), { ...noLag, ...lag }, { behind: 0, isAudited: true }, join);
  return { id: 'n2', ...view, ...fields };
}

/** `caution 3 entries`: the paint, if there is one, and the text. */
export function formatCell(cell: Cell): string {
  return typeof cell === 'string' ? cell : `${cell.paint} ${cell.text}`;
}
