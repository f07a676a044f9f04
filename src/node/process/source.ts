import type { Clock } from '../../replication/turn.ts';
import type { Input } from '../../replication/protocol.ts';

export interface TakenInput {
  readonly input: Input;
  /** Its size, which counts towards the limit of a batch. */
  readonly bytes: number;
}

/** A queue of inputs for a replica, such as messages or requests. A *turn* takes a batch of them, and runs it in one transaction. */
export interface Source {
  /** Removes the next input and gives it the time of the turn; null when none waits. */
  take(at: Clock): TakenInput | null;
  /** The largest number of inputs that `take` can return. Some of them may be dropped before that. */
  readonly waiting: number;
}
