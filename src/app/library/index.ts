/** The library, `import { Cluster } from 'replab'`: clusters for the test suites of other projects. */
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
export { Cluster } from './cluster.ts';
export type { Fault, FaultOptions, UpOptions } from './options.ts';
export { ReplabError } from '../../cluster/control/errors/errors.ts';
export type { Document, Ran, Settings } from './command-line.ts';
export type { IssuedToken, SessionToken } from '../../cluster/client/session/token.ts';
export type { Snapshot as CommonSnapshot } from '../../model/snapshot.ts';
export type { DefaultSnapshot as Snapshot, LeaderlessSnapshot, MultiLeaderSnapshot } from './snapshots.ts';
export type { ClusterEvent } from '../../model/event.ts';
export type { LostReport, LostChange } from '../../model/lost-report.ts';
