import { setTimeout as wait } from 'node:timers/promises';
import type { Recorded } from '../../../cluster/load/report.ts';
import { createRng } from '../../../lib/rng.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import { nodesUpTo } from '../../../model/regions.ts';
import type { Challenge } from '../../../verify/challenges/challenge.ts';
import type { Scenario, ScenarioHost, Symptom } from '../../../verify/challenges/scenario.ts';
import type { JudgedDemand } from '../../../verify/challenges/verdict.ts';
import { quoteOperation } from '../../../verify/checkers/words.ts';
import { precedes, type Operation } from '../../../verify/history/operation.ts';
import { planRead, planWrite } from '../../../verify/workloads/messages/keys.ts';
import {
  firstValue,
  nameKey,
  quietMs,
  type PlannedMessage,
} from '../../../verify/workloads/messages/message-workload.ts';
import type { Generator, Planned } from '../../../verify/workloads/workload.ts';
import { describeFailure, hasTimedOut, isUnsupported } from './answers.ts';

interface Controls extends Pick<ScenarioHost, 'beginFault'> {
  readonly signal: AbortSignal;
  runOnce(client: number, planned: Planned): Promise<Recorded>;
  awaitAgreement(): Promise<boolean>;
}

/** Without a field, all scenarios have passed. */
export interface ScenarioEnding {
  /** The promise that a scenario found broken. */
  readonly broken?: JudgedDemand;
  /** The reason why a scenario could not go on. The load still runs, and may show the cause. */
  readonly doubt?: string;
}

/** The workloads of the course stay below this key. */
const firstScriptedKey = 100;
const retryMs = 100;

class Ended extends Error {
  readonly ending: ScenarioEnding;

  constructor(ending: ScenarioEnding) {
    super('a scenario has ended early');
    this.ending = ending;
  }
}

/** Runs the scenarios of a challenge. They share their values and their keys with the load, through `generator`. */
export class ScenarioRunner {
  readonly generator: Generator;
  /** The summaries of the scenarios that have begun. */
  readonly begun: string[] = [];
  readonly #challenge: Challenge;
  readonly #seed: number;
  readonly #keys: string[] = [];
  readonly #records = new Map<Operation, Recorded>();
  readonly #pending: Promise<unknown>[] = [];
  /** For each fault in force, the function that ends it. */
  readonly #faultEnds = new Set<() => Promise<void>>();
  #lastValue = firstValue - 1;
  readonly #nextValue = (): number => (this.#lastValue += 1);

  constructor(challenge: Challenge, seed: number) {
    [this.#challenge, this.#seed] = [challenge, seed];
    const { workload } = challenge;
    const setup = { ...challenge, reads: workload.reads, firstKey: 0, rng: createRng(seed) };
    const random = workload.create({ ...setup, nextValue: this.#nextValue });
    this.generator = { ...random, keys: () => [...random.keys(), ...this.#keys] };
  }

  async run(controls: Controls): Promise<ScenarioEnding> {
    const host = this.#createHost(controls);
    try {
      for (const scenario of this.#challenge.scenarios) {
        controls.signal.throwIfAborted();
        this.begun.push(scenario.summary);
        await this.#play(scenario, host);
      }
    } catch (error) {
      if (error instanceof Ended) return error.ending;
      if (!controls.signal.aborted) throw error;
    }
    return {};
  }

  async #play(scenario: Scenario, host: ScenarioHost): Promise<void> {
    try {
      await scenario.run(host);
    } finally {
      for (const end of this.#faultEnds) await end();
      await Promise.all(this.#pending);
    }
  }

  #createHost(controls: Controls): ScenarioHost {
    const { nodes } = this.#challenge;
    const host: ScenarioHost = {
      nodes: nodesUpTo(nodes, 0),
      follower: 1 + (this.#seed % Math.max(1, nodes - 1)),
      nextValue: this.#nextValue,
      createKey: () => {
        this.#keys.push(nameKey(firstScriptedKey + this.#keys.length));
        return this.#keys.at(-1)!;
      },
      request: (client, planned) => {
        const request = this.#request(controls, client, planned);
        // A scenario may end before it awaits a request, and the rejection must not end the process.
        this.#pending.push(request.catch(() => {}));
        return request;
      },
      write: (client, key, at = [0]) =>
        this.#retry(host, client, at, (node) => planWrite(key, host.nextValue(), node)),
      read: (client, key, at) => this.#retry(host, client, at, (node) => planRead(key, node)),
      beginFault: async (command) => {
        const undo = await controls.beginFault(command);
        const end = (): Promise<void> => (this.#faultEnds.delete(end) ? undo() : Promise.resolve());
        this.#faultEnds.add(end);
        return end;
      },
      async withFault(command, during) {
        const end = await host.beginFault(command);
        try {
          return await during();
        } finally {
          await end();
        }
      },
      requireFresh: (...check) => this.#requireFresh(...check),
      requireSameValue: (symptom, key) => this.#requireSameValue(host, symptom, key),
      requireAgreement: async (symptoms) => {
        if (await controls.awaitAgreement()) return;
        for (const [key, symptom] of Object.entries(symptoms)) await host.requireSameValue(symptom, key);
        throw new Ended({ doubt: 'a scenario needs nodes that agree, but they did not' });
      },
      fail: (...failure) => this.#fail(...failure),
      hasTimedOut: (operation) => hasTimedOut(this.#records.get(operation)!),
      sleep: (ms) => wait(ms, undefined, { signal: controls.signal }),
    };
    return host;
  }

  async #request(controls: Controls, client: number, planned: Planned): Promise<Operation> {
    controls.signal.throwIfAborted();
    const recorded = await controls.runOnce(client, planned);
    this.#records.set(recorded.operation, recorded);
    return recorded.operation;
  }

  async #retry(
    host: ScenarioHost,
    client: number,
    nodes: readonly number[],
    plan: (node: number) => PlannedMessage,
  ): Promise<Operation> {
    const endMs = performance.now() + quietMs;
    for (let i = 0; ; i += 1) {
      const operation = await host.request(client, plan(nodes[i % nodes.length]!));
      if (operation.outcome === 'ok') return operation;
      const recorded = this.#records.get(operation)!;
      if (performance.now() >= endMs || isUnsupported(recorded))
        throw new Ended({ doubt: `a scenario needs a ${operation.f}, but ${describeFailure(recorded)}` });
      await host.sleep(retryMs);
    }
  }

  #listWrites(key: string | null): readonly Operation[] {
    return [...this.#records.keys()].filter(
      (one) => one.f === 'write' && one.key === key && one.outcome !== 'fail',
    );
  }

  /** A write without a reply may take effect at any later time, so its value is never stale. */
  #requireFresh(
    symptom: Symptom,
    write: Operation,
    read: Operation,
    between: readonly Operation[] = [],
  ): void {
    const older = this.#listWrites(read.key).find((one) => one.input === read.output && precedes(one, write));
    if (read.outcome !== 'ok' || (read.output !== null && older === undefined)) return;
    const steps = [write, ...between, read].toSorted((a, b) => a.start - b.start);
    this.#fail(
      symptom,
      steps.map(quoteOperation).join(', then '),
      older === undefined ? steps : [older, ...steps],
    );
  }

  async #requireSameValue(host: ScenarioHost, symptom: Symptom, key: string): Promise<void> {
    const [first, ...others] = await Promise.all(host.nodes.map((_, node) => host.read(node, key, [node])));
    const other = others.find(({ output }) => output !== first!.output);
    if (other === undefined) return;
    const writes = this.#listWrites(key);
    const why = `after ${joinWithAnd(writes.map(quoteOperation))}, ${quoteOperation(first!)} and ${quoteOperation(other)} differ`;
    this.#fail(symptom, why, [...writes, first!, other]);
  }

  #fail({ promise, broken, hints }: Symptom, why: string, shown: readonly Operation[]): never {
    const operations = [...new Set(shown)].map((one): Operation => ({ ...one, isDrawn: true }));
    const sentence = `${broken}: ${why}.`;
    throw new Ended({
      broken: {
        name: promise,
        verdict: 'violated',
        sentence,
        operations,
        hints: hints[this.#challenge.name],
      },
    });
  }
}
