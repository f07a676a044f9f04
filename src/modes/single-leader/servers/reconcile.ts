import type { NodeId } from '../../../replication/node-id.ts';
import { findErrant, judgeServer } from '../../../replication/single-leader/servers/servers.ts';
import { finishStep, type ChangeWorld } from './change-leader.ts';
import { epochOfServer, type LiveServer, type RoundSnapshot } from './round-snapshot.ts';
import { readLeaderRecord, recordFollower } from './chosen-leader.ts';
import { messageOf } from '../../../lib/text.ts';

/** A server has this long to connect to its source. Then it gets the order again. */
const repeatMs = 5000;

/** Makes each server follow the chosen leader, once the links between them pass. A node gets one order at a time. */
export class Reconciler {
  readonly #world: ChangeWorld;
  readonly #running = new Map<NodeId, Promise<void>>();
  /** The last order to each node, or the last time at which it needed none. */
  readonly #last = new Map<NodeId, { readonly situation: string; readonly atMs: number }>();

  constructor(world: ChangeWorld) {
    this.#world = world;
  }

  isBusyWith(id: NodeId): boolean {
    return this.#running.has(id);
  }

  /** Settles when the orders that run now have ended. */
  async settle(): Promise<void> {
    await Promise.all(this.#running.values());
  }

  reconcile(snapshot: RoundSnapshot): void {
    const { leader, servers } = snapshot;
    const { node: chosen } = readLeaderRecord(this.#world);
    if (leader?.id !== chosen) return this.#releaseDetached(snapshot, chosen);
    for (const server of servers) {
      const { id, status } = server;
      if (id === chosen || this.#running.has(id) || !this.#world.faults.linksPass(id, chosen)) continue;
      const relation = judgeServer(snapshot.lineage, leader.status, status);
      const isForked = relation === 'forked' || (relation === 'unrelated' && status.source !== chosen);
      // A follower whose log is gone at the leader would answer an order with a full copy.
      if (status.logGoneAt === chosen && !isForked && snapshot.options['rejoin'] === 'refuse') continue;
      if (this.#needsOrder(snapshot, server, isForked))
        this.#run(id, () => this.#follow(snapshot, server, isForked));
    }
  }

  /** A server gets an order when its situation has changed, and again after `repeatMs` if it still does not follow. */
  #needsOrder(
    { leader, options }: RoundSnapshot,
    { id, status, node }: LiveServer,
    isForked: boolean,
  ): boolean {
    const hasRightSource = status.source === leader!.id && !this.#world.detached.has(id);
    const facts = [node.process?.identity?.pid, leader!.id, isForked, hasRightSource];
    const situation = [...facts, options['rejoin'], options['fencing']].join();
    const last = this.#last.get(id);
    const isNew = last?.situation !== situation;
    const isAtWork = status.hearsSource || status.copy !== null || status.stopped !== null;
    // MySQL goes on copying although its log has forked.
    const follows = hasRightSource && isAtWork && findErrant(leader!.status, status) === null;
    // Another order would interrupt a handshake on a slow link.
    const isSlow = hasRightSource && !isForked && this.#world.faults.pacer.paceOf(id).isPatient === true;
    if (!follows && !isNew && (isSlow || performance.now() - last.atMs < repeatMs)) return false;
    this.#last.set(id, { situation, atMs: performance.now() });
    // A server that has just got the right source needs time to connect.
    return !follows && !(isNew && hasRightSource && !isForked);
  }

  /** A change that has failed leaves followers detached, and the old leader may come back. */
  #releaseDetached({ servers }: RoundSnapshot, chosen: NodeId): void {
    for (const { id, control } of servers) {
      if (id === chosen || this.#running.has(id) || !this.#world.detached.delete(id)) continue;
      this.#run(id, async () => void (await finishStep(control.steps!.follow(chosen, false))));
    }
  }

  #run(id: NodeId, act: () => Promise<void>): void {
    const { events, nodes } = this.#world;
    const done = act()
      .catch((error: unknown) => {
        if (nodes.some((node) => node.id === id && node.state === 'running'))
          events.append(id, 'follow-failed', { reason: messageOf(error) });
      })
      .finally(() => this.#running.delete(id));
    this.#running.set(id, done);
  }

  async #follow(snapshot: RoundSnapshot, server: LiveServer, isForked: boolean): Promise<void> {
    const { id, status, node, control } = server;
    const { events, detached } = this.#world;
    const { steps } = control;
    const [leader, { process }] = [snapshot.leader!, node];
    if (steps === undefined || process === null) return;
    if (status.leads && snapshot.options['fencing'] === 'off' && !this.#world.handedOver.has(id)) return;
    const staysOut = isForked && snapshot.options['rejoin'] === 'refuse' && !this.#world.handedOver.has(id);
    if (staysOut && !status.leads) return await finishStep(steps.detach());
    recordFollower(this.#world, node.disk);
    const fields = { leader: leader.id, epoch: epochOfServer(snapshot, leader), by: 'replab' };
    const step = staysOut ? steps.resign() : steps.follow(leader.id, isForked);
    if ((await finishStep(step)) === 'restart') await node.restart(process);
    detached.delete(id);
    this.#world.handedOver.delete(id);
    if (status.leads)
      events.append(id, 'stepped-down', { epoch: epochOfServer(snapshot, server), for: leader.id });
    if (!staysOut) events.append(id, 'following', fields);
  }
}
