/**
 * Carries out the fault `limit` with a token bucket: under `limit n1 100/s`, each client request takes a token, and waits
 * in its queue while there is none. Nothing is refused: when the queues are full, the node stops reading from its clients.
 */
import { TokenBucket } from '../../lib/token-bucket.ts';
import type { Machine } from './machine.ts';

/** The bucket saves tokens for this long at most, so that several requests can share one transaction. */
const burstS = 0.02;

export class Throttle {
  readonly #machine: Machine;
  readonly #onOpen: () => void;
  #bucket: TokenBucket | null = null;
  #timer: NodeJS.Timeout | null = null;
  /** When a request last found no token. One that was waiting by then counts as delayed. */
  #shutAt = -Infinity;

  /** `onOpen` is called when waiting requests may go on. */
  constructor(machine: Machine, onOpen: () => void) {
    this.#machine = machine;
    this.#onOpen = onOpen;
    this.#bucket = createBucket(machine);
  }

  /** Call it when the machine's faults have changed. */
  update(): void {
    if (this.#machine.conditions.limitPerS === (this.#bucket?.perS ?? null)) return;
    this.#bucket = createBucket(this.#machine);
    this.stop();
    this.#onOpen();
  }

  get hasLimit(): boolean {
    return this.#bucket !== null;
  }

  /** Whether a waiting request may be taken now. If not, the throttle calls `onOpen` later. */
  isOpen(): boolean {
    if (this.#bucket === null) return true;
    const now = this.#machine.clock.now();
    const waitMs = this.#bucket.waitMs(now);
    if (waitMs === 0) return true;
    this.#shutAt = now;
    this.#timer ??= setTimeout(() => this.#reopen(), Math.ceil(this.#machine.clock.timerMs(waitMs)));
    return false;
  }

  /** Call it for each request that is taken. `arrivedAt` is the time since which it has waited. */
  pass(arrivedAt: number): void {
    if (this.#bucket === null) return;
    const now = this.#machine.clock.now();
    this.#bucket.take(now);
    // `hit` counts the effects of the fault, for the node's reports.
    this.#machine.hit('limitPerS', 'requests');
    if (this.#shutAt < arrivedAt) return;
    this.#machine.hit('limitPerS', 'delayed');
    this.#machine.hit('limitPerS', 'waitMs', now - arrivedAt);
  }

  stop(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  #reopen(): void {
    this.#timer = null;
    this.#onOpen();
  }
}

function createBucket({ conditions: { limitPerS }, clock }: Machine): TokenBucket | null {
  if (limitPerS === null) return null;
  return new TokenBucket(limitPerS, Math.max(1, limitPerS * burstS), clock.now());
}
