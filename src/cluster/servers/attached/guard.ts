/**
 * Protects the data of an attached cluster, whose servers run elsewhere and may have real data. Without `attach --write`,
 * replab changes nothing there. With it, `put replab:x` passes on Redis, but `put x` and all SQL are refused.
 */
import { isWrite, namedKeys, type Op } from '../../../replication/requests/request.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import { ownKeyPrefix } from './attachment.ts';
import type { Attachment } from '../../state/attachment.ts';
import type { ModeDescriptor } from '../../../replication/mode.ts';

/** Throws unless the user has allowed writes. */
export function requireWritePermission({ mayWrite }: Attachment, cluster: string): void {
  if (mayWrite) return;
  throw new ReplabError('unsupported', {
    cluster,
    detail: `the cluster ${cluster} was attached without \`--write\`, so replab changes nothing in it`,
    advice: `Detach it with \`replab down -c ${cluster}\`, and attach it again with \`--write\`. replab then writes only to its own table or keys.`,
  });
}

/** Throws if an operation could change more than the user has allowed. */
export function guardAttached(
  attachment: Attachment,
  cluster: string,
  descriptor: ModeDescriptor,
  op: Op,
): void {
  // Even a query can call a function that changes something.
  if (op.kind === 'sql' || op.kind === 'query')
    throw new ReplabError('unsupported', {
      cluster,
      detail: `the cluster ${cluster} is attached, and SQL could change data that do not belong to replab`,
      advice: 'Use the client of the database.',
    });
  if (!isWrite(op)) return;
  requireWritePermission(attachment, cluster);
  // An engine with tables has all keys in replab's own table.
  const hasTable = descriptor.accepted.operations.includes('tables');
  if (hasTable || namedKeys(op)!.every((key) => key.startsWith(ownKeyPrefix))) return;
  throw new ReplabError('unsupported', {
    cluster,
    detail: `the cluster ${cluster} is attached, and the key may belong to another program`,
    advice: `Use a key that begins with \`${ownKeyPrefix}\`, such as \`${ownKeyPrefix}x\`.`,
  });
}
