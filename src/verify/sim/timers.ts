interface TimersHost {
  /** The time of the node's own clock. */
  now(): number;
  /** The virtual time in which the node's clock advances by `ms`. */
  timerMs(ms: number): number;
  later(virtualMs: number, run: () => void): void;
  wake(): void;
}

/**
 * The named timers of a simulated process. A timer is set for a time of the node's own clock, which a fault can make
 * run fast or slow. If that clock runs at half speed, a timer that is due in 100 ms fires after 200 ms of virtual time.
 */
export class SimTimers {
  readonly #host: TimersHost;
  readonly #dueAt = new Map<string, number>();

  constructor(host: TimersHost) {
    this.#host = host;
  }

  /** Sets the timer of this name, or clears it if `at` is null. */
  set(name: string, at: number | null): void {
    if (at === null) {
      this.#dueAt.delete(name);
      return;
    }
    this.#dueAt.set(name, at);
    this.#scheduleWake(at);
  }

  /** The names of the timers that are due, the earliest first. */
  due(): readonly string[] {
    const now = this.#host.now();
    return [...this.#dueAt]
      .filter(([, at]) => at <= now)
      .toSorted(([, a], [, b]) => a - b)
      .map(([name]) => name);
  }

  takeDue(): readonly string[] {
    const due = this.due();
    for (const name of due) this.#dueAt.delete(name);
    return due;
  }

  /** Called when the clock runs at another rate from now on. */
  rearm(): void {
    for (const at of new Set(this.#dueAt.values())) this.#scheduleWake(at);
  }

  clear(): void {
    this.#dueAt.clear();
  }

  #scheduleWake(at: number): void {
    const host = this.#host;
    host.later(host.timerMs(Math.max(0, at - host.now())), () => {
      // The clock may have been slowed down since, and then shows an earlier time.
      if (host.now() >= at) host.wake();
      else if ([...this.#dueAt.values()].includes(at)) this.#scheduleWake(at);
    });
  }
}
