/** Carries out the commands of a story on a simulated cluster, as replab's commands and its supervisor do on a real one. */
import { connectivityOf } from '../../../faults/connectivity.ts';
import { formatFault } from '../../../faults/faults.ts';
import type { ModeName } from '../../../replication/modes.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Request } from '../../../replication/requests/request.ts';
import { failoverSteps } from '../../../replication/single-leader/operator/failover-steps.ts';
import { promotionSteps } from '../../../replication/single-leader/operator/promotion-steps.ts';
import type { SingleLeaderStatus } from '../../../replication/single-leader/status.ts';
import { SingleLeaderOperator } from '../../../verify/sim/single-leader/operator.ts';
import type { World } from '../../../verify/sim/world.ts';
import type { PlayCluster } from './cluster.ts';
import type { ClientCommand, PlayCommand } from './command.ts';
import { readData } from './disks.ts';
import {
  quoteError,
  done,
  listValues,
  refuse,
  replyToClient,
  replyToPromotion,
  type ClientCall,
  type Reply,
} from './reply.ts';
import type { Traffic } from './traffic.ts';

type OnReply = (reply: Reply) => void;
type Promotion = Extract<PlayCommand, { readonly kind: 'promote' | 'failover' }>;

export class PlayOperator {
  readonly calls: ClientCall[] = [];
  readonly #cluster: PlayCluster;
  readonly #traffic: Traffic;
  readonly #supervisor: SingleLeaderOperator;
  #isPromoting = false;
  #historyLines = 0;

  constructor(cluster: PlayCluster, traffic: Traffic) {
    this.#cluster = cluster;
    this.#traffic = traffic;
    const world = cluster.world as World<SingleLeaderStatus>;
    this.#supervisor = new SingleLeaderOperator(world, true, { promoting() {} });
  }

  startCluster(): void {
    const { world, mode } = this.#cluster;
    for (const id of world.ids) world.start(id);
    if (mode.name === 'single-leader') this.#promote({ kind: 'promote', node: 'n1', force: false }, () => {});
  }

  hasClient(node: NodeId): boolean {
    return this.calls.some((call) => call.node === node && call.completed === null);
  }

  /** Calls `onReply` once, now or later. Returns the node that a client asks, and null for other commands. */
  carryOut(command: PlayCommand, step: number, onReply: OnReply): NodeId | null {
    switch (command.kind) {
      case 'put':
      case 'get':
        return this.#ask(command, step, onReply);
      case 'promote':
      case 'failover':
        this.#promote(command, onReply);
        return null;
      default:
        onReply(this.#change(command));
        return null;
    }
  }

  /** As in replab, a command that finds its work done already is no error. */
  #change(command: Exclude<PlayCommand, ClientCommand | Promotion>): Reply {
    const { world } = this.#cluster;
    switch (command.kind) {
      case 'kill':
        if (world.node(command.node).state !== 'down') world.kill(command.node);
        return done;
      case 'start':
        if (world.node(command.node).state === 'down') world.start(command.node);
        return done;
      case 'fault':
        if (world.faults.every(({ params }) => formatFault(params) !== formatFault(command.fault)))
          world.fault(command.fault);
        return done;
      case 'heal': {
        const unknown = command.ids.find((id) => world.faults.every((fault) => fault.id !== id));
        if (unknown !== undefined) return refuse(quoteError('no-such-fault', { id: unknown }));
        for (const id of command.ids.length === 0 ? [null] : command.ids) world.heal(id);
        return done;
      }
      case 'drop':
        return this.#traffic.drop(command.flight) ? done : refuse('This message is not under way.');
    }
  }

  #ask(command: ClientCommand, step: number, onReply: OnReply): NodeId | null {
    const { world, mode } = this.#cluster;
    const node = command.node ?? this.#cluster.takeSnapshot().health.shards[0]!.writers[0] ?? null;
    if (node === null || world.node(node).state === 'down') {
      const noWriter = mode.name === 'single-leader' ? quoteError('no-leader') : 'No node is running.';
      onReply(refuse(node === null ? noWriter : quoteError('node-down', { node })));
      return node;
    }

    const { key, value, level } = command;
    const before = readData[mode.name as ModeName](world.node(node).store, key, world).values;
    const invoked = (this.#historyLines += 1);
    const call: ClientCall = {
      step,
      command,
      node,
      before,
      invoked,
      completed: null,
      outcome: null,
      values: [],
    };
    this.calls.push(call);

    const id = world.expectReply(node, (outcome) => {
      call.completed = this.#historyLines += 1;
      call.outcome = outcome;
      if (value === null) call.values = listValues(outcome);
      onReply(replyToClient(call));
    });
    const op: Request['op'] = value === null ? { kind: 'get', key } : { kind: 'put', key, value };
    world.node(node).request(id, { op, ...(level !== null && { level }) });
    return node;
  }

  #promote(command: Promotion, onReply: OnReply): void {
    let node = command.kind === 'promote' ? command.node : null;
    if (this.#isPromoting) return onReply(refuse('Another promotion is under way.'));
    if (node !== null && this.#cluster.world.node(node).state === 'down')
      return onReply(refuse(quoteError('node-down', { node })));

    const { reaches } = connectivityOf(this.#cluster.takeSnapshot());
    const onChosen = (chosen: NodeId): void => void (node = chosen);
    this.#isPromoting = true;
    this.#supervisor.carryOut(
      (plan) =>
        command.kind === 'promote'
          ? promotionSteps({ ...plan, reaches, node: command.node, force: command.force })
          : failoverSteps({ ...plan, reaches, node: null, onChosen }),
      (result) => {
        this.#isPromoting = false;
        onReply(replyToPromotion(result, node));
      },
    );
  }
}
