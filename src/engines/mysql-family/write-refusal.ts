/**
 * Says why a server takes no writes. Under a global lock, such as that of FLUSH TABLES WITH READ LOCK, it answers its probes as
 * usual. So the lock shows only in a session that waits for it:
 *
 *     Id  User  …  State                         Info
 *     9   app   …  Waiting for global read lock  INSERT INTO orders …
 */
import type { WriteRefusal } from '../../replication/single-leader/servers/status.ts';

/** A statement that changes no rows, after any comments. */
const ddl =
  /^(?:\s|--.*\n|\/\*[^*]*\*\/)*(?:create|alter|drop|truncate|rename|optimize|repair|analyze|grant|revoke|purge|flush|backup|lock)\b/i;

/** `sessions` are the rows of SHOW PROCESSLIST. */
export function findRefusal(
  isReadOnly: boolean,
  sessions: readonly (readonly unknown[])[],
): WriteRefusal | undefined {
  if (isReadOnly) return { why: 'read-only leader', clause: 'has read_only on' };
  const isLocked = sessions.some(({ 6: state, 7: statement }) => isGlobalLockWait(state, String(statement)));
  const clause = 'has clients that wait for a global lock, such as FLUSH TABLES WITH READ LOCK';
  return isLocked ? { why: 'global lock', clause, isBlocking: true } : undefined;
}

/** MariaDB calls its global lock a backup lock. On both engines, that is also the name of a weaker lock, for which only DDL waits. */
function isGlobalLockWait(state: unknown, statement: string): boolean {
  if (state === 'Waiting for backup lock') return !ddl.test(statement);
  return state === 'Waiting for global read lock' || state === 'Waiting for commit lock';
}
