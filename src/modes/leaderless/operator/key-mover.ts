import { describeBytes } from '../../../lib/size.ts';
import { count } from '../../../lib/text.ts';
import { MovePlan, type MoveStep, type MoveWait } from '../../../replication/leaderless/move-plan.ts';
import { findOptionsMistake, leaderlessSettings } from '../../../replication/leaderless/settings.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { MovedKeys } from '../../../cluster/control/message.ts';
import { pollUntil } from '../../../cluster/os/poll.ts';
import {
  announceConfiguration,
  orderReplica,
  readConfiguration,
} from '../../../cluster/supervisor/configuration.ts';
import type {
  ChangeCall,
  MemberOperator,
  OperatorDependencies,
  Released,
  Removal,
} from '../../../cluster/supervisor/operator.ts';
import { probeLiving } from './probe-living.ts';

const pollMs = 25;

/** Moves keys until the layout has the nodes of the cluster. If no command waits for that, it goes on after each probe. */
export class KeyMover implements MemberOperator {
  readonly #dependencies: OperatorDependencies;
  readonly #plan = new MovePlan();
  /** The node that `node rm` removes. It is only in memory, so the next supervisor undoes an unfinished removal. */
  #leaving: NodeId | null = null;
  #isForced = false;
  #running: Promise<MoveWait | null> | null = null;

  constructor(dependencies: OperatorDependencies) {
    this.#dependencies = dependencies;
    dependencies.sampler.onRound(() => {
      const isDue = this.#running === null && dependencies.record.now.phase === 'ready' && !this.#isPlaced();
      if (isDue) this.#advance().catch((error: unknown) => console.error(error));
    });
  }

  findSource(): Promise<NodeId> {
    const { nodes } = this.#dependencies;
    return Promise.resolve((nodes.find(({ state }) => state === 'running') ?? nodes[0]!).id);
  }

  awaitKeys(node: NodeId, call: ChangeCall): Promise<MovedKeys> {
    return this.#awaitPlaced('keys-not-moved', node, call);
  }

  async release(node: NodeId, removal: Removal): Promise<Released> {
    const { name: cluster, nodes, regions, options } = this.#dependencies.spec;
    const detail = findOptionsMistake(
      options,
      nodes.filter((id) => id !== node),
      regions?.of ?? {},
    );
    if (detail !== null)
      throw new ReplabError('replicas-needed', { cluster, node, detail, region: regions?.of[node] ?? null });
    this.#leaving = node;
    this.#isForced = removal.isForced;
    try {
      return { handedOver: [], options, moved: await this.#awaitPlaced('too-few-left', node, removal) };
    } catch (error) {
      this.#leaving = null;
      await this.#advance().catch(() => {});
      throw error;
    }
  }

  async #awaitPlaced(
    code: 'keys-not-moved' | 'too-few-left',
    node: NodeId,
    call: ChangeCall,
  ): Promise<MovedKeys> {
    const { spec, nodes } = this.#dependencies;
    // Steps that are under way may be for other nodes.
    await this.#running;
    const advance = async (): Promise<MovedKeys | null> => {
      call.refuseIfEnded();
      const waits = await this.#advance();
      const { partitions, keysCopied: keys, bytesCopied: bytes } = this.#plan.moved;
      const isPaused = nodes.some(({ id, state }) => id === waits?.node && state === 'paused');
      if (waits === null || (isPaused && this.#isPlaced())) return { partitions, keys, bytes };
      if (waits.isStuck || isPaused)
        throw new ReplabError(code, {
          cluster: spec.name,
          node,
          detail: waits.why,
          awaited: waits.node,
          asker: waits.asker ?? null,
        });
      call.item({ progress: `${waits.why}: ${count(keys, 'key')} and ${describeBytes(bytes)} so far` });
      return null;
    };
    return (await pollUntil(advance, { pauseMs: pollMs }))!;
  }

  get #wanted(): readonly NodeId[] {
    return this.#dependencies.spec.nodes.filter((id) => id !== this.#leaving);
  }

  #isPlaced(): boolean {
    const { nodes, change } = readConfiguration(this.#dependencies).layout;
    return change === null && nodes.toSorted().join() === this.#wanted.toSorted().join();
  }

  /** Takes all steps that are possible now. Null: no step is left. */
  #advance(): Promise<MoveWait | null> {
    return (this.#running ??= this.#takeSteps().finally(() => (this.#running = null)));
  }

  async #takeSteps(): Promise<MoveWait | null> {
    const dependencies = this.#dependencies;
    for (;;) {
      const step = await this.#chooseStep();
      if (step.do === 'nothing') return null;
      if (step.do === 'wait') return step;
      if (step.do === 'order' && !(await orderReplica(dependencies, step.node, step.command)))
        return { do: 'wait', node: step.node, why: `${step.node} does not answer`, isStuck: false };
    }
  }

  /** Records a new layout in the same turn in which it is chosen, so that no `reset` comes between the two. */
  async #chooseStep(): Promise<MoveStep> {
    const dependencies = this.#dependencies;
    const living = await probeLiving(dependencies);
    dependencies.roster.changes.refuseIfClosed();
    const { options, layout } = readConfiguration(dependencies);
    const settings = leaderlessSettings(options, layout.nodes);
    const step = this.#plan.next({
      layout,
      settings,
      wanted: this.#wanted,
      isForced: this.#isForced,
      regions: dependencies.spec.regions?.of ?? {},
      living,
    });
    if (step.do === 'announce') {
      const { nodes, change } = step.layout;
      const told = announceConfiguration(dependencies, { layout: step.layout });
      dependencies.events.append(null, 'layout', {
        phase: change?.phase ?? 'done',
        members: (change?.to ?? nodes).join(' '),
      });
      await told;
    }
    return step;
  }
}
