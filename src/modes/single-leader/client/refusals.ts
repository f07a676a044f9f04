import type { RefusedCode } from '../../../replication/request.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { Facts } from '../../../cluster/control/message.ts';

/**
 * The error if the node that was asked knows no leader, although another node may know one. Null: the refusal has
 * another reason.
 */
export function writerUnknown(code: RefusedCode, facts: Facts): ReplabError | null {
  return code === 'no-leader' ? new ReplabError('leader-unknown', facts) : null;
}
