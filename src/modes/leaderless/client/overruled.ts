import type { ClusterSpec } from '../../../model/spec.ts';
import type { WriteOp } from '../../../replication/request.ts';
import type { Answered } from '../../../cluster/client/key-value.ts';
import { siblingsIn, leavesValues } from '../../../cluster/client/node-connection.ts';

/**
 * True if the last write wins in this cluster, and the key has a newer value than this acknowledged write. This happens
 * if the clock of the node that made the write is behind.
 */
export function isOverruled(
  { options }: Pick<ClusterSpec, 'options'>,
  op: WriteOp,
  answered: Answered,
): boolean {
  if (options['versions'] !== 'lww') return false;
  return op.kind === 'put' ? siblingsIn(answered)?.includes(op.value) === false : leavesValues(op, answered);
}
