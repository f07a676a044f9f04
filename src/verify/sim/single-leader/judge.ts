/**
 * Checks the invariants of single-leader replication after every turn of a simulated node, and decides when the cluster
 * has converged after the faults. Each group of rules has its own file. All of them compare with the true contents of
 * the disks, which `Ghost` mirrors, and never with what a leader believes of its followers.
 */
import type { DiscardedEntry } from '../../../replication/log/discarded.ts';
import { formatPosition, samePosition } from '../../../replication/log/position.ts';
import type { SingleLeaderStatus } from '../../../replication/single-leader/status.ts';
import { simulatedLogKindOf } from '../memory-data.ts';
import { must } from '../must.ts';
import type { SimNode } from '../node.ts';
import type { TrialJudge } from '../trial.ts';
import type { Turn } from '../turn.ts';
import type { World } from '../world.ts';
import { Assumptions } from './assumptions.ts';
import { LeaseRules } from './lease-rules.ts';
import { DiskConfigs } from './disk-configs.ts';
import { ElectionRules } from './election-rules.ts';
import { TurnReader } from './judged-turn.ts';
import { LogKindRules } from './log-kind-rules.ts';
import { checkMemberChanges } from './member-rules.ts';
import type { Mirror } from './mirror.ts';
import { PromiseRules } from './promise-rules.ts';
import { DegradedRule } from './degraded-rule.ts';
import { Ghost, keyOf } from './ghost.ts';
import { RejoinRule } from './rejoin-rule.ts';
import { ReplyRules } from './reply-rules.ts';
import { StatusRules } from './status-rules.ts';
import { StreamRules } from './stream-rules.ts';
import { SurvivalRule, type Promotion } from './survival.ts';

/** The checks that read whole logs run once in this many turns. */
const fullCheckSteps = 100;

export class SingleLeaderJudge implements TrialJudge<SingleLeaderStatus> {
  readonly ghost: Ghost;
  readonly #world: World<SingleLeaderStatus>;
  #steps = 0;
  readonly #status: StatusRules;
  readonly #replies: ReplyRules;
  readonly #survival: SurvivalRule;
  readonly #streams = new StreamRules();
  readonly #degraded = new DegradedRule();
  readonly #rejoin = new RejoinRule();
  readonly #reader: TurnReader;
  readonly #assumptions = new Assumptions();
  readonly #elections = new ElectionRules();
  readonly #leases = new LeaseRules(this.#assumptions);
  readonly #promises: PromiseRules;
  readonly #logKind: LogKindRules;

  constructor(world: World<SingleLeaderStatus>) {
    this.#world = world;
    this.ghost = new Ghost(world.nodes.values());
    this.#reader = new TurnReader(this.ghost, new DiskConfigs(world.options));
    this.#logKind = new LogKindRules(this.ghost, simulatedLogKindOf(world.options.modeOptions));
    this.#promises = new PromiseRules(this.ghost, this.#assumptions);
    this.#status = new StatusRules(this.ghost);
    this.#survival = new SurvivalRule(this.ghost);
    this.#replies = new ReplyRules(this.ghost);
    this.#replies.onAcknowledged = (entry) => this.#survival.onAcknowledged(entry);
  }

  get anomalies(): ReadonlySet<string> {
    return this.#promises.anomalies;
  }

  get marks(): Readonly<Record<string, number>> {
    return this.#logKind.marks;
  }

  turned(turn: Turn<SingleLeaderStatus>): void {
    this.#steps += 1;
    this.#degraded.check(turn);
    this.#replies.stepped(turn);
    const judged = this.#reader.read(turn, this.#world.clock.now);
    this.#assumptions.noteTurn(judged);
    if (turn.after !== null) this.#status.check(turn.node, turn.after);
    this.#replies.replied(judged);
    this.#elections.check(judged);
    checkMemberChanges(this.ghost, judged);
    this.#promises.check(judged);
    this.#leases.check(judged);
    this.#rejoin.check(judged);
    this.#logKind.check(judged);
    this.#streams.check(turn);
    if (this.#steps % fullCheckSteps === 0)
      for (const mirror of this.ghost.present()) this.#status.checkFully(mirror);
  }

  started(node: SimNode): void {
    this.#streams.forget(node.id);
  }

  downed(node: SimNode): void {
    this.#degraded.forget(node.id);
  }

  /** A fault may have changed the rate of a clock. */
  faulted(): void {
    for (const { conditions } of this.#world.nodes.values())
      this.#assumptions.noteClock(conditions.monotonicRate);
  }

  added(node: SimNode): void {
    this.ghost.add(node);
  }

  removed(node: SimNode): void {
    this.ghost.of(node.id).present = false;
  }

  wiped(node: SimNode): void {
    this.#assumptions.noteLostDisk();
    this.ghost.wiped(node);
    // A disk that lost only its newest commits is not empty.
    this.ghost.sync(node.id);
  }

  promoting(promotion: Promotion): void {
    this.#survival.promoting(promotion);
  }

  /** Why the cluster has not converged yet, or null. It needs one leader, and all nodes with that leader's log and data. */
  unrest(): string | null {
    const nodes = [...this.#world.nodes.values()];
    const broken = nodes.find(({ status }) => status === null);
    if (broken !== undefined) return `${broken.id} has no replica: ${broken.failure ?? 'down'}`;
    const leaders = nodes.filter(({ status }) => status!.role === 'leader').map(({ id }) => id);
    if (leaders.length !== 1) return `leaders: ${leaders.join(', ') || 'none'}`;
    const leader = this.#world.node(leaders[0]!);
    for (const { id, status } of nodes) {
      const { stopped, rewinding, pending, received, applied, chain, digest, suspects, degraded } = status!;
      const end = leader.status!.received;
      if (stopped !== null) return `${id} is stopped: ${stopped}`;
      if (rewinding) return `${id} rewinds`;
      if (suspects.length > 0) return `${id} suspects ${suspects.join(', ')}`;
      if (degraded) return `${id} goes on without its synchronous followers`;
      if (pending > 0) return `${id} has ${pending} writes waiting`;
      if (!samePosition(received, end) || !samePosition(applied, end)) {
        return `${id} is at ${formatPosition(applied)}, the leader ${leader.id} at ${formatPosition(end)}`;
      }
      if (chain !== leader.status!.chain || digest.value !== leader.status!.digest.value)
        return `${id} diverged`;
      if (id !== leader.id && status!.leader !== leader.id)
        return `${id} follows ${status!.leader ?? 'no leader'}`;
    }
    return findUnsettledMember(leader.status!, nodes);
  }

  /** The cluster is at rest only while the number of discarded entries stays the same. */
  restMark(): number {
    return this.ghost.present().reduce((sum, { store }) => sum + store.local.discarded().length, 0);
  }

  /** Called at the end, when all nodes have the same log. */
  conclude(): void {
    const disks = this.ghost.present();
    for (const mirror of disks) this.#status.checkFully(mirror);
    const finalLog = disks[0]!;
    this.#promises.conclude(finalLog);

    const discarded = disks.flatMap(({ store }) => store.local.discarded());
    this.#checkAcknowledgedFlags(discarded);
    for (const mirror of disks) this.#checkNeededCopies(mirror);

    // A write may also vanish together with all disks that had it.
    const discardedKeys = new Set(discarded.map(keyOf));
    for (const entry of this.#survival.acknowledged.values()) {
      const isAccountedFor =
        finalLog.holds(entry) || discardedKeys.has(keyOf(entry)) || this.ghost.isGone(entry);
      must(isAccountedFor, 'an acknowledged write is kept or listed as discarded', {
        at: formatPosition(entry.at),
      });
    }
  }

  #checkAcknowledgedFlags(discarded: readonly DiscardedEntry[]): void {
    for (const { at, acknowledged } of discarded) {
      const position = formatPosition(at);
      const wasAcknowledged = this.#promises.acknowledgedInEpoch.has(position);
      must(
        !wasAcknowledged || acknowledged !== false,
        'what was acknowledged is not listed as if it never was',
        {
          at: position,
        },
      );
    }
  }

  /** With `needs`, a former leader says that its discarded write was not acknowledged unless so many disks had it. */
  #checkNeededCopies({ disk, store }: Mirror): void {
    for (const { at, needs = 1 } of store.local.discarded()) {
      if (at.epoch.disk !== disk || !this.#survival.acknowledged.has(formatPosition(at))) continue;
      const copies = this.ghost.known(at)!.heldBy.size;
      must(copies >= needs, 'the number of its copies never rules out a write that was acknowledged', {
        at: formatPosition(at),
        copies,
        needs,
      });
    }
  }
}

function findUnsettledMember(
  { membership, settings }: SingleLeaderStatus,
  nodes: readonly SimNode[],
): string | null {
  const { members, joining, voters } = membership;
  if (members.join() !== nodes.map(({ id }) => id).join()) return `the members are ${members.join(', ')}`;
  if (joining.length > 0) return `${joining.join(', ')} has not joined`;
  const outsider = nodes.find(({ disk }) => settings['failover'] === 'quorum' && !voters.includes(disk));
  return outsider === undefined ? null : `${outsider.id} does not vote`;
}
