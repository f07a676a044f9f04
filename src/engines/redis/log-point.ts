import type { LogPoint } from '../../replication/log/log-point.ts';
import type { RedisInfo } from './info.ts';

export function isRedisMaster(info: RedisInfo): boolean {
  return info.get('role') === 'master';
}

/**
 * The end of a server's log. A replica has a random id and no point until its first copy, also after a restart from
 * its append-only file, which has no offsets. A snapshot has them: then the replica keeps the offset for its master.
 */
export function readRedisPoint(info: RedisInfo): LogPoint | null {
  const offset = Number(info.get('master_repl_offset'));
  const isRestored = offset > 1 && Number(info.get('slave_repl_offset')) === offset;
  const isKnown = isRedisMaster(info) || info.get('repl_backlog_active') === '1' || isRestored;
  return isKnown && info.get('loading') !== '1' ? { branch: info.get('master_replid')!, offset } : null;
}

/**
 * Only a master knows where its branch began. A replica shows the offset at which it learned of the new id, which is
 * too low if it was behind.
 */
export function listRedisAncestors(info: RedisInfo): readonly LogPoint[] {
  const offset = Number(info.get('second_repl_offset')) - 1;
  return isRedisMaster(info) && offset >= 0 ? [{ branch: info.get('master_replid2')!, offset }] : [];
}
