/**
 * Finds a busy loop: a server that has recovered, but then sends requests without a pause, for example because each wait on its
 * dead LISTEN connection returns at once. No threshold tells such a loop from a correct backlog, but a backlog writes, and ends:
 *
 *     requests per second   before   after the recovery      the leader's log
 *     busy loop                  1   600 600 600 600 …       stands still
 *     backlog                    0   40 40 40 0 0            grows in each busy second
 *
 * Each scenario pays for this check, so one quiet second ends it. Only a surge that outlasts `--within` costs a control run:
 * a new server, without a fault. That shows a poller which starts late, and how the log grows by itself, as by the pings of Redis.
 */
import type { HolderParts } from './hold-queries.ts';
import { describeWait } from './prober.ts';

/** A surge that has outlasted `--within`. The numbers are requests per second while no probe runs. */
export interface RequestSurge {
  readonly before: number;
  readonly after: number;
  /** The innocent explanation that replab cannot rule out, if any. `unseen-log`: it cannot see whether the server writes. */
  readonly doubt: 'backlog' | 'unseen-log' | 'poller' | 'new-server' | null;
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

/** Longer than a second, so that it sees each poller which leaves no second quiet. */
const baselineMs = 1150;
const controlSeconds = 5;
/**
 * The growth of the log is compared over spans of these many seconds. The longer one is the period of Sentinel's hello messages:
 * they add 410, 14, 410, 14 … bytes per second to an idle log, but 424 bytes in any two seconds.
 */
const spanSeconds = [1, 2];
/** A second is busy above this many requests, and above this multiple of the rate before the fault. See also `isBusy`. */
const busy = { requests: 10, factor: 10 };
/** Up to this rate, a loop may have a pause. One without a pause makes hundreds of requests per second. */
const fastestPoller = 100;

/** No probe may run during its methods. */
export class RequestRate {
  readonly #parts: HolderParts;
  readonly #idle: IdleRate;
  /** The busy seconds after the recovery, if they have outlasted `--within`, and the age of the server at their start. */
  #surge: { readonly seconds: readonly Second[]; readonly fromMs: number } | null = null;

  constructor(parts: HolderParts, idle: IdleRate) {
    this.#parts = parts;
    this.#idle = idle;
  }

  async measureBaseline(): Promise<void> {
    this.#idle.sampled ??= await this.#measure(baselineMs);
  }

  /** Call this after the recovery. It ends with the first quiet second, or after `--within`. */
  async watchUntilQuiet(): Promise<void> {
    const { prober, withinMs, progress } = this.#parts;
    const fromMs = prober.nowMs;
    const seconds: Second[] = [];
    while (prober.nowMs - fromMs <= withinMs) {
      progress(describeWait('waiting for the server to become idle', prober.nowMs - fromMs, withinMs));
      const second = await this.#measureSecond(seconds.at(-1));
      if (!isBusy(second.rate, this.#idle.sampled!)) return;
      seconds.push(second);
    }
    this.#surge = { seconds, fromMs };
  }

  /** Null if the server has become quiet, or merely polls. `isCheckNamed`: a loop counts even if it is slow enough to have a pause. */
  async judgeSurge(
    startNewServer: () => Promise<unknown>,
    isCheckNamed: boolean,
  ): Promise<RequestSurge | null> {
    if (this.#surge === null) return null;
    const { prober, withinMs, progress } = this.#parts;
    const { seconds, fromMs } = this.#surge;

    // The control run is measured at the age at which the first server was found busy.
    progress('comparing the requests with those of a new server');
    await startNewServer();
    await prober.wait(Math.min(fromMs, withinMs));
    const control: Second[] = [];
    while (control.length < controlSeconds) control.push(await this.#measureSecond(control.at(-1)));

    const rates = { before: this.#idle.sampled!, after: averageRate(seconds) };
    const mayPause = rates.after <= fastestPoller;
    if (!isBusy(rates.after, averageRate(control))) {
      // The fault may have left data on which each server spins.
      if (!mayPause) return { ...rates, doubt: 'new-server' };
      this.#idle.sampled = averageRate(control);
      return null;
    }

    if (seconds.at(-1)!.growth === null) return { ...rates, doubt: 'unseen-log' };
    const still = seconds.filter((_, at) => isLogStill(seconds.slice(0, at + 1), control));
    if (still.length <= seconds.length / 2) return { ...rates, doubt: 'backlog' };
    return { ...rates, doubt: mayPause && !isCheckNamed ? 'poller' : null };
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

/** Beside many healthy pollers, one busy loop does not multiply the rate by ten. So a large rise counts too. */
function isBusy(rate: number, usualRate: number): boolean {
  return rate > busy.requests && rate > Math.min(busy.factor * usualRate, 2 * usualRate + fastestPoller);
}

function averageRate(seconds: readonly Second[]): number {
  return seconds.reduce((sum, { rate }) => sum + rate, 0) / seconds.length;
}

/** Whether, over one of the spans that end with the last of `seconds`, the log has grown at most twice as much as in `control`. */
function isLogStill(seconds: readonly Second[], control: readonly Second[]): boolean {
  return spanSeconds.some((span) => sumGrowth(seconds.slice(-span)) <= 2 * estimateIdleGrowth(control, span));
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
