import { formatPosition, type Position } from '../../log/position.ts';
import type { Entry } from '../../log/entry.ts';
import type { Halt } from '../status.ts';

export function divergedAt(at: Position): Halt {
  return { at, cause: 'diverged', reason: "its log has diverged from the leader's" };
}

export function otherPagesAt(at: Position, leaders: number, own: number): Halt {
  const reason = `the leader's wal log has pages of ${leaders} bytes, and this node stores pages of ${own} bytes`;
  return { at, cause: 'page-size', reason };
}

export function misfitOf({ at, body }: Entry, reason: string): Halt {
  return { at, cause: body.kind === 'pages' ? 'pages-misfit' : 'misfit', reason };
}

export function describeHalt({ at, reason }: Halt): string {
  return `halted at ${formatPosition(at)}: ${reason}`;
}
