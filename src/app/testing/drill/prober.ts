import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { pollUntil } from '../../../cluster/os/poll.ts';
import { wholeUnits } from '../../../lib/duration.ts';
import type { ProgramSetting } from '../program/captured-run.ts';
import { OutputFile } from '../program/output-file.ts';
import { startUserProgram, type UserProgram } from '../../commands/shared/program/user-program.ts';
import type { DrilledDatabase } from './drilled-database.ts';
import { smallestBurst, type ProbeRun } from './recovery.ts';

/** The first request may have to load or compile the application. */
export const firstProbeMs = 30_000;
/**
 * The pace of single probes. It also makes the watch after a recovery last over 3 s, so do not shorten it to save time:
 * a background job of the server that crashes at its next turn, on a dead connection, would then pass the drill.
 */
const roundMs = 250;
const pollMs = 20;

/** Runs the probes of one scenario. It never ends one before `end`, because that would turn a hang into a passing failure. */
export class Prober {
  readonly probes: ProbeRun[] = [];
  /** The output of the newest probe of each kind. */
  readonly output = { passed: '', failed: '' };
  /** The warm-up adjusts the next three fields to the speed and the pool of the server. After `patienceMs`, the next probe starts beside an open one. */
  patienceMs = 1500;
  burstSize = smallestBurst;
  holdMs = 300;
  readonly #command: readonly string[];
  readonly #setting: ProgramSetting;
  readonly #database: DrilledDatabase;
  readonly #takeNumber: () => number;
  readonly #beganMs = performance.now();
  readonly #stop = new AbortController();
  readonly #programs: UserProgram[] = [];

  constructor(
    command: readonly string[],
    setting: ProgramSetting,
    database: DrilledDatabase,
    takeNumber: () => number,
  ) {
    this.#command = command;
    this.#setting = { ...setting, signal: AbortSignal.any([setting.signal, this.#stop.signal]) };
    this.#database = database;
    this.#takeNumber = takeNumber;
  }

  get nowMs(): number {
    return Math.round(performance.now() - this.#beganMs);
  }

  hasPassedSince(fromMs: number): boolean {
    return this.probes.some((probe) => probe.fromMs >= fromMs && probe.exit === 0);
  }

  /** Throws after a signal, and if a probe cannot start. */
  async wait(ms = pollMs): Promise<void> {
    const { signal } = this.#setting;
    await sleep(Math.max(0, ms), null, { signal }).catch(() => signal.throwIfAborted());
  }

  until<T>(poll: () => T | Promise<T>, withinMs: number, pauseMs = pollMs): Promise<T> {
    return pollUntil(poll, { pauseMs, withinMs, signal: this.#setting.signal });
  }

  /** The probe is still open if it takes longer than `withinMs`. */
  async single(withinMs = this.patienceMs): Promise<ProbeRun> {
    const probe = this.#start(this.#takeNumber(), null);
    await this.until(() => probe.exit !== null, withinMs);
    return probe;
  }

  /** One of the probes that go on during a fault. It waits for its end, because a fixed rate would swamp a small server. */
  async round(): Promise<ProbeRun> {
    const probe = await this.single();
    await this.wait(probe.fromMs + roundMs - this.nowMs);
    return probe;
  }

  /** The proxy holds the requests of a burst back for a moment, so that each needs a connection of its own. */
  async burst(withinMs = this.patienceMs): Promise<readonly ProbeRun[]> {
    const probes = await this.hold(this.burstSize, () => this.wait(this.holdMs));
    await this.until(() => haveEnded(probes), withinMs);
    return probes;
  }

  /** Starts probes together, and runs `work` while their requests wait at the proxy. */
  hold(count: number, work: () => Promise<void>): Promise<readonly ProbeRun[]> {
    return this.#database.cutClients('hold', async (hasHit) => {
      const numbers = Array.from({ length: count }, this.#takeNumber);
      const probes = numbers.map((number) => this.#start(number, count > 1 ? numbers[0]! : null));
      await this.until(() => haveEnded(probes) || hasHit(), this.patienceMs / 2);
      await work();
      return probes;
    });
  }

  /** Ends the processes of all probes together, because each search for them is slow. An open probe stays open in `probes`. */
  async end(): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#programs.map((one) => one.end()));
  }

  #start(number: number, burst: number | null): ProbeRun {
    this.#setting.signal.throwIfAborted();
    const probe: ProbeRun = { number, burst, fromMs: this.nowMs, toMs: null, exit: null };
    this.probes.push(probe);
    this.#run(probe).catch((error: unknown) => this.#stop.abort(error));
    return probe;
  }

  async #run(probe: ProbeRun): Promise<void> {
    // The numbers begin at 1 in each drill, so they are not unique in the database of `--upstream`, which outlasts it.
    const names = { REPLAB_PROBE: String(probe.number), REPLAB_PROBE_ID: randomUUID() };
    const variables = { ...this.#setting.variables, ...names };
    const file = new OutputFile(this.#setting.dir, this.#setting.hide);
    try {
      const program = startUserProgram(this.#command, variables, file.stdio, 'own-group');
      this.#programs.push(program);
      const exit = await program.exit;
      if (this.#stop.signal.aborted) return;
      [probe.toMs, probe.exit] = [this.nowMs, exit];
      this.output[exit === 0 ? 'passed' : 'failed'] = file.read();
    } finally {
      file.close();
    }
  }
}

function haveEnded(probes: readonly ProbeRun[]): boolean {
  return probes.every(({ exit }) => exit !== null);
}

/** A line of progress. A wait can outlast its limit, because the probes that have begun in time may finish. */
export function describeWait(what: string, waitedMs: number, limitMs: number): string {
  const [waited, limit] = [wholeUnits(waitedMs), wholeUnits(limitMs)];
  return `${what}: ${waitedMs > limitMs ? `${limit} are over, and the last probes are finishing` : `${waited} of ${limit}`}`;
}
