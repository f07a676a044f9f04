import type { SessionWrite, SessionWriteOptions } from '../../../cluster/client/session/contract.ts';
import type { ClusterEvent } from '../../../model/event.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { abridgeSql } from '../../../replication/sql/statements.ts';
import type { SqlWriteOp } from '../../../replication/sql/tables.ts';
import type { User } from '../shared/key-value.ts';

export interface OpenTransaction {
  readonly node: NodeId;
  /** The number of the event `transaction-open`. */
  readonly event: number;
}

/**
 * Sends a held transaction, and ends the session as soon as a node reports that it is open. A node finishes a request
 * that it has begun, even if the client is gone. If the transaction ends first, the result is its answer.
 */
export async function leaveOpen(
  { session, cluster }: User,
  op: SqlWriteOp,
  how: SessionWriteOptions,
): Promise<OpenTransaction | SessionWrite> {
  const { events: after } = await cluster.freshSnapshot();
  const opened = Promise.withResolvers<OpenTransaction>();
  const sql = abridgeSql(op.sql);
  const onItem = ({ name, node, seq, fields }: ClusterEvent): void => {
    if (name === 'transaction-open' && fields['sql'] === sql && fields['forMs'] === op.holdMs)
      opened.resolve({ node: node!, event: seq });
  };
  cluster.request('events', { after, follow: true }, { onItem }).catch(opened.reject);
  const written = session.write(op, how);
  try {
    return await Promise.race([opened.promise, written]);
  } finally {
    session.close();
    await written.catch(() => {});
  }
}
