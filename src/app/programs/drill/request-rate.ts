/**
 * Finds a busy loop: a server that has recovered, but then sends requests without a pause, for example because each wait on its
 * dead LISTEN connection returns at once. No threshold tells such a loop from a correct backlog, but a backlog writes, and ends:
 *
 *     requests per second   before   after the recovery      the leader's log
 *     busy loop                  1   600 600 600 600 …       stands still
 *     backlog                    0   40 40 40 0 0            grows in each busy second
 *
 * Without `--check busy-loop`, a short sample has to do, because each drill pays for it.
 */
import { wholeUnits } from '../../../lib/duration.ts';
import type { HolderParts } from './hold-queries.ts';

/** The requests per second while no probe runs. */
export interface RequestSurge {
  readonly before: number;
  readonly after: number;
  /** What the leader's log has done during a surge that has outlasted `--within`. A short sample leaves it `not-watched`. */
  readonly log: 'still' | 'grows' | 'unknown' | 'not-watched';
}

/** The requests per second of the idle server at one store. Each scenario starts the same server, so they can share one sample. */
export interface IdleRate {
  sampled?: number;
}

interface Second {
  readonly rate: number;
  /** Of the leader's log, in the unit of its positions; null if it is unknown. */
  readonly growth: number | null;
}

const shortSampleMs = 150;
const baselineSeconds = 3;
/** A second is busy above this many requests, and above this multiple of the rate before the fault. */
const busy = { requests: 10, factor: 10 };
const quietSecondsInRow = 2;

/** No probe may run during its methods. */
export class RequestRate {
  readonly #parts: HolderParts;
  readonly #isChecked: boolean;
  #before = 0;
  /** How much the log of an idle leader grows in a second, as by the pings of Redis. */
  #idleGrowth = 0;

  constructor(parts: HolderParts, isChecked: boolean) {
    this.#parts = parts;
    this.#isChecked = isChecked;
  }

  async measureBaseline(shared: IdleRate): Promise<void> {
    if (!this.#isChecked) {
      shared.sampled ??= await this.#measure(shortSampleMs);
      this.#before = shared.sampled;
      return;
    }

    const seconds: Second[] = [];
    while (seconds.length < baselineSeconds) seconds.push(await this.#measureSecond());
    this.#before = seconds.reduce((sum, { rate }) => sum + rate, 0) / baselineSeconds;
    // The median ignores a single checkpoint, and a single missed ping.
    this.#idleGrowth = seconds.map(({ growth }) => growth ?? 0).toSorted((a, b) => a - b)[1]!;
  }

  /** Null if the server is as quiet as before the fault, or becomes so. */
  async findSurge(): Promise<RequestSurge | null> {
    if (this.#isChecked) return await this.#watchUntilQuiet();
    if (!this.#isBusy(await this.#measure(shortSampleMs))) return null;
    const after = await this.#measure(1000);
    return this.#isBusy(after) ? { before: this.#before, after, log: 'not-watched' } : null;
  }

  async #watchUntilQuiet(): Promise<RequestSurge | null> {
    const { prober, withinMs, progress } = this.#parts;
    const beganMs = prober.nowMs;
    let [quietSeconds, busySeconds, stillSeconds] = [0, 0, 0];

    while (quietSeconds < quietSecondsInRow) {
      progress(
        `waiting for the server to become idle: ${wholeUnits(prober.nowMs - beganMs)} of ${wholeUnits(withinMs)}`,
      );
      const { rate: after, growth } = await this.#measureSecond();
      quietSeconds = this.#isBusy(after) ? 0 : quietSeconds + 1;
      if (quietSeconds > 0) continue;

      busySeconds += 1;
      if ((growth ?? 0) <= 2 * this.#idleGrowth) stillSeconds += 1;
      if (prober.nowMs - beganMs <= withinMs) continue;
      const log = stillSeconds > busySeconds / 2 ? 'still' : 'grows';
      return { before: this.#before, after, log: growth === null ? 'unknown' : log };
    }
    return null;
  }

  #isBusy(rate: number): boolean {
    return rate > busy.requests && rate > busy.factor * this.#before;
  }

  async #measureSecond(): Promise<Second> {
    const { database } = this.#parts;
    const from = await database.readPosition();
    const rate = await this.#measure(1000);
    const to = await database.readPosition();
    return { rate, growth: from === null || to === null ? null : to.index - from.index };
  }

  async #measure(forMs: number): Promise<number> {
    const { database, prober } = this.#parts;
    const { requests } = await database.viewGate();
    const fromMs = prober.nowMs;
    await prober.wait(forMs);
    const added = (await database.viewGate()).requests - requests;
    return (added * 1000) / (prober.nowMs - fromMs);
  }
}
