/**
 * The text of postgresql.auto.conf, where ALTER SYSTEM writes, after a base backup or pg_rewind has overwritten that file
 * with the one of the source. The node gets its own settings back, and takes from the source only the higher limits,
 * without which it could not start. For example, with `max_connections = '300'` in postgresql.conf:
 *
 *     the node had        the source has                               result
 *     work_mem = '8MB'    work_mem = '1GB', max_connections = '500'    work_mem = '8MB', max_connections = '500'
 */
export function mergeAlteredSettings(config: string, nodeAltered: string, sourceAltered: string): string {
  const nodeLimits = new Map<string | undefined, number>();
  for (const [, name, value] of (config + nodeAltered).matchAll(limitLine))
    nodeLimits.set(name, Number(value));

  let merged = nodeAltered;
  for (const [line, name, value] of sourceAltered.matchAll(limitLine))
    if (Number(value) > (nodeLimits.get(name) ?? 0)) merged += `${line}\n`;
  return merged;
}

/** A standby does not start if one of these settings is lower than on its primary. */
const limitLine =
  /^(max_(?:connections|worker_processes|wal_senders|prepared_transactions|locks_per_transaction)) = '(\d+)'$/gm;
