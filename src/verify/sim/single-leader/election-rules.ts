/**
 * Checks elections as Raft defines them: a vote is on disk before it is sent, a node never goes back behind its vote,
 * and an elected leader has a majority. Example: once n3 has voted for the epoch 3@n1, it may acknowledge nothing of
 * 2@n2.
 */
import { diskName, type DiskId } from '../../../replication/node-id.ts';
import { compareEpochs, formatEpoch, zeroEpoch, type Epoch } from '../../../replication/log/position.ts';
import type { SingleLeaderMessage } from '../../../replication/single-leader/message.ts';
import { must } from '../must.ts';
import type { JudgedTurn, WrittenEntry } from './judged-turn.ts';

export class ElectionRules {
  /** The vote on each disk after its last turn. */
  readonly #voted = new Map<DiskId, Epoch>();
  /** For each ballot (the epoch that a candidate wants to lead), the disks that have sent a vote for it. */
  readonly #votes = new Map<string, readonly DiskId[]>();

  check({ mirror: { disk, node, store }, effects, written }: JudgedTurn): void {
    const earlier = this.#voted.get(disk) ?? zeroEpoch;
    const { voted } = store.local.get();
    this.#voted.set(disk, voted);
    const facts = () => ({ node, earlier: formatEpoch(earlier), voted: formatEpoch(voted) });
    must(compareEpochs(voted, earlier) >= 0, 'a vote never falls on a disk', facts);

    for (const effect of effects) {
      if (effect.type !== 'send') continue;
      const message = effect.message as SingleLeaderMessage;
      if (message.class === 'ack' || message.class === 'heartbeat') {
        const keepsVote = compareEpochs(message.epoch, earlier) >= 0;
        must(keepsVote, 'a node leads and follows no epoch below its vote', facts);
      }

      // A candidate that asks for votes has voted for itself.
      if (message.class !== 'vote' && message.class !== 'ask-vote') continue;
      must(compareEpochs(voted, message.ballot) >= 0, 'a vote is on disk before it is sent', facts);
      must(
        compareEpochs(message.ballot, earlier) >= 0,
        'a node votes for no ballot below an earlier one',
        facts,
      );
      const ballot = formatEpoch(message.ballot);
      this.#votes.set(ballot, [...(this.#votes.get(ballot) ?? []), disk]);
    }

    for (const created of written)
      if (created.entry.body.kind === 'epochStart') this.#checkNewLeader(created);
  }

  #checkNewLeader({ entry, before, origin }: WrittenEntry): void {
    const { failover } = before.settings;
    const epoch = formatEpoch(entry.at.epoch);
    must(
      failover !== 'manual' || origin !== 'automatic',
      'under manual failover no node takes over by itself',
      { epoch },
    );

    // The first promotion of a cluster and a forced one are imposed, and ask for no votes.
    if (failover !== 'quorum' || origin === 'imposed') return;
    const votes = [...new Set([entry.at.epoch.disk, ...(this.#votes.get(epoch) ?? [])])];
    must(
      votes.filter(before.counts).length >= before.majority,
      'an elected leader has the votes of a majority of the voting disks',
      {
        epoch,
        votes: votes.map(diskName).join(),
        voters: before.voters.map(diskName).join(),
      },
    );
  }
}
