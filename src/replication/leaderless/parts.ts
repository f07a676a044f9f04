import type { LeaderlessCore } from './core.ts';
import type { FailureDetector } from './failure-detector.ts';
import type { Hints } from './hints.ts';
import type { Keys } from './keys.ts';

/** The parts of a replica on which its operations work. */
export interface LeaderlessParts {
  readonly core: LeaderlessCore;
  readonly keys: Keys;
  readonly hints: Hints;
  readonly detector: FailureDetector;
}
