/** The library, `import { Cluster } from 'replab'`: clusters for the test suites of other projects. */
import type { ErrorCode } from '../../../cluster/control/errors/error-table.ts';
import { ReplabError as TypedError } from '../../../cluster/control/errors/errors.ts';
import type { Facts } from '../../../cluster/control/message.ts';

/** A failure of replab. `replab errors` lists the codes. */
interface ReplabError extends Error {
  readonly name: 'ReplabError';
  readonly code: ErrorCode;
  readonly facts: Facts;
  /** True: the operation certainly did not happen, and will not happen later. */
  readonly definite: boolean;
}

// The exact type of the facts depends on `code`, and would tie users' programs to replab's internal tables.
const ReplabError = TypedError as unknown as Omit<ErrorConstructor, 'prototype'> & {
  new (code: ErrorCode, facts?: Facts, options?: ErrorOptions): ReplabError;
  readonly prototype: ReplabError;
};

export type {
  Client,
  ClientOptions,
  GetOptions,
  PutDone,
  PutOptions,
  ReadDone,
  SqlDone,
  SqlOptions,
  Swapped,
  WriteDone,
} from './client.ts';
export { ReplabError };
export { Cluster } from './cluster.ts';
export type {
  ClusterOptions,
  Drilled,
  DrillSettings,
  Fault,
  FaultOptions,
  ProgramOptions,
  SweepSettings,
  Trap,
  TrapOptions,
  UpOptions,
  UrlOptions,
} from './options.ts';
export type { Document, Ran, Settings } from './command-line.ts';
export type { IssuedToken, SessionToken } from '../../../cluster/client/session/token.ts';
export type { Snapshot as CommonSnapshot } from '../../../model/snapshot.ts';
export type { DefaultSnapshot as Snapshot, LeaderlessSnapshot, MultiLeaderSnapshot } from './snapshots.ts';
export type { StoredEvent as ClusterEvent } from '../../../model/event.ts';
export type { DroppedRow, FailoverDrop } from '../../../model/dropped-rows.ts';
export type { LostReport, LostChange } from '../../../model/lost-report.ts';
export type { TrapEffect } from '../../../model/commit.ts';
export type { TrapHit } from '../../../model/trap-outcomes.ts';
