/**
 * Runs a scenario: a scripted simulation with fixed delays and no random faults, which shows one behaviour. A script
 * such as `begin(); kill('n3'); put('n1', 'x', '1'); run(50)` leaves a transcript of all messages in `dialogue`. The
 * rules of the mode are checked after every turn, as in a random run.
 */
import { InvariantError } from '../../../src/lib/assert.ts';
import type { FaultParams } from '../../../src/faults/fault.ts';
import type { NodeId } from '../../../src/replication/node-id.ts';
import type { ModeOptions, OperatorCommand, ReplicaStatus } from '../../../src/replication/protocol.ts';
import type { Outcome, Request } from '../../../src/replication/requests/request.ts';
import { Dialogue } from './dialogue.ts';
import { HostRules } from '../../../src/verify/sim/host-rules.ts';
import { createMemoryStore } from '../../../src/verify/sim/memory-store.ts';
import type { Operator } from '../../../src/verify/sim/operator.ts';
import type { Trial, TrialJudge } from '../../../src/verify/sim/trial.ts';
import { operationWords } from '../../../src/verify/sim/words.ts';
import { World } from '../../../src/verify/sim/world.ts';

export interface Scenario {
  /** The name of the file with its text. */
  readonly name: string;
  /** Runs the scenario, and returns its messages as text. Throws `InvariantError` when a rule is broken. */
  tell(): string;
}

const longestWaitMs = 20_000;

/** The cluster that a scenario begins with. */
export interface ScenarioCluster {
  readonly name: string;
  readonly nodes: readonly NodeId[];
  readonly options: ModeOptions;
}

export class ScenarioRunner<S extends ReplicaStatus, O extends Operator> {
  readonly dialogue: Dialogue;
  readonly judge: TrialJudge<S>;
  readonly operator: O;
  readonly #words: Trial['words'];
  readonly #world: World<S>;
  readonly #host = new HostRules();

  /** `enter` creates the mode's rules (the judge) and its operator for the new world. */
  constructor(
    { mode, words }: Pick<Trial<S>, 'mode' | 'words'>,
    { name, nodes, options }: ScenarioCluster,
    enter: (world: World<S>) => { readonly judge: TrialJudge<S>; readonly operator: O },
  ) {
    this.#words = words;
    this.#world = new World(
      {
        seed: name,
        nodes,
        modeOptions: options,
        network: { latencyMs: [2, 2], loss: 0, duplicate: 0, reorder: 0, backoffMs: [50, 50] },
        node: { dispatchMs: [0, 0], commitMs: [1, 1], batch: [256, 256] },
      },
      { mode, disk: createMemoryStore },
    );
    this.dialogue = new Dialogue(this.#world.clock, words);
    ({ judge: this.judge, operator: this.operator } = enter(this.#world));
    this.#world.watchers.push(this.#host, this.judge);
  }

  /** Starts all nodes, and lets the operator begin. `isShown`: the transcript includes the start. */
  begin(isShown = false): void {
    if (isShown) this.#world.watchers.push(this.dialogue);
    for (const id of this.#world.options.nodes) this.#world.start(id);
    this.operator.begin();
    if (!isShown) {
      this.run(1000);
      this.#world.watchers.push(this.dialogue);
    }
  }

  say(text: string): void {
    this.dialogue.say(text);
  }

  /** Lets `ms` of virtual time pass. */
  run(ms: number): void {
    this.#world.run(this.#world.clock.now + ms);
  }

  /** Lets virtual time pass until the status of a node meets a condition. */
  runUntil(node: NodeId, isMet: (status: S) => boolean): void {
    const isDone = (): boolean => this.status(node) !== null && isMet(this.status(node)!);
    this.#world.run(this.#world.clock.now + longestWaitMs, isDone);
    if (!isDone()) throw new InvariantError('the scenario goes as it is told', { node });
  }

  put(node: NodeId, key: string, value: string): void {
    this.request(node, { op: { kind: 'put', key, value } });
  }

  get(node: NodeId, key: string): void {
    this.request(node, { op: { kind: 'get', key } });
  }

  /** Sends a request. `learn` gets the reply, or null if the node dies first. */
  request(node: NodeId, request: Request, learn?: (outcome: Outcome | null) => void): void {
    this.dialogue.exchange('client', node, operationWords(request.op));
    const id = this.#world.expectReply(node, (outcome) => {
      const words = outcome === null ? 'the connection is reset' : this.#words.outcome(outcome);
      this.dialogue.exchange(node, 'client', words);
      learn?.(outcome);
    });
    this.#world.node(node).request(id, request);
  }

  /** Gives a command to one replica, without the checks of the supervisor. */
  command(node: NodeId, command: OperatorCommand): void {
    this.#world.note(this.#words.command(command));
    this.#world.order(node, command);
  }

  fault(params: FaultParams): void {
    this.#world.fault(params);
  }

  heal(): void {
    this.#world.heal();
  }

  kill(node: NodeId): void {
    this.#world.kill(node);
  }

  wipe(node: NodeId): void {
    this.#world.wipe(node);
  }

  save(node: NodeId): void {
    this.#world.save(node);
  }

  restore(node: NodeId): void {
    this.#world.restore(node);
  }

  start(node: NodeId): void {
    this.#world.start(node);
  }

  /** Checks that the cluster has converged, and that no rule was broken. */
  whole(): void {
    const unrest = this.judge.unrest();
    if (unrest !== null) throw new InvariantError('the scenario ends whole', { unrest });
    this.#host.conclude();
    this.judge.conclude();
  }

  status(node: NodeId): S | null {
    return this.#world.node(node).status;
  }
}
