import type { ErrorCode } from '../../control/errors/error-table.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Answered } from '../key-value.ts';

/** A replica that could not serve a read. */
export interface Moved {
  readonly node: NodeId;
  readonly why: ErrorCode;
}

/** A replica where a read waited for data that its session had seen. */
export interface ReadWait {
  readonly node: NodeId;
  readonly ms: number;
}

export interface InOrder {
  /** Also asks the writer, after two other replicas and before the rest. */
  readonly toWriter: boolean;
  /** The longest wait at each replica that is behind. */
  readonly waitMs: number;
  readonly withinMs: number;
  /** A read leaves a silent replica after this time, in addition to the time that it may wait there. */
  readonly patienceMs: number;
  readonly moved: Moved[];
  readonly waited: ReadWait[];
  ask(node: NodeId | 'writer', waitMs: number, withinMs: number): Promise<Answered>;
}

/** After these errors another replica may still serve the read. */
const movable: readonly ErrorCode[] = [
  'not-seen-yet',
  'write-lost',
  'rewinding',
  'copying',
  'stopped',
  'turn-failed',
  'timeout',
  'node-down',
  'node-stopping',
  'connection-lost',
  'unavailable',
  'versions-missing',
];

/**
 * Asks the chosen replica, then another one, then the writer, and then the rest, and waits at each. If the log of a
 * replica has lost data that the session has seen, only the writer is asked after that. The data is lost only if the
 * writer has lost it too, or if there is no writer.
 */
export async function readInOrder(
  nodes: readonly (NodeId | 'writer')[],
  options: InOrder,
): Promise<Answered> {
  const end = performance.now() + options.withinMs;
  const left = options.toWriter && !nodes.includes('writer') ? withWriter(nodes) : [...nodes];
  const failures: ReplabError[] = [];
  while (left.length > 0) {
    const node = left.shift()!;
    const restMs = Math.max(1, end - performance.now());
    try {
      return await askAndWait(
        node,
        { tryMs: left.length === 0 ? restMs : Math.min(restMs, options.patienceMs), restMs },
        options,
      );
    } catch (error) {
      if (!(error instanceof ReplabError) || error.code === 'sql-time-limit') throw error;
      if (!movable.includes(error.code) && failures.length === 0) throw error;
      failures.push(error);
      if (node !== 'writer') options.moved.push({ node, why: error.code });
      if (error.code === 'write-lost') keepWriter(left);
      if (performance.now() >= end) break;
    }
  }
  // A loss says more than a node that is down.
  throw failures.findLast(({ code }) => code === 'write-lost') ?? failures.at(-1)!;
}

function withWriter(nodes: readonly (NodeId | 'writer')[]): (NodeId | 'writer')[] {
  return [...nodes.slice(0, 2), 'writer', ...nodes.slice(2)];
}

function keepWriter(left: (NodeId | 'writer')[]): void {
  const hasWriter = left.includes('writer');
  left.length = 0;
  if (hasWriter) left.push('writer');
}

interface Times {
  readonly tryMs: number;
  readonly restMs: number;
}

/** Asks once without a wait first, so that it is known whether the read had to wait. */
async function askAndWait(
  node: NodeId | 'writer',
  { tryMs, restMs }: Times,
  { ask, waitMs, waited, patienceMs }: InOrder,
): Promise<Answered> {
  try {
    return await ask(node, 0, tryMs);
  } catch (error) {
    const behind = error instanceof ReplabError && error.code === 'not-seen-yet' && waitMs > 0;
    if (!behind) throw error;
    const from = performance.now();
    const told = (): void => {
      waited.push({ node: String(error.facts['node'] ?? node), ms: Math.round(performance.now() - from) });
    };
    return await ask(node, Math.min(waitMs, restMs), Math.min(waitMs + patienceMs, restMs)).finally(told);
  }
}
