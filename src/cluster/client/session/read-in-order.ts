/**
 * Tries a session's read at one node after another, until one has the data that the session has seen.
 *
 * For read-your-writes with the followers n2, n3 and n4, the order is n2, n3, the leader, n4. If n2 lags, the read waits there
 * for `waitMs`, and then moves on to n3. If n2 says that the session's write is lost, only the leader is asked after that:
 * the write counts as lost only if the leader has lost it too, or if there is no leader.
 */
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
  /** Also asks the leader, after two other replicas and before the rest. */
  readonly toLeader: boolean;
  /** The longest wait at each replica that is behind. */
  readonly waitMs: number;
  readonly withinMs: number;
  /** A read leaves a silent replica after this time, in addition to the time that it may wait there. */
  readonly patienceMs: number;
  /** The read appends to these two lists. */
  readonly moved: Moved[];
  readonly waited: ReadWait[];
  ask(node: NodeId | 'leader', waitMs: number, withinMs: number): Promise<Answered>;
}

/** After these errors another replica may still serve the read. */
const errorsToMoveOn: readonly ErrorCode[] = [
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

export async function readInOrder(
  nodes: readonly (NodeId | 'leader')[],
  options: InOrder,
): Promise<Answered> {
  const end = performance.now() + options.withinMs;
  const untried = options.toLeader && !nodes.includes('leader') ? withLeader(nodes) : [...nodes];
  const failures: ReplabError[] = [];
  while (untried.length > 0) {
    const node = untried.shift()!;
    // The first attempt gets the exact limit, because its timeout error quotes that value to the user.
    const restMs = Math.max(1, failures.length === 0 ? options.withinMs : end - performance.now());
    // The last node gets all the time that remains.
    const tryMs = untried.length === 0 ? restMs : Math.min(restMs, options.patienceMs);
    try {
      return await askAndWait(node, { tryMs, restMs }, options);
    } catch (error) {
      if (!(error instanceof ReplabError) || error.code === 'sql-time-limit') throw error;
      // Any other error ends the read if it comes from the first node. After a later node, the search goes on.
      if (!errorsToMoveOn.includes(error.code) && failures.length === 0) throw error;
      failures.push(error);
      if (node !== 'leader') options.moved.push({ node, why: error.code });
      if (error.code === 'write-lost') keepOnlyLeader(untried);
      if (performance.now() >= end) break;
    }
  }
  // A lost write matters more to the user than a node that is down.
  throw failures.findLast(({ code }) => code === 'write-lost') ?? failures.at(-1)!;
}

function withLeader(nodes: readonly (NodeId | 'leader')[]): (NodeId | 'leader')[] {
  return [...nodes.slice(0, 2), 'leader', ...nodes.slice(2)];
}

function keepOnlyLeader(untried: (NodeId | 'leader')[]): void {
  const hasLeader = untried.includes('leader');
  untried.length = 0;
  if (hasLeader) untried.push('leader');
}

interface Times {
  /** The limit for the first request to this node. */
  readonly tryMs: number;
  /** What is left of the limit for the whole read. */
  readonly restMs: number;
}

/** Asks one node, and waits there only if it lags. That takes two requests, so that `waited` lists only real waits. */
async function askAndWait(
  node: NodeId | 'leader',
  { tryMs, restMs }: Times,
  { ask, waitMs, waited, patienceMs }: InOrder,
): Promise<Answered> {
  try {
    return await ask(node, 0, tryMs);
  } catch (error) {
    const mayWait = error instanceof ReplabError && error.code === 'not-seen-yet' && waitMs > 0;
    if (!mayWait) throw error;
    const from = performance.now();
    const recordWait = (): void => {
      waited.push({ node: error.facts.node ?? node, ms: Math.round(performance.now() - from) });
    };
    return await ask(node, Math.min(waitMs, restMs), Math.min(waitMs + patienceMs, restMs)).finally(
      recordWait,
    );
  }
}
