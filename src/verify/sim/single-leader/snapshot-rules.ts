import { dedupeWindow } from '../../../replication/limits.ts';
import { formatPosition } from '../../../replication/position.ts';
import type { SingleLeaderStatus } from '../../../replication/single-leader/status.ts';
import { must } from '../must.ts';
import type { Ghost } from './ghost.ts';
import type { Mirror } from './mirror.ts';

/** Checks that a log without its beginning still has all that the whole history would give it. */
export function checkTrimmedLog({ store, entries, node, appliedIndex, baseIndex }: Mirror): void {
  if (baseIndex === 0) return;
  const config = entries.findLast(({ body }) => body.kind === 'config');
  must(store.log.newest('config')?.chain === config?.chain, 'a trimmed log keeps its newest config', {
    node,
  });
  const newest = new Map<string, number>();
  const writes = entries.slice(0, appliedIndex).flatMap((entry) => entry.writes ?? []);
  for (const { client, seq } of writes) newest.set(client, Math.max(seq, newest.get(client) ?? 0));
  const forgotten = writes.find(
    ({ client, seq }) =>
      seq > newest.get(client)! - dedupeWindow && store.state.repeated(client, seq) === null,
  );
  must(forgotten === undefined, 'a node with a trimmed log recognises repeated writes', { node, forgotten });
}

/** Called after a turn that moved the base of a leader's log. Followers trim no further than their leader allows. */
export function checkLeaderBase(ghost: Ghost, { base, membership }: SingleLeaderStatus): void {
  const holders = new Set([...ghost.known(base)!.heldBy].map(({ node }) => node)).size;
  const members = membership.members.length - membership.joining.length;
  must(2 * holders > members, 'a leader trims only entries that reached a majority', {
    base: formatPosition(base),
    holders,
    members,
  });
}

/** Reads the rows themselves, because an install takes the digest and the number of keys from the sender. */
export function checkInstalledRows(mirror: Mirror): void {
  const { state } = mirror.store;
  const key = [...mirror.values.keys()].find((one) => {
    const found = state.read({ kind: 'get', key: one });
    return found.kind !== 'value' || found.value !== mirror.valueAt(one, state.applied());
  });
  must(key === undefined, 'an installed snapshot has the whole state of its position', {
    node: mirror.node,
    key,
  });
}
