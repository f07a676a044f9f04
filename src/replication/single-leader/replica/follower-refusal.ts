import type { NodeId } from '../../node-id.ts';
import { isWrite, type Outcome, type Request } from '../../requests/request.ts';
import type { Halt } from '../status.ts';
import type { Core } from './core.ts';
import { describeHalt } from './halt-reasons.ts';

interface FollowerFacts {
  readonly knownLeader: NodeId | null;
  readonly deposed: boolean;
  readonly halt: Halt | null;
  readonly rewinding: boolean;
}

/** Null if a follower answers this request itself. That is always a read. */
export function findFollowerRefusal(core: Core, follower: FollowerFacts, request: Request): Outcome | null {
  const { knownLeader: leader, halt, rewinding } = follower;
  const { op } = request;
  if (isWrite(op) || op.kind === 'copies' || leavesToLeader(core, request)) {
    if (leader !== null) return { type: 'refused', code: 'not-leader', leader };
    // A leader that stepped down for lack of a majority knows no later epoch.
    const deposed = follower.deposed && core.voted.disk !== core.disk;
    return { type: 'refused', code: deposed ? 'fenced' : 'no-leader', leader };
  }
  if (halt !== null) return { type: 'refused', code: 'stopped', detail: describeHalt(halt) };
  if (rewinding) return { type: 'refused', code: 'rewinding', leader };
  // An empty disk cannot know that a key does not exist.
  if (core.store.state.applied().index === 0) return { type: 'refused', code: 'copying', leader };
  return null;
}

/**
 * Only a leader can pass a barrier. And a leader that has stepped down has applied entries that its rule may never
 * cover, which some settings promise not to show.
 */
function leavesToLeader(core: Core, { local }: Request): boolean {
  const { readLevel, apply } = core.settings;
  if (local === true || (readLevel === 'local' && apply === 'received')) return false;
  // The same can be true after it has begun to follow the next leader, after a snapshot, and after a restart.
  if (apply === 'committed' && core.store.state.applied().index > core.committed.index) return true;
  return readLevel === 'barrier' || core.promised.disk === core.disk;
}
