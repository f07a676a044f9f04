/**
 * Plays the administrator of a simulated leaderless cluster: it orders repairs, changes settings, and adds and removes
 * nodes. Keys then move by the same `MovePlan` as on a real cluster, one step every 30 virtual ms.
 */
import type { Rng } from '../../../lib/rng.ts';
import { MovePlan } from '../../../replication/leaderless/move-plan.ts';
import { findOptionsMistake } from '../../../replication/leaderless/settings.ts';
import type { LeaderlessStatus } from '../../../replication/leaderless/status.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { Operator } from '../operator.ts';
import type { World } from '../world.ts';
import type { LeaderlessJudge } from './judge.ts';

export const leaderlessActions = ['repair', 'set', 'add-node', 'remove-node'] as const;

const stepMs = 30;
const maxNodes = 8;

export class LeaderlessOperator extends Operator {
  readonly #world: World<LeaderlessStatus>;
  readonly #judge: LeaderlessJudge;
  readonly #plan = new MovePlan();
  readonly #regions: Record<NodeId, string>;
  /** The node that is being removed. */
  #leaving: NodeId | null = null;
  /** True if the removal goes on while that node is down. */
  #isForced = false;
  #wasLeavingDown = false;
  #repairs = 0;

  constructor(world: World<LeaderlessStatus>, judge: LeaderlessJudge) {
    super(world);
    this.#world = world;
    this.#judge = judge;
    this.#regions = { ...world.options.regions?.of };
  }

  override act(action: (typeof leaderlessActions)[number], rng: Rng): boolean {
    if (action === 'set') return this.#changeSetting(rng);
    if (this.#judge.isMoving) return false;
    if (action === 'add-node') return this.#addNode(rng);
    if (action === 'remove-node') return this.#removeNode(rng);
    this.repair(this.victim(rng));
    return true;
  }

  /** Orders repairs after the heal. With background anti-entropy it does not, because the nodes must converge alone. */
  override mend(): void {
    const judge = this.#judge;
    if (judge.isMoving || judge.layouts.settings.antiEntropyMs !== null || judge.findUnrepaired() === null)
      return;
    for (const { id, status } of this.#world.nodes.values())
      if (status?.round?.running !== true) this.repair(id);
  }

  repair(node: NodeId): void {
    this.#world.order(node, {
      kind: 'repair',
      id: `r${(this.#repairs += 1)}`,
      from: this.#world.ids,
      collect: true,
    });
  }

  #changeSetting(rng: Rng): boolean {
    const [name, ...values] = rng.pick([
      ['sloppy', 'on', 'off'],
      ['anti-entropy', 'off', '1s'],
      ['tombstones', 'safe', 'keep'],
    ] as const);
    const value = rng.pick(values);
    this.#world.note(`set ${name}=${value}`);
    this.#judge.layouts.announce({ options: { ...this.#world.configuration!.options, [name]: value } });
    return true;
  }

  #addNode(rng: Rng): boolean {
    const world = this.#world;
    if (world.ids.length >= maxNodes) return false;
    const region = this.#regions[rng.pick(world.ids)];
    world.add();
    if (region !== undefined) this.#regions[world.ids.at(-1)!] = region;
    this.#move(rng.fork(`add ${world.clock.now}`));
    return true;
  }

  #removeNode(rng: Rng): boolean {
    const world = this.#world;
    const node = this.victim(rng);
    const remaining = world.ids.filter((id) => id !== node);
    if (findOptionsMistake(world.configuration!.options, remaining, this.#regions) !== null) return false;

    this.#leaving = node;
    this.#isForced = rng.chance(0.5);
    this.#wasLeavingDown = false;
    this.#move(rng.fork(`remove ${world.clock.now}`));
    return true;
  }

  /** Takes one step of the plan, and schedules the next one until no keys move. */
  #move(rng: Rng): void {
    const world = this.#world;
    const { layouts } = this.#judge;
    const living = [...world.nodes.values()].filter(({ state }) => state !== 'down');
    this.#wasLeavingDown ||= !living.some(({ id }) => id === this.#leaving);
    const wanted = world.ids.filter((id) => id !== this.#leaving);
    const step = this.#plan.next({
      layout: layouts.newest.layout,
      settings: layouts.settings,
      wanted,
      isForced: this.#isForced,
      regions: { ...this.#regions },
      living,
    });

    if (step.do === 'order') world.order(step.node, step.command);
    if (step.do === 'announce') {
      world.note(`layout ${JSON.stringify(step.layout)}`);
      layouts.announce({ layout: step.layout });
      // Some removals are cancelled midway, so that the node gets its keys back.
      if (rng.chance(0.1)) this.#leaving = null;
    }

    this.#judge.isMoving = step.do !== 'nothing' || this.#leaving !== null;
    if (step.do === 'nothing' && this.#leaving !== null) this.#finishRemoval(this.#leaving, rng);
    if (this.#judge.isMoving)
      world.clock.after(step.do === 'nothing' ? 10 * stepMs : stepMs, () => this.#move(rng));
  }

  /** Deletes a node whose keys have all moved. In 4 of 10 cases the node stays after all, and gets its keys back. */
  #finishRemoval(node: NodeId, rng: Rng): void {
    this.#leaving = null;
    if (rng.chance(0.4)) return;
    if (this.#isForced && this.#wasLeavingDown) this.#judge.noteAbandoned();
    this.#world.remove(node);
  }
}
