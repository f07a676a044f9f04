import { setTimeout as wait } from 'node:timers/promises';
import type { Recorded } from '../../cluster/load/report.ts';
import { createRng } from '../../lib/rng.ts';
import { nodesUpTo } from '../../model/regions.ts';
import type { Challenge } from '../../verify/challenges/challenge.ts';
import type { ScenarioHost } from '../../verify/challenges/scenario.ts';
import type { Operation } from '../../verify/history/operation.ts';
import { planWrite } from '../../verify/workloads/messages/keys.ts';
import { firstValue, nameKey, quietMs } from '../../verify/workloads/messages/message-workload.ts';
import type { Generator, Planned } from '../../verify/workloads/workload.ts';
import { describeFailure, hasTimedOut } from './answers.ts';

interface Controls extends Pick<ScenarioHost, 'withFault'> {
  readonly signal: AbortSignal;
  runOnce(client: number, planned: Planned): Promise<Recorded>;
}

/** The workloads of the course stay below this key. */
const firstScriptedKey = 100;
const retryMs = 100;

class Abandoned extends Error {}

/** Runs the scenarios of a challenge. They share their values and their keys with the load, through `generator`. */
export class ScenarioRunner {
  readonly generator: Generator;
  /** The summaries of the scenarios that have begun. */
  readonly begun: string[] = [];
  readonly #challenge: Challenge;
  readonly #seed: number;
  readonly #keys: string[] = [];
  #lastValue = firstValue - 1;
  readonly #nextValue = (): number => (this.#lastValue += 1);

  constructor(challenge: Challenge, seed: number) {
    [this.#challenge, this.#seed] = [challenge, seed];
    const { workload } = challenge;
    const setup = { ...challenge, reads: workload.reads, firstKey: 0, rng: createRng(seed) };
    const random = workload.create({ ...setup, nextValue: this.#nextValue });
    this.generator = { ...random, keys: () => [...random.keys(), ...this.#keys] };
  }

  /** Returns the reason why a scenario could not go on, or null. */
  async run(controls: Controls): Promise<string | null> {
    const host = this.#createHost(controls);
    try {
      for (const scenario of this.#challenge.scenarios) {
        controls.signal.throwIfAborted();
        this.begun.push(scenario.summary);
        await scenario.run(host);
      }
    } catch (error) {
      if (error instanceof Abandoned) return error.message;
      if (!controls.signal.aborted) throw error;
    }
    return null;
  }

  #createHost(controls: Controls): ScenarioHost {
    const { nodes } = this.#challenge;
    const records = new Map<Operation, Recorded>();
    const host: ScenarioHost = {
      ...controls,
      nodes: nodesUpTo(nodes, 0),
      follower: 1 + (this.#seed % Math.max(1, nodes - 1)),
      nextValue: this.#nextValue,
      createKey: () => {
        this.#keys.push(nameKey(firstScriptedKey + this.#keys.length));
        return this.#keys.at(-1)!;
      },
      async request(client, planned) {
        controls.signal.throwIfAborted();
        const recorded = await controls.runOnce(client, planned);
        records.set(recorded.operation, recorded);
        return recorded.operation;
      },
      async write(client, key) {
        for (const endMs = performance.now() + quietMs; ; await host.sleep(retryMs)) {
          const write = await host.request(client, planWrite(key, host.nextValue(), 0));
          if (write.outcome === 'ok') return write;
          if (performance.now() >= endMs)
            throw new Abandoned(`a scenario needs a write, but ${describeFailure(records.get(write)!)}`);
        }
      },
      hasTimedOut: (operation) => hasTimedOut(records.get(operation)!),
      sleep: (ms) => wait(ms, undefined, { signal: controls.signal }),
    };
    return host;
  }
}
