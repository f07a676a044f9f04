/** Says why a server takes no writes. A global lock, such as that of FLUSH TABLES WITH READ LOCK, shows once a write waits for it. */
import type { WriteRefusal } from '../../replication/single-leader/servers/status.ts';

/** The first two are the words of MySQL, and the last those of MariaDB. */
const globalLockWait = /^Waiting for (?:global read|commit|backup) lock$/;
/** DDL also waits for the lock of a hot backup, which lets these statements pass. */
const rowChange = /^(?:\s|\/\*.*?\*\/)*(?:insert|update|delete|replace|load|commit|select|with)\b/is;

/** `sessions` are the rows of SHOW PROCESSLIST. */
export function findRefusal(
  isReadOnly: boolean,
  sessions: readonly (readonly unknown[])[],
): WriteRefusal | undefined {
  if (isReadOnly) return { why: 'read-only leader', clause: 'has read_only on' };
  const isLocked = sessions.some(
    ({ 6: state, 7: statement }) => globalLockWait.test(String(state)) && rowChange.test(String(statement)),
  );
  const clause = 'has clients that wait for a global lock, such as FLUSH TABLES WITH READ LOCK';
  return isLocked ? { why: 'global lock', clause, isBlocking: true } : undefined;
}
