import type { Entry } from '../../../replication/log/entry.ts';
import { formatPosition } from '../../../replication/log/position.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { must } from '../must.ts';
import type { Ghost } from './ghost.ts';
import type { JudgedTurn } from './judged-turn.ts';

/** Checks that each majority after a change of members shares a disk with each majority that could still act. */
export function checkMemberChanges(ghost: Ghost, { written, mirror }: JudgedTurn): void {
  for (const { entry, before, after, origin } of written) {
    const earlier = mirror.entries.slice(0, entry.at.index - 1);
    const isPromotion =
      origin !== 'automatic' &&
      written.some((one) => one.entry === earlier.at(-1) && one.entry.body.kind === 'epochStart');
    const hasVoters = [before, after].every(({ settings }) => settings.failover === 'quorum');
    if (isPromotion && (origin === 'imposed' || !hasVoters)) continue;
    const changes = Math.max(
      countChanges(before.full, after.full),
      hasVoters ? countChanges(before.voters, after.voters) : 0,
    );
    const facts = { node: mirror.node, at: formatPosition(entry.at) };
    must(changes <= 1, 'an entry adds or removes at most one member or voting disk', facts);
    if (changes === 0 || !hasVoters) continue;
    const holders = ghost.holders(findLastChange(earlier), mirror.node, false, before.counts);
    must(
      1 + holders.length >= before.majority,
      'members change only when a majority has the epoch and the change before',
      facts,
    );
  }
}

function countChanges<T>(before: readonly T[], after: readonly T[]): number {
  return [...before, ...after].filter((one) => before.includes(one) !== after.includes(one)).length;
}

/** The newest entry that begins an epoch or changes the voters. */
function findLastChange(log: readonly Entry[]): Entry {
  let last = log[0]!;
  let voters: string | undefined;
  for (const entry of log) {
    const named = entry.body.kind === 'config' ? (entry.body.config as ModeOptions)['voters'] : voters;
    if (entry.body.kind === 'epochStart' || named !== voters) last = entry;
    voters = named;
  }
  return last;
}
