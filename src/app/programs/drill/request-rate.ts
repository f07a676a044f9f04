/**
 * Finds a busy loop: a server that has recovered, but then sends requests without a pause, for example because each wait on its
 * dead LISTEN connection returns at once. No threshold tells such a loop from a correct backlog, but a backlog writes, and ends:
 *
 *     requests per second   before   after the recovery      the leader's log
 *     busy loop                  1   600 600 600 600 …       stands still
 *     backlog                    0   40 40 40 0 0            grows in each busy second
 *
 * The log of an idle leader may grow too, as by the pings of Redis, so its growth is compared with that before the fault.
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
  /** The position of the leader's log at the end of this second. */
  readonly endIndex: number | undefined;
}

const shortSampleMs = 150;
const longSampleMs = 1000;
const baselineSeconds = 5;
/**
 * The growth of the log is compared over spans of these many seconds. The longer one is the period of Sentinel's hello messages:
 * they add 410, 14, 410, 14 … bytes per second to an idle log, but 424 bytes in any two seconds.
 */
const spanSeconds = [1, 2];
/** A second is busy above this many requests, and above this multiple of the rate before the fault. */
const busy = { requests: 10, factor: 10 };
const quietSecondsInRow = 2;

/** No probe may run during its methods. */
export class RequestRate {
  readonly #parts: HolderParts;
  readonly #isChecked: boolean;
  #before = 0;
  /** The seconds before the fault; only with the check. */
  #baseline: readonly Second[] = [];

  constructor(parts: HolderParts, isChecked: boolean) {
    this.#parts = parts;
    this.#isChecked = isChecked;
  }

  async measureBaseline(shared: IdleRate): Promise<void> {
    if (!this.#isChecked) {
      // As long as both samples of `findSurge` together, so a poller that shows in both of them also shows in this one.
      shared.sampled ??= await this.#measure(shortSampleMs + longSampleMs);
      this.#before = shared.sampled;
      return;
    }

    const seconds: Second[] = [];
    while (seconds.length < baselineSeconds) seconds.push(await this.#measureSecond(seconds.at(-1)));
    this.#before = seconds.reduce((sum, { rate }) => sum + rate, 0) / baselineSeconds;
    this.#baseline = seconds;
  }

  /** Null if the server is as quiet as before the fault, or becomes so. */
  async findSurge(): Promise<RequestSurge | null> {
    if (this.#isChecked) return await this.#watchUntilQuiet();
    if (!this.#isBusy(await this.#measure(shortSampleMs))) return null;
    const after = await this.#measure(longSampleMs);
    return this.#isBusy(after) ? { before: this.#before, after, log: 'not-watched' } : null;
  }

  async #watchUntilQuiet(): Promise<RequestSurge | null> {
    const { prober, withinMs, progress } = this.#parts;
    const beganMs = prober.nowMs;
    const seconds: Second[] = [];
    let [quietSeconds, busySeconds, stillSeconds] = [0, 0, 0];

    while (quietSeconds < quietSecondsInRow) {
      progress(
        `waiting for the server to become idle: ${wholeUnits(prober.nowMs - beganMs)} of ${wholeUnits(withinMs)}`,
      );
      const second = await this.#measureSecond(seconds.at(-1));
      const { rate: after, growth } = second;
      seconds.push(second);
      quietSeconds = this.#isBusy(after) ? 0 : quietSeconds + 1;
      if (quietSeconds > 0) continue;

      busySeconds += 1;
      if (this.#isLogStill(seconds)) stillSeconds += 1;
      if (prober.nowMs - beganMs <= withinMs) continue;
      const log = stillSeconds > busySeconds / 2 ? 'still' : 'grows';
      return { before: this.#before, after, log: growth === null ? 'unknown' : log };
    }
    return null;
  }

  #isBusy(rate: number): boolean {
    return rate > busy.requests && rate > busy.factor * this.#before;
  }

  /** Whether, over one of the spans that end with the last of `seconds`, the log has grown at most twice as much as an idle one. */
  #isLogStill(seconds: readonly Second[]): boolean {
    return spanSeconds.some(
      (span) => sumGrowth(seconds.slice(-span)) <= 2 * estimateIdleGrowth(this.#baseline, span),
    );
  }

  /** Continues at the position where `previous` has ended, so that no growth falls between two seconds. */
  async #measureSecond(previous: Second | undefined): Promise<Second> {
    const { database } = this.#parts;
    const from = previous?.endIndex ?? (await database.readPosition())?.index;
    const rate = await this.#measure(1000);
    const to = (await database.readPosition())?.index;
    return { rate, growth: from === undefined || to === undefined ? null : to - from, endIndex: to };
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

/** The usual growth of the idle log in `span` seconds. The second lowest sample ignores a single checkpoint, and a single late ping. */
function estimateIdleGrowth(baseline: readonly Second[], span: number): number {
  const samples: number[] = [];
  for (let end = span; end <= baseline.length; end += 1)
    samples.push(sumGrowth(baseline.slice(end - span, end)));
  return samples.toSorted((a, b) => a - b)[1]!;
}

function sumGrowth(seconds: readonly Second[]): number {
  return seconds.reduce((sum, { growth }) => sum + (growth ?? 0), 0);
}
