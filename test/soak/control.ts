import { connectControl, type ControlClient } from '../../src/cluster/control/client.ts';
import { readRecord } from '../../src/cluster/state/cluster-record.ts';

/** Asks the supervisor itself, not by `attach`: that would end what a dead one left, and the soak looks for it. */
export async function connectTo(dir: string): Promise<ControlClient | null> {
  const read = readRecord(dir);
  if (read.type !== 'record') return null;
  const { socket: socketPath, token } = read.record;
  return await connectControl({ socketPath, token }).catch(() => null);
}
