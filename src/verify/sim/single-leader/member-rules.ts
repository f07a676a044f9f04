/**
 * Checks that members change one at a time, as in Raft's single-server changes. Then each majority after a change
 * shares a disk with each majority before it, so two leaders cannot be elected side by side.
 *
 * Example: going from n1, n2, n3 to five nodes in one entry is forbidden, because n1 and n2 would be a majority of the
 * old members, and n3, n4 and n5 one of the new.
 */
import type { Entry } from '../../../replication/log/entry.ts';
import { formatPosition } from '../../../replication/log/position.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { must } from '../must.ts';
import type { Ghost } from './ghost.ts';
import type { JudgedTurn } from './judged-turn.ts';

/** Checks the config entries that a leader wrote in one turn. `ghost` knows which disks have an entry. */
export function checkMemberChanges(ghost: Ghost, { written, mirror }: JudgedTurn): void {
  for (const { entry, before, after, origin } of written) {
    const earlier = mirror.entries.slice(0, entry.at.index - 1);
    const hasVoters = [before, after].every(({ settings }) => settings.failover === 'quorum');

    // The first config after an operator's promotion may change any number of members, unless the promotion needed
    // votes. An `imposed` promotion asks for none.
    const previous = earlier.at(-1);
    const followsEpochStart =
      previous?.body.kind === 'epochStart' && written.some((other) => other.entry === previous);
    const isPromotion = followsEpochStart && origin !== 'automatic';
    if (isPromotion && (origin === 'imposed' || !hasVoters)) continue;

    const voterChanges = hasVoters ? countChanges(before.voters, after.voters) : 0;
    const changes = Math.max(countChanges(before.full, after.full), voterChanges);
    const facts = { node: mirror.node, at: formatPosition(entry.at) };
    must(changes <= 1, 'an entry adds or removes at most one member or voting disk', facts);
    if (changes === 0 || !hasVoters) continue;

    // The next change may begin only when a majority, with the leader, has the one before.
    const holders = ghost.holders(findLastChange(earlier), mirror.node, false, before.counts);
    must(
      1 + holders.length >= before.majority,
      'members change only when a majority has the epoch and the change before',
      facts,
    );
  }
}

function countChanges<T>(before: readonly T[], after: readonly T[]): number {
  return [...before, ...after].filter((item) => before.includes(item) !== after.includes(item)).length;
}

/** The newest entry that begins an epoch or changes the voters. */
function findLastChange(log: readonly Entry[]): Entry {
  let last = log[0]!;
  let voters: string | undefined;
  for (const entry of log) {
    const newVoters = entry.body.kind === 'config' ? (entry.body.config as ModeOptions)['voters'] : voters;
    if (entry.body.kind === 'epochStart' || newVoters !== voters) last = entry;
    voters = newVoters;
  }
  return last;
}
