/**
 * Decides whether a follower may serve a client's request, and if not, with which error it refuses.
 *
 * For example, a put at n2 gets `not-leader` with the name n1, and a get at a node with an empty disk gets `copying`.
 */
import type { NodeId } from '../../node-id.ts';
import { isWrite, type Outcome, type Request } from '../../requests/request.ts';
import type { Halt } from '../status.ts';
import type { Core } from './core.ts';
import { describeHalt } from './halt-reasons.ts';

interface FollowerFacts {
  readonly knownLeader: NodeId | null;
  /** It was the leader until it last changed its role. */
  readonly deposed: boolean;
  /** Why it applies no more entries. */
  readonly halt: Halt | null;
  /** Its log may end in entries that the leader lacks, and that it will have to undo. */
  readonly rewinding: boolean;
}

/** Null if a follower answers this request itself. That is always a read. */
export function findFollowerRefusal(core: Core, follower: FollowerFacts, request: Request): Outcome | null {
  const { knownLeader: leader, halt, rewinding } = follower;
  const { op } = request;
  if (isWrite(op) || op.kind === 'copies' || needsLeader(core, request)) {
    if (leader !== null) return { type: 'refused', code: 'not-leader', leader };
    // `fenced` says that a later epoch exists. A leader that stepped down for lack of a majority knows of none.
    const deposed = follower.deposed && core.voted.disk !== core.disk;
    return { type: 'refused', code: deposed ? 'fenced' : 'no-leader', leader };
  }

  if (halt !== null) return { type: 'refused', code: 'stopped', detail: describeHalt(halt) };
  if (rewinding) return { type: 'refused', code: 'rewinding', leader };
  // An empty disk cannot know that a key does not exist.
  if (core.store.state.applied().index === 0) return { type: 'refused', code: 'copying', leader };
  return null;
}

/** Whether the settings promise more of a read than this follower can give. */
function needsLeader(core: Core, { local }: Request): boolean {
  const { readLevel, apply } = core.settings;
  if (local === true || (readLevel === 'local' && apply === 'received')) return false;

  // `apply committed` promises to show only committed entries. A former leader may have applied more, and so may a follower
  // after a snapshot or a restart.
  if (apply === 'committed' && core.store.state.applied().index > core.committed.index) return true;

  // Only a leader can confirm with a majority that its data are current (a barrier). And a node that has led the promised
  // epoch has applied entries that may never be committed.
  return readLevel === 'barrier' || core.promised.disk === core.disk;
}
