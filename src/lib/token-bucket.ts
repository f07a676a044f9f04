/**
 * Limits a rate: each action takes one token. `perS` tokens come each second, and unused ones are saved up to a
 * maximum.
 */
export class TokenBucket {
  readonly perS: number;
  readonly #maxTokens: number;
  #tokens: number;
  #at: number;

  /** The bucket begins full. `now` and all later times are ms of one clock. */
  constructor(perS: number, maxTokens: number, now: number) {
    this.perS = perS;
    this.#maxTokens = maxTokens;
    this.#tokens = maxTokens;
    this.#at = now;
  }

  /** False if there are too few tokens. */
  take(now: number, tokens = 1): boolean {
    this.#fill(now);
    if (this.#tokens < tokens) return false;
    this.#tokens -= tokens;
    return true;
  }

  /** How long until there is a token. */
  waitMs(now: number): number {
    this.#fill(now);
    return this.#tokens >= 1 ? 0 : ((1 - this.#tokens) * 1000) / this.perS;
  }

  #fill(now: number): void {
    // Slightly more than what is due: without it, rounding errors could delay a token that is due right now.
    const due = ((now - this.#at) * this.perS) / 1000 + 1e-9;
    this.#tokens = Math.min(this.#maxTokens, this.#tokens + due);
    this.#at = now;
  }
}
