import { codeOfStoreError } from '../../servers/disks/disk-failure.ts';
import { ReplabError, isPortShortage } from '../../control/errors/errors.ts';
import { BootError, type LostUnsynced } from '../../servers/node-runner.ts';
import type { NodeInit } from '../../../node/process/ipc.ts';
import type { DiskId, NodeId } from '../../../replication/node-id.ts';
import type { ShutDownOrder } from '../../../replication/protocol.ts';
import type { Proxy } from '../../proxy/host.ts';
import type { DiskDependencies } from './node-disk.ts';
import { InvariantError } from '../../../lib/assert.ts';
import { messageOf } from '../../../lib/text.ts';
import type { ErrorFacts } from '../../control/errors/facts.ts';
import type { RunningCluster } from '../cluster.ts';

/** The parts of the cluster that a node needs. */
export interface NodeDependencies extends DiskDependencies, Pick<RunningCluster, 'events' | 'reaper'> {
  readonly proxy: Pick<Proxy, 'upstream' | 'identify' | 'discard'>;
  /** Goes into the environment of each process, so that a later command can find leftovers. */
  readonly mark: string;
  logFile(node: NodeId): string;
  init(node: NodeId, disk: DiskId): NodeInit;
  /** The node `by` demands the end of a node. This passes the order to the node that it names. */
  shutDown(order: ShutDownOrder, by: NodeId): void;
}

/** The result of an action on a node. */
export interface Acted {
  readonly changed: boolean;
  /** The number of frames that the node had sent and that were lost with its machine. */
  readonly lostInFlight: number;
  /** The commits that its disk has lost; null unless a fault lets the disk lose unsynced data. */
  readonly lostUnsynced: LostUnsynced | null;
  /** The number of the event; null if nothing has changed. */
  readonly event: number | null;
}

export const unchanged: Acted = { changed: false, lostInFlight: 0, lostUnsynced: null, event: null };

export interface KillOptions {
  /** Only the process dies, not the machine. Its frames in flight arrive, and the kernel keeps all that it wrote. */
  readonly process: boolean;
  /** The node gets an empty disk. */
  readonly wipe: boolean;
}

/** The result of an action on a disk. */
export interface DiskActed {
  readonly event: number;
  readonly bytes: number;
  /** How long the process was frozen during the action. */
  readonly frozenMs: number;
}

/** The error for a node that did not start. `isServer`: it is a database server, whose failure is no bug in replab. */
export function whyNotBooted(error: unknown, isServer: boolean, facts: ErrorFacts<'starting'>): ReplabError {
  if (error instanceof ReplabError) return error;
  const code = chooseBootErrorCode(error, isServer);
  return new ReplabError(code, { ...facts, detail: messageOf(error) }, { cause: error });
}

function chooseBootErrorCode(error: unknown, isServer: boolean) {
  if (error instanceof BootError && error.store !== null) return codeOfStoreError(error.store);
  if (isPortShortage(error)) return 'no-free-port';
  const isBug = !isServer || [TypeError, RangeError, InvariantError].some((type) => error instanceof type);
  return isBug ? 'node-failed' : 'server-failed';
}
