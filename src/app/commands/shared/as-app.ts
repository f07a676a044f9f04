import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { readRecord } from '../../../cluster/state/cluster-record.ts';
import { hasErrorCode, ReplabError } from '../../../cluster/control/errors/errors.ts';
import { isTrap } from '../../../faults/trap.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import type { FaultView } from '../../../model/snapshot.ts';
import { flag } from '../../cli/params.ts';

export const asAppOption = flag('connect as an application, so that traps apply to the write');

/** Makes a write. Its error names a trap that has fired meanwhile, and `trapNote` says why an armed trap let it pass. */
export async function writeAmongTraps<T>(
  cluster: ClusterConnection,
  asApp: boolean,
  write: () => Promise<T>,
): Promise<{ readonly done: T; readonly trapNote: string }> {
  // This comes first, because a failed question must not turn an acknowledged write into an error.
  const armed = await listArmedTraps(cluster);
  if (armed.length === 0) return { done: await write(), trapNote: '' };
  if (!asApp)
    return {
      done: await write(),
      trapNote: 'a trap is armed, but it counts this command only with --as-app',
    };
  try {
    return { done: await write(), trapNote: '' };
  } catch (error) {
    throw await addFiredTraps(error, cluster, armed);
  }
}

/** Only the proxy knows whether a trap has fired. The record spares that question in a cluster without traps. */
async function listArmedTraps(cluster: ClusterConnection): Promise<readonly FaultView[]> {
  const read = readRecord(cluster.dir);
  if (read.type !== 'record' || !read.record.faults.some(isTrap)) return [];
  return (await cluster.recentSnapshot()).faults.filter(({ trap }) => trap?.fired === null);
}

/** The outcome stays unknown: a program could not know it, and another client may have fired the trap. */
async function addFiredTraps(
  thrown: unknown,
  cluster: ClusterConnection,
  armed: readonly FaultView[],
): Promise<unknown> {
  if (!hasErrorCode(thrown, 'connection-lost', 'no-answer')) return thrown;
  // After a silence, the command has no time left for a new round of probes.
  const asked = thrown.code === 'no-answer' ? cluster.recentSnapshot() : cluster.freshSnapshot();
  const fired = ((await asked.catch(() => null))?.faults ?? [])
    .filter(({ id, trap }) => trap?.fired?.node === thrown.given.node && armed.some((one) => one.id === id))
    .map(({ id, text }) => `${id} (${text})`);
  if (fired.length === 0) return thrown;
  const because = `${joinWithAnd(fired)} fired. A client cannot tell whether its write was done`;
  return new ReplabError(thrown.code, { ...thrown.given, because }, { cause: thrown });
}
