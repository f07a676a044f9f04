/**
 * One node of single-leader replication, as a state machine without I/O: `step` gives an input to the part that handles it,
 * and returns effects such as messages and replies. A client's write comes as `request`, and the leader appends it to its log.
 * Once that is on disk, `appended` comes and the leader sends the entry. It replies when enough followers have sent an `ack`.
 *
 * An *epoch* is one leader's term. Fencing stops messages of older epochs. The *gate* keeps requests that must wait.
 * ../README.md has the rules.
 */
import { unreachable } from '../../../lib/assert.ts';
import { nodeOfDisk } from '../../node-id.ts';
import type { Epoch } from '../../log/position.ts';
import type { Boot, Effect, Input, MessageInput, OperatorCommand, Replica } from '../../protocol.ts';
import type { Request, RequestId, Outcome } from '../../requests/request.ts';
import type { EpochMessage, SingleLeaderMessage } from '../message.ts';
import type { SingleLeaderStatus } from '../status.ts';
import { Candidacy } from './candidacy.ts';
import { Core } from './core.ts';
import { Fencing } from './fencing.ts';
import { findFollowerRefusal } from './follower-refusal.ts';
import { runOperatorCommand } from './operator-commands.ts';
import { RoleGate } from './role-gate.ts';
import { Roles } from './roles.ts';
import { answerCandidate, answerPoll } from './voter.ts';
import type { Follower } from './follower.ts';
import { describeHalt } from './halt-reasons.ts';
import { Leader } from './leader.ts';
import { formatSettings } from '../settings.ts';

export class SingleLeaderReplica implements Replica {
  readonly #core: Core;
  readonly #roles: Roles;
  readonly #gate: RoleGate;
  readonly #fencing: Fencing;
  readonly #candidate: Candidacy;

  constructor(boot: Boot) {
    this.#core = new Core(boot);
    this.#roles = new Roles(this.#core);
    this.#gate = new RoleGate(this.#core, this.#roles);
    this.#fencing = new Fencing(this.#core, this.#roles);
    this.#candidate = new Candidacy(this.#core, this.#roles);
  }

  step(input: Input): readonly Effect[] {
    this.#core.now = input.now;
    this.#core.wall = input.wall;
    switch (input.type) {
      case 'start':
        this.#roles.start();
        break;
      case 'message':
        this.#onMessage(input);
        // Reads may wait for a log position. A snapshot can reach it without an `appended`, and so can a heartbeat if
        // followers apply only committed entries.
        if (this.#core.settings.apply === 'committed' || input.message.class === 'snapshot')
          this.#gate.serveWaiting();
        break;
      case 'request':
        this.#onRequest(input.id, input.request);
        break;
      case 'timer':
        this.#onTimer(input.name);
        break;
      case 'appended':
        this.#core.noteCommit();
        this.#roles.current.onAppended(input.entries);
        this.#gate.serveWaiting();
        break;
      case 'operator':
        this.#onOperator(input.id, input.command);
        break;
      default:
        unreachable(input);
    }
    this.#endObsoleteWaits(input);
    return this.#core.takeEffects();
  }

  /** Any input can change the role or release a lock, so these checks follow each one. */
  #endObsoleteWaits(input: Input): void {
    // Its own election ends once it has heard a leader, or has voted for another node.
    this.#candidate.withdrawIfOvertaken();
    // Open transactions end if it no longer leads.
    this.#gate.endOpenUnlessLeading();
    // Writes that waited for a lock go on, but not after the commit to disk: that step must not write.
    if (input.type !== 'appended') this.#gate.serveUnlocked();
    // Requests that a switchover held back get their answers once the next leader is known.
    if (this.#gate.held.isOver(this.#roles.current)) this.#gate.serveHeld();
  }

  status(): SingleLeaderStatus {
    return statusOf(this.#core, this.#roles.current, {
      openTransactions: this.#gate.openTransactions,
      holding: this.isHolding,
      candidate: this.#candidate.isStanding,
      rival: this.#fencing.rival,
    });
  }

  /** The epoch that it leads, or null. This and the next two are for multi-leader mode, which wraps this class. */
  get ledEpoch(): Epoch | null {
    return this.#roles.leader?.epoch ?? null;
  }

  /** True during a switchover. The log must not grow then. */
  get isHolding(): boolean {
    return this.#gate.held.epoch !== null;
  }

  /** Null if its role lets it serve the request. */
  findRefusal(request: Request): Outcome | null {
    const { follower } = this.#roles;
    return follower === null ? null : findFollowerRefusal(this.#core, follower, request);
  }

  /** Any node may send: this log may not have the entry yet that made the sender a member. */
  #onMessage(input: MessageInput): void {
    const message = input.message as SingleLeaderMessage;
    switch (message.class) {
      case 'poll':
        return answerPoll(this.#core, this.#roles, input.from, message);
      case 'ask-vote':
        return answerCandidate(this.#core, this.#roles, input.from, message);
      case 'polled':
        return this.#candidate.onPolled(input, message);
      case 'vote':
        return this.#candidate.onVote(input, message);
      default:
        if (this.#fencing.admitMessage(input, message)) this.#onEpochMessage(input, message);
    }
  }

  #onEpochMessage(input: MessageInput, message: EpochMessage): void {
    // A follower listens only to the leader of the message's epoch, and a leader only to members. Null drops the message.
    const follower = nodeOfDisk(message.epoch.disk) === input.from ? this.#roles.follower : null;
    const leader = this.#core.peers.includes(input.from) ? this.#roles.leader : null;
    switch (message.class) {
      case 'heartbeat':
        return follower?.onHeartbeat(input, message);
      case 'append':
        return follower?.onAppend(message);
      case 'reject':
        return follower?.onReject(message);
      case 'subscribe':
        return leader?.onSubscribe(input, message);
      case 'snapshot':
        return follower?.onSnapshot(message);
      case 'snapshot-ack':
        return leader?.onSnapshotAck(input, message);
      case 'ack':
        return leader?.onAck(input, message);
      default:
        return unreachable(message);
    }
  }

  #onRequest(id: RequestId, request: Request): void {
    if (this.#fencing.admitClient(request.epochSeen))
      this.#gate.serve(id, request, this.#core.now + (request.waitMs ?? 0));
    else this.#core.reply(id, { type: 'refused', code: 'stale-leader', leader: null });
  }

  #onTimer(name: string): void {
    const { leader, follower, current } = this.#roles;
    if (name === 'token') this.#gate.serveWaiting();
    else if (name === 'held') this.#gate.serveHeld();
    else if (name === 'transaction') this.#gate.commitDue();
    else if (name === 'campaign') this.#candidate.onTimer();
    else if (name === 'suspect' && follower?.suspectIfSilent() === true) this.#candidate.stand();
    else if (name === 'heartbeat' && leader?.mustResign === true)
      this.#roles.resign('no majority answers it');
    else current.onTimer(name);
  }

  #onOperator(id: RequestId, command: OperatorCommand): void {
    const parts = { core: this.#core, roles: this.#roles, gate: this.#gate, candidate: this.#candidate };
    const outcome = runOperatorCommand(parts, id, command);
    if (outcome !== null) this.#core.reply(id, outcome);
  }
}

function statusOf(
  core: Core,
  role: Leader | Follower,
  more: Pick<SingleLeaderStatus, 'holding' | 'candidate' | 'rival' | 'openTransactions'>,
): SingleLeaderStatus {
  const { store, promised, settings, configIndex, self, committed } = core;
  const { log, state } = store;
  const leading = role instanceof Leader;
  const halt = leading ? null : role.halt;
  const received = log.last();
  return {
    role: leading ? 'leader' : 'follower',
    disk: core.disk,
    epoch: promised,
    voted: core.voted,
    leader: leading ? self : role.knownLeader,
    received,
    durable: core.durable,
    applied: state.applied(),
    committed,
    acknowledged: core.acknowledged.upTo,
    discarded: core.discarded,
    chain: log.chainAt(received)!,
    base: log.base(),
    epochs: log.epochs(),
    logBytes: log.bytes(),
    digest: state.digest(),
    pastDigests: core.pastDigests.list(),
    keys: state.size(),
    suspects: role.suspects,
    stopped: halt === null ? null : describeHalt(halt),
    rewinding: leading ? false : role.rewinding,
    keptOut: !leading && role.rejoin.isKeptOut,
    hasSubset: core.hasSubset,
    halt,
    settings: formatSettings(settings),
    settingsAt: configIndex,
    pending: leading ? role.pendingCount : 0,
    degraded: leading ? role.sync.degraded : false,
    ...more,
    membership: core.membership,
    established: leading && role.quorum.isEstablished,
    lease: leading ? role.quorum.hasLease : null,
    takeover: leading ? role.takeover : null,
    copy: leading ? null : role.copy.status,
    followers: leading ? role.followers() : [],
  };
}
