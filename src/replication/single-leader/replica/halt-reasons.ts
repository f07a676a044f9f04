/**
 * The reasons for which a follower *halts*: it keeps its state as it is, and takes no more entries from its leader.
 *
 * Users see them as, for example, `halted at 1@n1/7: its log has diverged from the leader's`.
 */
import { formatPosition, type Position } from '../../log/position.ts';
import type { Entry } from '../../log/entry.ts';
import type { Halt } from '../status.ts';

export function divergedAt(at: Position): Halt {
  return { at, cause: 'diverged', reason: "its log has diverged from the leader's" };
}

export function otherPagesAt(at: Position, leaderPageSize: number, ownPageSize: number): Halt {
  const reason = `the leader's wal log has pages of ${leaderPageSize} bytes, and this node stores pages of ${ownPageSize} bytes`;
  return { at, cause: 'page-size', reason };
}

/** The entry does not fit the follower's data, as when it inserts a row that exists. Statuses call this a `misfit`. */
export function cannotApply({ at, body }: Entry, reason: string): Halt {
  return { at, cause: body.kind === 'pages' ? 'pages-misfit' : 'misfit', reason };
}

export function describeHalt({ at, reason }: Halt): string {
  return `halted at ${formatPosition(at)}: ${reason}`;
}
