/** A standby does not start if it has less of these than its primary. */
const sharedLimit =
  /^(max_(?:connections|worker_processes|wal_senders|prepared_transactions|locks_per_transaction)) = '(\d+)'$/gm;

/**
 * The text of postgresql.auto.conf after a copy or a rewind. A node keeps what ALTER SYSTEM gave to itself. It takes
 * from its source only the limits without which it could not follow. `base`: its postgresql.conf.
 */
export function mergeAlteredSettings(base: string, own: string, ofSource: string): string {
  const limits = new Map(
    [...(base + own).matchAll(sharedLimit)].map(([, name, value]) => [name, Number(value)]),
  );
  const raised = [...ofSource.matchAll(sharedLimit)].filter(
    ([, name, value]) => Number(value) > (limits.get(name) ?? 0),
  );
  return own + raised.map(([line]) => `${line}\n`).join('');
}
