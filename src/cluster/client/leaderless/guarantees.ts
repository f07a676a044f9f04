import type { ModeOptions } from '../../../replication/protocol.ts';
import type { Guarantee } from '../session/guarantees.ts';

/**
 * The reason why a cluster without a leader cannot give this guarantee to a session, as a clause; null: it can. A
 * session knows for each key what it has read and written, so it sees whether an answer contains all of that.
 */
export function whyNotKept(guarantee: Guarantee, { versions }: ModeOptions): string | null {
  if (versions === 'lww')
    return 'with `versions=lww`, a write can be lost to an earlier one if clocks differ';
  if (versions === 'single' || versions === 'vectors')
    return `with \`versions=${versions}\`, a write can be lost to a concurrent one`;
  if (guarantee === 'read-your-writes' || guarantee === 'monotonic-reads') return null;
  return 'replicas may receive writes of different keys in any order';
}
