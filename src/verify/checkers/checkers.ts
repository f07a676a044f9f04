import { causalConvergence } from './causality/causal-convergence.ts';
import { causalMemory } from './causality/causal-memory.ts';
import { causal } from './causality/causal.ts';
import type { Checker } from './checker.ts';
import { consistentPrefix } from './sessions/consistent-prefix.ts';
import { convergence } from './staleness/convergence.ts';
import { linearizable } from './linearizability/linearizable.ts';
import { lostUpdates } from './losses/lost-updates.ts';
import { lostWrites } from './losses/lost-writes.ts';
import { monotonicReads } from './sessions/monotonic-reads.ts';
import { monotonicWrites } from './sessions/monotonic-writes.ts';
import { readCommitted } from './isolation/read-committed.ts';
import { readYourWrites } from './sessions/read-your-writes.ts';
import { sequential } from './linearizability/sequential.ts';
import { serializable } from './isolation/serializable.ts';
import { snapshotIsolation } from './isolation/snapshot-isolation.ts';
import { staleness } from './staleness/staleness.ts';
import { strictSerializable } from './isolation/strict-serializable.ts';
import { writesFollowReads } from './sessions/writes-follow-reads.ts';

/** Every claim that can be checked, by its name, the strong ones first. */
const table = {
  linearizable,
  sequential,
  'causal-convergence': causalConvergence,
  'causal-memory': causalMemory,
  causal,
  'strict-serializable': strictSerializable,
  serializable,
  'snapshot-isolation': snapshotIsolation,
  'read-committed': readCommitted,
  'read-your-writes': readYourWrites,
  'monotonic-reads': monotonicReads,
  'monotonic-writes': monotonicWrites,
  'writes-follow-reads': writesFollowReads,
  'consistent-prefix': consistentPrefix,
  'lost-writes': lostWrites,
  'lost-updates': lostUpdates,
  convergence,
  staleness,
} as const satisfies Readonly<Record<string, Checker>>;

/** Tables with an entry for each claim use these names as keys, so that the compiler finds a missing entry. */
export type ClaimName = keyof typeof table;

export const checkers = Object.entries(table).map(([name, checker]) => ({
  ...checker,
  name: name as ClaimName,
}));
