/**
 * Reads a position in Redis's replication stream from the fields of INFO. A *point* has a `branch`, which is the replication id,
 * and an `offset` in bytes: `master_replid:8f3a…` with `master_repl_offset:420` gives `{ branch: '8f3a…', offset: 420 }`.
 */
import type { LogPoint } from '../../replication/log/log-point.ts';
import type { RedisInfo } from './info.ts';

export function isRedisMaster(info: RedisInfo): boolean {
  return info.get('role') === 'master';
}

/**
 * The end of a server's log. A replica that has never had a copy shows a random id, and has no point. The same holds after
 * a restart from its append-only file, which stores no offsets.
 */
export function readRedisPoint(info: RedisInfo): LogPoint | null {
  if (info.get('loading') === '1') return null;
  const offset = Number(info.get('master_repl_offset'));

  // A replica gets a backlog when it has synchronized with its master.
  const hasSynchronized = info.get('repl_backlog_active') === '1';
  // A snapshot (RDB) stores the offset. A replica that has started from one shows it as `slave_repl_offset` too.
  const isFromSnapshot = offset > 1 && Number(info.get('slave_repl_offset')) === offset;
  if (!isRedisMaster(info) && !hasSynchronized && !isFromSnapshot) return null;
  return { branch: info.get('master_replid')!, offset };
}

/**
 * The branch before a promotion, and where it ended: `master_replid2:8f3a…` with `second_repl_offset:421` ended at 420.
 * Only a master knows that. A replica shows the offset at which it learned of the new id, which is too low if it was behind.
 */
export function listRedisAncestors(info: RedisInfo): readonly LogPoint[] {
  const offset = Number(info.get('second_repl_offset')) - 1;
  return isRedisMaster(info) && offset >= 0 ? [{ branch: info.get('master_replid2')!, offset }] : [];
}
