/**
 * Plays the supervisor and the administrator of a simulated single-leader cluster: it promotes nodes, changes settings,
 * and adds and removes members, one command at a time.
 *
 * `promote`, `failover` and `switchover` run the same steps as on a real cluster. A generator yields each step, such as
 * "poll all nodes" or "send this command", and `#takeStep` carries it out in virtual time. Polls and commands use the
 * control channel, which no fault affects. So only nodes that are down, paused or recovering do not reply.
 */
import { unreachable } from '../../../lib/assert.ts';
import type { Rng } from '../../../lib/rng.ts';
import { diskName, type NodeId, isNodeId } from '../../../replication/node-id.ts';
import {
  formatEpoch,
  type Epoch,
  compareEpochs,
  comparePositions,
} from '../../../replication/log/position.ts';
import type {
  Promoted,
  PromotionPlan,
  PromotionStep,
  PromotionSteps,
  StepResult,
} from '../../../replication/single-leader/operator/promotion-plan.ts';
import {
  failoverSteps,
  findHeirs,
  switchoverSteps,
} from '../../../replication/single-leader/operator/failover-steps.ts';
import { connectivityUnder } from '../../../faults/connectivity.ts';
import type { Reaches } from '../../../replication/single-leader/operator/electorate.ts';
import { promotionSteps } from '../../../replication/single-leader/operator/promotion-steps.ts';
import {
  nextEpochNumber,
  successorOf,
  type AnsweredNode,
} from '../../../replication/single-leader/operator/promotion.ts';
import type { SingleLeaderStatus } from '../../../replication/single-leader/status.ts';
import { Operator } from '../operator.ts';
import { drawMs, type Range } from '../scheduler.ts';
import type { World } from '../world.ts';
import type { SingleLeaderJudge } from './judge.ts';
import { Resizer } from './resizer.ts';
import { drawFailoverSettings, drawSettings } from './settings.ts';
import type { OperatorCommand, ModeOptions } from '../../../replication/protocol.ts';
import type { Outcome } from '../../../replication/requests/request.ts';
import type { SimNode } from '../node.ts';
import { fullMembersOf } from '../../../replication/single-leader/membership.ts';
import { readDiskConfig } from './disk-configs.ts';
import { formatPairs } from '../../../lib/text.ts';

/** The delay of the control channel. */
const controlMs: Range = [1, 25];
const answerWithinMs = 3000;

/** The actions that a seed can draw beside the faults of every mode. */
export const operatorActions = [
  'promote',
  'promote-forced',
  'failover',
  'switchover',
  'set',
  'set-failover',
  'add-node',
  'remove-node',
] as const;

export type OperatorAction = (typeof operatorActions)[number];

/** A promotion between two steps. */
interface Promoting {
  readonly name: string;
  readonly force: boolean;
  /** Of the polled nodes, those whose acknowledged writes the new leader must have. */
  findParticipants(polled: readonly AnsweredNode[]): readonly AnsweredNode[];
  /** The nodes that replied to the last poll. */
  readonly polled: readonly AnsweredNode[];
  /** The number of steps until the supervisor dies and leaves the promotion unfinished; infinite if it survives. */
  readonly stepsLeft: number;
  onEnd?(result: Promoted): void;
}

export class SingleLeaderOperator extends Operator {
  readonly #world: World<SingleLeaderStatus>;
  readonly #rng: Rng;
  readonly #judge: Pick<SingleLeaderJudge, 'promoting'>;
  readonly #resizer: Resizer;
  readonly #plan: Omit<PromotionPlan, 'node' | 'force'> = {
    draw: (node, answered) => this.#drawEpoch(node, answered),
    isCancelled: () => false,
    onWaiting: () => {},
  };
  #busy = false;
  #highestNumber = 0;
  readonly #remembers: boolean;
  #noLeaderSince: number | null = null;

  /**
   * `remembers`: the supervisor knows the highest epoch that it has ever drawn, and not only the epochs of the nodes
   * that answer.
   */
  constructor(
    world: World<SingleLeaderStatus>,
    remembers: boolean,
    judge: Pick<SingleLeaderJudge, 'promoting'>,
  ) {
    super(world);
    this.#world = world;
    this.#rng = world.rng.fork('operator');
    this.#remembers = remembers;
    this.#judge = judge;
    this.#resizer = new Resizer(world);
  }

  override begin(): void {
    this.promote(this.#world.options.nodes[0]!, false);
  }

  /** Promotes a node if the cluster has been without a leader for some time, and cannot choose one by itself. */
  override attend(rng: Rng): void {
    const { now } = this.#world.clock;
    if (this.leaders().length > 0) this.#noLeaderSince = null;
    else this.#noLeaderSince ??= now;
    const since = this.#noLeaderSince;
    if (since !== null && now - since > 800 && rng.chance(0.5)) this.#promoteIfNeeded();
    this.#resizer.attend(this.#answering());
  }

  /** Called after all faults have ended. Does what the cluster cannot do by itself to converge. */
  override mend(): void {
    // Even without faults a node can go down: with the setting `catch`, one of two leaders is shut down.
    for (const { id, state } of this.#world.nodes.values()) if (state === 'down') this.#world.start(id);
    this.#resizer.attend(this.#answering());
    if (this.leaders().length === 0) this.#promoteIfNeeded();
    const settings = findNeededSettings(this.#answering());
    if (settings !== null) this.#set(settings);
  }

  #promoteIfNeeded(): void {
    const needed = findNeededPromotion(this.#world);
    if (needed !== null) this.promote(null, needed === 'forced');
  }

  /** Faults hit leaders as often as all other nodes together. */
  override victim(rng: Rng): NodeId {
    const leaders = this.leaders();
    return leaders.length > 0 && rng.chance(0.5) ? rng.pick(leaders) : super.victim(rng);
  }

  override writableNode(): NodeId {
    return this.leaders()[0] ?? super.writableNode();
  }

  override act(action: string, rng: Rng): boolean {
    switch (action) {
      case 'set':
        this.#set(drawSettings(rng, this.#world.ids));
        return true;
      case 'set-failover':
        this.#set(drawFailoverSettings(rng));
        return true;
      case 'add-node':
        return this.#resizer.add(this.#answering());
      case 'remove-node':
        return this.#resizer.remove(this.#answering(), rng);
      case 'failover':
      case 'switchover':
        this.#replaceLeader(action, rng);
        return true;
      case 'promote':
      case 'promote-forced': {
        const node = this.victim(rng);
        if (this.#world.node(node).state !== 'up') return false;
        const isForced = action === 'promote-forced';
        this.promote(isForced || rng.chance(0.5) ? node : null, isForced);
        return true;
      }
      default:
        return super.act(action, rng);
    }
  }

  #answering(): readonly AnsweredNode[] {
    return [...this.#world.nodes.values()].flatMap(({ id, state, status }) =>
      state === 'up' && status !== null ? [{ id, status }] : [],
    );
  }

  leaders(): readonly NodeId[] {
    return this.#answering()
      .filter(({ status }) => status.role === 'leader')
      .map(({ id }) => id);
  }

  /**
   * Promotes a node, by the steps that the supervisor takes. `to`: null for the best candidate. Sometimes the
   * supervisor dies between two steps, and the others are not taken.
   */
  promote(to: NodeId | null, force: boolean): void {
    const node = to ?? successorOf(this.#answering())?.id ?? null;
    if (node === null) return;
    const steps = promotionSteps({ ...this.#plan, reaches: this.#readCuts(), node, force });
    this.#start(steps, { name: `promote ${node}`, force, findParticipants: (polled) => polled });
  }

  /** Takes all steps of a promotion that a user has asked for: the supervisor does not die, and no rule is checked. */
  carryOut(
    createSteps: (plan: Omit<PromotionPlan, 'node' | 'force'>) => PromotionSteps,
    onEnd: (result: Promoted) => void,
  ): void {
    const promoting = {
      name: 'promote',
      force: true,
      findParticipants: () => [],
      polled: [],
      stepsLeft: Infinity,
    };
    this.#takeStep(createSteps(this.#plan), null, { ...promoting, onEnd });
  }

  #replaceLeader(name: 'failover' | 'switchover', rng: Rng): void {
    let old: NodeId | null = null;
    const steps = (name === 'failover' ? failoverSteps : switchoverSteps)({
      ...this.#plan,
      ...(name === 'switchover' && { reaches: this.#readCuts() }),
      node: rng.chance(0.3) ? rng.pick(this.#world.ids) : null,
      killsOld: rng.chance(0.2),
      onChosen: (_, replaced) => void (old = replaced),
    });
    const findParticipants: Promoting['findParticipants'] = (polled) =>
      name === 'switchover' ? polled : findHeirs({}, polled, old);
    this.#start(steps, { name, force: false, findParticipants });
  }

  /** No handover crosses a cut that is in force when it begins. */
  #readCuts(): Reaches {
    return connectivityUnder(this.#world.ids, this.#world.faults, 'replab').reaches;
  }

  /** In one promotion of ten, the supervisor dies after at most 11 steps. */
  #start(steps: PromotionSteps, promoting: Omit<Promoting, 'polled' | 'stepsLeft'>): void {
    if (this.#busy) return;
    this.#busy = true;
    const stepsLeft = this.#rng.chance(0.1) ? this.#rng.below(12) : Number.POSITIVE_INFINITY;
    this.#takeStep(steps, null, { ...promoting, polled: [], stepsLeft });
  }

  #drawEpoch(node: NodeId, answered: readonly AnsweredNode[]): Epoch {
    const number = nextEpochNumber(answered, this.#remembers ? this.#highestNumber : 0);
    this.#highestNumber = Math.max(this.#highestNumber, number);
    return { number, disk: this.#world.node(node).disk };
  }

  /** Gives the generator the result of the last step, and carries out the next one. */
  #takeStep(steps: PromotionSteps, result: StepResult, promoting: Promoting): void {
    const { done, value } = steps.next(result);
    const { clock } = this.#world;
    if (done === true || promoting.stepsLeft === 0) {
      this.#busy = false;
      if (done !== true) this.#world.note('the supervisor dies');
      else if (value.type !== 'promoted') this.#world.note(`${promoting.name}: ${value.type}`);
      if (done === true) promoting.onEnd?.(value);
      return;
    }

    const goOn = (next: StepResult, polled = promoting.polled): void =>
      this.#takeStep(steps, next, { ...promoting, polled, stepsLeft: promoting.stepsLeft - 1 });
    switch (value.do) {
      case 'wait':
        clock.after(value.ms, () => goOn(null));
        return;
      case 'kill':
        if (this.#answering().some(({ id }) => id === value.node)) this.#world.kill(value.node);
        goOn(null);
        return;
      case 'look': {
        const answered = this.#answering();
        clock.after(drawMs(this.#rng, controlMs), () => goOn({ answered, nowMs: clock.now }, answered));
        return;
      }
      case 'command':
        this.#reportPromotion(value, promoting);
        this.#commandNodes(value.nodes, value.command, goOn);
        return;
      default:
        unreachable(value);
    }
  }

  /** Tells the judge about a promotion, and which nodes took part in it. */
  #reportPromotion(
    { nodes, command }: PromotionStep & { readonly do: 'command' },
    { force, polled, findParticipants }: Promoting,
  ): void {
    if (command.kind !== 'promote') return;
    const { epoch } = command;
    this.#world.note(`promote ${nodes.join()} as ${formatEpoch(epoch)}${force ? ', by force' : ''}`);
    // A node with a full disk cannot store its promise to reject the old leader. While the votes are on their way, it
    // may get room again and take more entries from that leader. So under quorum failover it is no participant.
    const keepsItsPromise = ({ id, status }: AnsweredNode): boolean =>
      status.settings['failover'] !== 'quorum' || this.#world.nodes.get(id)?.conditions.diskFull !== true;
    const answering = findParticipants(polled)
      .filter(keepsItsPromise)
      .map(({ id }) => id);
    this.#judge.promoting({ epoch, node: nodes[0]!, answering, forced: force });
  }

  #set(settings: Readonly<Record<string, string>>): void {
    const leader = this.#answering().findLast(({ status }) => status.role === 'leader');
    if (this.#busy || leader === undefined) return;
    const node = this.#world.node(leader.id);
    this.#world.note(`set ${formatPairs(settings)} on ${node.id} (${diskName(node.disk)})`);
    this.#busy = true;
    this.#commandNodes([node.id], { kind: 'set', settings }, () => void (this.#busy = false));
  }

  /** Sends a command to several nodes. The outcome is null for a node that dies first or takes too long. */
  #commandNodes(
    nodes: readonly NodeId[],
    command: OperatorCommand,
    onReply: (outcomes: readonly (Outcome | null)[]) => void,
  ): void {
    const outcomes = new Map<NodeId, Outcome | null>();
    for (const node of nodes) {
      this.#commandNode(this.#world.node(node), command, (outcome) => {
        outcomes.set(node, outcome);
        if (outcomes.size === nodes.length) onReply(nodes.map((id) => outcomes.get(id)!));
      });
    }
  }

  #commandNode(node: SimNode, command: OperatorCommand, onReply: (outcome: Outcome | null) => void): void {
    const world = this.#world;
    let open = true;
    const done = (outcome: Outcome | null): void => {
      if (!open) return;
      open = false;
      if (outcome?.type === 'refused') world.note(`${node.id} refuses: ${outcome.detail ?? outcome.code}`);
      onReply(outcome);
    };
    const { process } = node;
    const id = world.expectReply(node.id, done);
    world.clock.after(drawMs(this.#rng, controlMs), () => {
      if (process !== null && node.process === process) node.operate(id, command);
      else done(null);
    });
    world.clock.after(answerWithinMs, () => done(null));
  }
}

/**
 * The promotion that a cluster without a leader needs, judged by its disks. Null if its settings promise that it finds
 * a leader by itself: help would then hide a failover that does not work.
 */
function findNeededPromotion(world: World<AnsweredNode['status']>): 'plain' | 'forced' | null {
  const disks = [...world.nodes.values()]
    .toSorted((a, b) => comparePositions(b.store.log.last(), a.store.log.last()))
    .map(({ disk, store, status }) => {
      const entry = store.log.newest('config');
      return {
        disk,
        isKeptOut: status?.keptOut === true,
        hasBegun: entry !== null,
        config: readDiskConfig(world.options, entry),
      };
    });

  const furthest = disks[0]!;
  const { failover } = furthest.config.settings;
  // Nothing happens by itself in a cluster without a log, or under manual failover.
  if (!furthest.hasBegun || failover === 'manual') return 'plain';

  // With `rejoin=refuse`, a node with diverged writes is kept out: a person decides whether these writes come back.
  const candidates = disks.filter(({ isKeptOut }) => failover === 'quorum' || !isKeptOut);
  const newestConfig = candidates.find(
    ({ disk, hasBegun, config }) => hasBegun && config.counts(disk),
  )?.config;
  // The nodes cannot choose a leader if the newest logs disagree about `failover`.
  if (newestConfig?.settings.failover !== failover) return failover === 'quorum' ? 'forced' : 'plain';

  // An election cannot succeed if a majority of the voting disks is gone.
  const voters = disks.filter(({ disk }) => newestConfig.counts(disk));
  return failover === 'quorum' && voters.length < newestConfig.majority ? 'forced' : null;
}

/** The settings that a leader needs before the cluster can converge, or null. All nodes must have replied. */
function findNeededSettings(nodes: readonly AnsweredNode[]): ModeOptions | null {
  const leaders = nodes.map(({ status }) => status).filter(({ role }) => role === 'leader');
  if (leaders.length > 0 && needsMissingNode(leaders.at(-1)!, nodes))
    return { sync: 'all', 'on-sync-lost': 'block' };

  // Without fencing, a leader goes on although other nodes have moved to a higher epoch.
  const isOvertaken = leaders.some(({ epoch }) =>
    nodes.some(({ status }) => compareEpochs(status.voted, epoch) > 0),
  );
  if (isOvertaken && leaders.every(({ settings }) => settings['fencing'] === 'off'))
    return { fencing: 'on', catch: 'off' };

  if (nodes.some(({ status }) => status.keptOut)) return { rejoin: 'keep' };
  return null;
}

/** A failover can bring back a `sync` that needs a removed node. The leader then refuses other changes. */
function needsMissingNode(
  { settings, membership }: AnsweredNode['status'],
  nodes: readonly AnsweredNode[],
): boolean {
  const sync = settings['sync']!;
  const full = fullMembersOf(membership).filter((member) => nodes.some(({ id }) => id === member));
  return isNodeId(sync) ? !full.includes(sync) : Number(sync) >= full.length;
}
