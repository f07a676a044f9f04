/**
 * Makes a follower the leader when it hears none. It first polls the other members. The setting `failover` decides the rest:
 *
 * - `naive`: it takes over after 400 ms, unless a leader or a follower with a longer log has replied. It needs no reply at
 *   all, so each side of a partition gets a leader, even during a switchover on the other side.
 * - `quorum`: the poll is Raft's pre-vote. If a majority would vote, it asks for votes for a *ballot*, its next epoch.
 *
 * Example under `quorum`: n1 led the epoch 1@n1, and has died. n2 polls, and n3 replies that it would vote. n2 asks for
 * votes for 2@n2, gets that of n3, and leads.
 */
import { compareNodes, nodeOfDisk, type DiskId, type NodeId } from '../../node-id.ts';
import { compareEpochs, comparePositions, formatEpoch, sameEpoch, type Epoch } from '../../log/position.ts';
import type { MessageInput } from '../../protocol.ts';
import { majorityOf } from '../../quorum.ts';
import type { Core } from './core.ts';
import type { Polled, Vote } from '../message.ts';
import { ReconfigurationTimer } from './reconfiguration-timer.ts';
import type { Roles } from './roles.ts';
import type { Takeover } from '../status.ts';
import { mayStand } from './voter.ts';

/** How long a naive candidate waits for a better one to answer. This is enough for regions 100 ms apart. */
const naiveWaitMs = 400;
/** How long a candidate that an operator has named waits for its votes. */
const orderedWaitMs = 2000;

/** One attempt to become the leader. */
interface Campaign {
  readonly by: Takeover['by'];
  /** A random number that the replies to this poll repeat. */
  readonly round: number;
  /** The replica's vote and the time of the last heartbeat when the attempt began. It ends when either changes. */
  readonly voted: Epoch;
  readonly heardAtMs: number;
  /** False while the candidate only polls; true once it asks for votes for the ballot `voted`. */
  readonly asks: boolean;
  /** Null: the attempt lasts until the next one begins. */
  readonly untilMs: number | null;
  /** The disks that said yes, including this one. */
  readonly supporters: Set<DiskId>;
  /** The vote of each node that answered the poll. */
  readonly polled: Map<NodeId, Epoch>;
  /** For an operator's promotion: gets the result, and begins the epoch. */
  readonly onEnd: ((hasWon: boolean) => void) | null;
}

export class Candidacy {
  readonly #core: Core;
  readonly #roles: Roles;
  #campaign: Campaign | null = null;
  /** The silence that this replica noticed last. All attempts during one silence belong to one failover. */
  #silence = { heardAtMs: Number.NEGATIVE_INFINITY, detectedAtMs: 0 };

  constructor(core: Core, roles: Roles) {
    this.#core = core;
    this.#roles = roles;
  }

  get isStanding(): boolean {
    return this.#campaign !== null;
  }

  /** Stands for election, unless failover is manual. Called each time that a timeout passes without a heartbeat. */
  stand(): void {
    const { settings, now, leaderHeardAtMs: heardAtMs, promised } = this.#core;
    // An attempt with a deadline runs to its end. Any other attempt starts again.
    if (this.#campaign !== null && this.#campaign.untilMs !== null) return;
    this.#end(false);
    if (settings.failover === 'manual' || !mayStand(this.#core, this.#roles)) return;

    if (this.#silence.heardAtMs !== heardAtMs) {
      this.#silence = { heardAtMs, detectedAtMs: now };
      const ms = Math.round(now - heardAtMs);
      this.#core.trace('failover-detected', {
        leader: promised.disk === this.#core.disk ? null : nodeOfDisk(promised.disk),
        epoch: formatEpoch(promised),
        ms,
      });
    }

    const untilMs = settings.failover === 'naive' ? now + naiveWaitMs : null;
    this.#begin({ by: settings.failover, asks: false, untilMs, polled: new Map(), onEnd: null });
  }

  /** For an operator's promotion, which needs the votes like any other, but waits for no timeout. */
  standAtOnce(ballot: Epoch, onEnd: (hasWon: boolean) => void): void {
    this.#end(false);
    this.#roles.vote(ballot, `it asks for votes for ${formatEpoch(ballot)}`);
    this.#begin({
      by: 'quorum',
      asks: true,
      untilMs: this.#core.now + orderedWaitMs,
      polled: new Map(),
      onEnd,
    });
  }

  onPolled({ from, disk }: MessageInput, message: Polled): void {
    const campaign = this.#campaign;
    if (campaign === null || campaign.asks || message.round !== campaign.round) return;
    campaign.polled.set(from, message.voted);
    if (campaign.by === 'quorum' && message.wouldVote) this.#countSupporter(campaign, disk);
    else if (campaign.by === 'naive' && this.#isBetter(from, message)) this.#end(false);
  }

  onVote({ disk }: MessageInput, { ballot }: Vote): void {
    const campaign = this.#campaign;
    if (campaign?.asks === true && sameEpoch(ballot, campaign.voted)) this.#countSupporter(campaign, disk);
  }

  onTimer(): void {
    const campaign = this.#campaign;
    if (campaign === null) return;
    if (campaign.untilMs === null || this.#core.now < campaign.untilMs) this.#send(campaign);
    else if (campaign.by === 'naive') this.#win(campaign, this.#drawBallot(campaign));
    else this.#end(false);
  }

  /** Called after every step: a heartbeat, a vote for another node or new settings end the attempt. */
  withdrawIfOvertaken(): void {
    const campaign = this.#campaign;
    if (campaign === null) return;
    const { voted, leaderHeardAtMs, settings } = this.#core;
    const isCurrent = sameEpoch(voted, campaign.voted) && leaderHeardAtMs === campaign.heardAtMs;
    if (!isCurrent || this.#roles.leader !== null || settings.failover !== campaign.by) this.#end(false);
  }

  #begin(plan: Pick<Campaign, 'by' | 'asks' | 'untilMs' | 'polled' | 'onEnd'>): void {
    const { voted, leaderHeardAtMs: heardAtMs, disk, rng } = this.#core;
    const campaign = { ...plan, voted, heardAtMs, round: rng.below(2 ** 30), supporters: new Set<DiskId>() };
    this.#campaign = campaign;
    this.#send(campaign);
    if (campaign.by === 'quorum') this.#countSupporter(campaign, disk);
  }

  /** The question is repeated: it may get lost, and another node may miss the leader a little later than this one. */
  #send({ asks, round, voted: ballot, untilMs, onEnd }: Campaign): void {
    const { peers, store, now, heartbeatMs } = this.#core;
    const last = store.log.last();
    for (const peer of peers) {
      if (asks) this.#core.send(peer, { class: 'ask-vote', ballot, last, ordered: onEnd !== null });
      else this.#core.send(peer, { class: 'poll', round, last });
    }
    this.#core.timer('campaign', Math.min(now + heartbeatMs, untilMs ?? Number.POSITIVE_INFINITY));
  }

  /** With a majority, a poll goes on to the real vote, and a vote is won. */
  #countSupporter(campaign: Campaign, disk: DiskId): void {
    if (this.#core.counts(disk)) campaign.supporters.add(disk);
    if (campaign.supporters.size < majorityOf(this.#core.fullMembers.length)) return;
    if (campaign.asks) this.#win(campaign, campaign.voted);
    else if (this.#core.now >= this.#core.noVoteBeforeMs) {
      // The candidate may vote for itself only once no lease of the old leader depends on it.
      this.#roles.vote(this.#drawBallot(campaign), 'it asks for votes');
      this.#begin({ ...campaign, asks: true });
    }
  }

  /**
   * A naive candidate gives way to a leader that it could follow, and to a follower with a longer log. If two logs are
   * equal, the node with the lower number wins.
   */
  #isBetter(node: NodeId, other: Polled): boolean {
    if (other.leads) return compareEpochs(other.voted, this.#core.voted) >= 0;
    const order =
      comparePositions(other.last, this.#core.store.log.last()) || compareNodes(this.#core.self, node);
    return other.mayStand && order > 0;
  }

  /**
   * A ballot contains the candidate's disk, so no two are equal. If two nodes stand at once, the one with the lower ballot
   * votes for the other: unlike in Raft, a vote is never split.
   */
  #drawBallot({ polled, voted }: Campaign): Epoch {
    const numbers = [voted, ...polled.values()].map(({ number }) => number);
    return { number: Math.max(...numbers) + 1, disk: this.#core.disk };
  }

  #win({ by, supporters, polled, onEnd }: Campaign, epoch: Epoch): void {
    const canLead = this.#roles.prepareToLead();
    this.#end(canLead);
    if (!canLead || onEnd !== null) return;

    const { now, promised: from } = this.#core;
    const { heardAtMs, detectedAtMs } = this.#silence;
    const detectionMs = Math.round(detectedAtMs - heardAtMs);
    const choiceMs = Math.round(now - detectedAtMs);
    const votes = by === 'quorum' ? supporters.size : null;
    this.#core.trace('failover-chosen', {
      epoch: formatEpoch(epoch),
      from: formatEpoch(from),
      by,
      votes,
      ms: choiceMs,
    });
    const takeover = { from, by, detectionMs, choiceMs, reconfigurationMs: null };
    this.#roles.beginEpoch(epoch, {
      reconfiguration: new ReconfigurationTimer(this.#core, takeover, new Set(polled.keys())),
    });
  }

  #end(hasWon: boolean): void {
    const campaign = this.#campaign;
    if (campaign === null) return;
    this.#campaign = null;
    this.#core.timer('campaign', null);
    campaign.onEnd?.(hasWon);
  }
}
