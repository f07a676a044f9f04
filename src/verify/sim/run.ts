/**
 * Runs one seed of the deterministic simulator: `runSeed({ mode: 'single-leader', seed: 7 }, 7)` returns the same
 * report each time. The seed first draws the options of the run: nodes, settings, clients and kinds of faults. Then
 * come two phases.
 * - Safety: clients work while faults strike, and the rules are checked after every turn of a node.
 * - Liveness: all faults are healed. The cluster must converge ("become whole"), stay so, and accept a write.
 */
import { InvariantError } from '../../lib/assert.ts';
import { formatHash } from '../../lib/hash.ts';
import type { Outcome } from '../../replication/requests/request.ts';
import { Chaos } from './chaos.ts';
import { Clients } from './clients.ts';
import { HostRules } from './host-rules.ts';
import type { SimulatedLogKind } from './memory-data.ts';
import { createMemoryStore } from './memory-store.ts';
import { drawOptions, type SimOptions } from './options.ts';
import { Recorder } from './recorder.ts';
import type { SimFailure, SimReport } from './report.ts';
import type { Trial, TrialRun } from './trial.ts';
import { trialOf } from './trials.ts';
import { World, type WorldParts } from './world.ts';
import { must } from './must.ts';

export interface SimRequest {
  readonly mode: string;
  /** The first seed. */
  readonly seed: number;
  /** The number of seeds, counted up from the first; the default is one. The first failure ends the run. */
  readonly seeds?: number;
  /** Replaces the number of nodes that a seed draws. */
  readonly nodes?: number;
  /** Replaces the kind of log that a seed draws, in a mode that has the option `log`. */
  readonly log?: SimulatedLogKind;
  /** Ends the faults after this number of turns, if they have not ended before. */
  readonly steps?: number;
  /** Replaces options that a seed draws. Tests use it to create the conditions in which a bug would show. */
  readonly options?: Partial<SimOptions>;
}

/** After the heal, the cluster must converge within this time, and then stay unchanged for `restMs`. */
const settleWithinMs = 20_000;
const restMs = 2000;
const pollMs = 250;
/** After the heal, a disk can still have one write and one commit that were told to fail. */
const armedFailures = 2;

/** The options of a seed. Those that the request names are not drawn. Throws `RangeError` if there is no such mode. */
export function optionsOf({ mode, nodes, log, options }: SimRequest, seed: number): SimOptions {
  const drawn = { ...drawOptions(trialOf(mode), seed, nodes ?? null), ...options };
  return log === undefined ? drawn : { ...drawn, modeOptions: { ...drawn.modeOptions, log } };
}

/** Runs one seed. `parts` replaces parts of the world, so that tests can plant bugs. */
export function runSeed(request: SimRequest, seed: number, parts: Partial<WorldParts> = {}): SimReport {
  const trial = trialOf(request.mode);
  const { mode } = trial;
  const options = optionsOf(request, seed);
  const world = new World({ seed, ...options }, { mode, disk: createMemoryStore, ...parts });
  const run = new Run(trial, world, options);
  const failure = run.execute(request.steps ?? Number.POSITIVE_INFINITY);
  const count = request.nodes === undefined ? '' : ` --nodes ${request.nodes}`;
  const log = request.log === undefined ? '' : ` --log ${request.log}`;
  const limit = request.steps === undefined ? '' : ` --steps ${request.steps}`;
  return {
    mode: mode.name,
    seed,
    seeds: 1,
    options,
    steps: run.host.steps,
    virtualMs: world.clock.now,
    messages: run.recorder.frames,
    operations: run.clients.tally,
    faults: run.chaos.hits,
    marks: { ...run.recorder.marks, ...run.modeRun.judge.marks },
    anomalies: Object.fromEntries([...(run.modeRun.judge.anomalies ?? [])].map((name) => [name, 1])),
    hash: formatHash(run.recorder.hash),
    verdict: failure === null ? 'held' : 'violated',
    failure,
    replay: `replab sim --mode ${mode.name} --seed ${seed}${count}${log}${limit}`,
  };
}

class Run {
  readonly host = new HostRules();
  readonly recorder: Recorder;
  readonly clients: Clients;
  readonly chaos: Chaos;
  readonly modeRun: TrialRun;
  readonly #world: World;
  readonly #options: SimOptions;

  constructor(trial: Trial, world: World, options: SimOptions) {
    this.#world = world;
    this.#options = options;
    const modeRun = trial.enter(world, options);
    this.modeRun = modeRun;
    this.recorder = new Recorder(world.clock, trial);
    world.watchers.push(this.recorder, this.host, modeRun.judge);
    this.clients = new Clients(world, options.workload, (name, rng) => modeRun.createClient(name, rng));
    this.chaos = new Chaos(world, modeRun.operator, options.chaos);
  }

  execute(steps: number): SimFailure | null {
    try {
      this.#runWithFaults(steps);
      this.#runHealed();
      return null;
    } catch (error) {
      const { invariant, facts } = error instanceof InvariantError ? error : asViolation(error);
      return { invariant, facts, step: this.host.steps, tail: this.recorder.tail() };
    }
  }

  #runWithFaults(steps: number): void {
    const { nodes, faultsMs } = this.#options;
    for (const id of nodes) this.#world.start(id);
    this.modeRun.operator.begin();
    this.#world.run(500);
    this.clients.start();
    this.chaos.start();
    this.#world.run(faultsMs, () => this.host.steps >= steps);
  }

  #runHealed(): void {
    const world = this.#world;
    this.chaos.end();
    world.note('everything is healed');
    world.run(world.clock.now + restMs);
    this.clients.stop();
    this.#waitUntilAtRest();
    if (this.modeRun.outlastFault?.() === true) this.#waitUntilAtRest();

    let reply = this.#lastWrite();
    for (let i = 0; i < armedFailures && reply?.type !== 'ok'; i += 1) reply = this.#lastWrite();
    must(reply?.type === 'ok', 'a whole cluster takes a write', { answer: reply });

    this.host.conclude();
    this.modeRun.judge.conclude();
  }

  #lastWrite(): Outcome | null {
    const node = this.modeRun.operator.writableNode();
    let outcome: Outcome | null = null;
    const id = this.#world.expectReply(node, (reply) => void (outcome = reply));
    this.#world.node(node).request(id, { op: { kind: 'put', key: 'last', value: `last.${id}` } });
    this.#waitUntilAtRest();
    return outcome;
  }

  /** Polls until the cluster has been converged and unchanged for `restMs`. `unrest` says what is still missing. */
  #waitUntilAtRest(): void {
    const { clock } = this.#world;
    const deadline = clock.now + (this.modeRun.settleWithinMs ?? settleWithinMs);
    let quietSince = clock.now;
    let mark = this.modeRun.judge.restMark();
    let unrest: string | null = null;
    while (clock.now - quietSince < restMs) {
      must(clock.now < deadline, 'after the heal the cluster becomes whole and stays so', { unrest });
      this.#world.run(clock.now + pollMs);
      unrest = this.clients.busy > 0 ? 'operations are under way' : this.modeRun.judge.unrest();
      const newMark = this.modeRun.judge.restMark();
      if (unrest !== null || newMark !== mark) quietSince = clock.now;
      mark = newMark;
      this.modeRun.operator.mend();
    }
  }
}

/** An unexpected error in a replica or in a judge is a failure of the seed as well. */
function asViolation(error: unknown): InvariantError {
  const stack = error instanceof Error ? (error.stack ?? '') : '';
  return new InvariantError('nothing throws by accident', { error: String(error), stack });
}
