import { causalConvergence } from './causal-convergence.ts';
import { causalMemory } from './causal-memory.ts';
import { causal } from './causal.ts';
import type { Checker } from './checker.ts';
import { consistentPrefix } from './consistent-prefix.ts';
import { convergence } from './convergence.ts';
import { linearizable } from './linearizable.ts';
import { lostUpdates } from './lost-updates.ts';
import { lostWrites } from './lost-writes.ts';
import { monotonicReads } from './monotonic-reads.ts';
import { monotonicWrites } from './monotonic-writes.ts';
import { readCommitted } from './read-committed.ts';
import { readYourWrites } from './read-your-writes.ts';
import { sequential } from './sequential.ts';
import { serializable } from './serializable.ts';
import { snapshotIsolation } from './snapshot-isolation.ts';
import { staleness } from './staleness.ts';
import { strictSerializable } from './strict-serializable.ts';
import { writesFollowReads } from './writes-follow-reads.ts';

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

/** Tables with a row for each claim use these names as keys, so that the compiler finds a missing row. */
export type ClaimName = keyof typeof table;

export const checkers = Object.entries(table).map(([name, checker]) => ({
  ...checker,
  name: name as ClaimName,
}));
