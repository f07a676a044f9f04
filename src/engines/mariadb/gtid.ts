/** The global id of a transaction, such as `0-2-17`. Sequence numbers grow within a domain. */
export interface Gtid {
  readonly domain: number;
  readonly server: number;
  readonly sequence: number;
}

/** Reads a list such as `0-1-16,0-2-17`, and sorts it by sequence number. */
export function parseGtids(text: unknown): readonly Gtid[] {
  return [...String(text).matchAll(/(\d+)-(\d+)-(\d+)/g)]
    .map(([, domain, server, sequence]) => ({
      domain: Number(domain),
      server: Number(server),
      sequence: Number(sequence),
    }))
    .toSorted((a, b) => a.sequence - b.sequence);
}

export function formatGtids(gtids: readonly Gtid[]): string {
  return gtids.map(({ domain, server, sequence }) => `${domain}-${server}-${sequence}`).join(',');
}

/** The last transaction of a domain in any of these lists. */
export function findLastGtid(domain: number, ...lists: readonly unknown[]): Gtid | null {
  return parseGtids(lists.join()).findLast((gtid) => gtid.domain === domain) ?? null;
}

/** Whether a log with this `gtid_binlog_state`, which has the last transaction of each server, contains `gtid`. */
export function containsGtid(state: readonly Gtid[], { domain, server, sequence }: Gtid): boolean {
  return state.some((last) => last.domain === domain && last.server === server && last.sequence >= sequence);
}

/** The `gtid_binlog_state` that a log had at an earlier position: `0-1-16,0-2-30` at `0-2-20` gives `0-1-16,0-2-20`. */
export function cutGtidState(state: readonly Gtid[], position: readonly Gtid[]): readonly Gtid[] {
  return position.flatMap((end) => [
    ...state.filter(
      ({ domain, server, sequence }) =>
        domain === end.domain && server !== end.server && sequence < end.sequence,
    ),
    end,
  ]);
}
