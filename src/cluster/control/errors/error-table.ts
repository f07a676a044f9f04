import type { RefusedCode, UnknownCode } from '../../../replication/requests/request.ts';
import { changeErrors } from './change-errors.ts';
import { clusterErrors } from './cluster-errors.ts';
import type { ErrorDefinition } from './error-definition.ts';
import { fileErrors } from './file-errors.ts';
import { installErrors } from './install-errors.ts';
import { labErrors } from './lab-errors.ts';
import { versionErrors } from './leaderless-errors.ts';
import { loadErrors } from './load-errors.ts';
import { memberErrors } from './member-errors.ts';
import { conflictErrors } from './multi-leader-errors.ts';
import { nodeErrors } from './node-errors.ts';
import { programErrors } from './program-errors.ts';
import { sessionErrors } from './session-errors.ts';
import { leaderErrors } from './single-leader-errors.ts';
import { sinkErrors } from './sink-errors.ts';

/** All errors of the command line, the client and the supervisor. */
export const errorTable = {
  ...clusterErrors,
  ...conflictErrors,
  ...fileErrors,
  ...installErrors,
  ...labErrors,
  ...loadErrors,
  ...leaderErrors,
  ...memberErrors,
  ...changeErrors,
  ...nodeErrors,
  ...programErrors,
  ...sessionErrors,
  ...sinkErrors,
  ...versionErrors,
};

export type ErrorCode = keyof typeof errorTable;

/** The names of the facts (the values for its texts) that an error takes. For several codes: the facts of any of them. */
export type FactsOf<Code extends ErrorCode> = NamesOf<(typeof errorTable)[Code]>;
type NamesOf<Definition> = Definition extends ErrorDefinition<infer Name> ? Name : never;

/** The error for each code with which a node refuses an operation. A new code without an entry here does not compile. */
export const refusedCodes = {
  'not-leader': 'not-leader',
  'no-leader': 'no-leader',
  fenced: 'fenced',
  'stale-leader': 'stale-leader',
  'no-quorum': 'no-quorum',
  copying: 'copying',
  rewinding: 'rewinding',
  stopped: 'stopped',
  'node-stopping': 'node-down',
  'turn-failed': 'turn-failed',
  'not-an-integer': 'not-an-integer',
  overflow: 'overflow',
  'wrong-type': 'wrong-type',
  'too-large': 'too-large',
  unsupported: 'unsupported',
  'sql-error': 'sql-error',
  'sql-not-allowed': 'sql-not-allowed',
  'sql-time-limit': 'sql-time-limit',
  behind: 'not-seen-yet',
  'write-lost': 'write-lost',
  'cross-shard': 'cross-shard',
  overloaded: 'overloaded',
  conflict: 'conflict',
  'not-confirmed': 'not-confirmed',
  'not-home': 'not-home',
  'bad-edit': 'bad-edit',
  'clock-behind': 'clock-behind',
  'bad-quorum': 'bad-quorum',
  unavailable: 'unavailable',
  'too-many-siblings': 'too-many-siblings',
  'program-refused': 'program-refused',
} as const satisfies Record<RefusedCode, ErrorCode>;

/** The same for the codes with which a node reports that a write may or may not have happened. */
export const unknownCodes = {
  'not-replicated': 'not-replicated',
  'stepped-down': 'stepped-down',
  recovered: 'recovered',
  'turn-failed': 'commit-failed',
  'node-stopping': 'node-stopping',
  'partly-done': 'partly-done',
  'program-unsure': 'program-unsure',
  'program-mistake': 'program-mistake',
} as const satisfies Record<UnknownCode, ErrorCode>;
