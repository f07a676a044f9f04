import { Heap } from '../lib/heap.ts';
import type { MessageClass } from '../replication/messages/message-class.ts';
import { latenessMs, type FrameOutcome, type Lateness, type FlowShape } from './shape.ts';

/** A tolerance for rounding errors. Without it, `next` could return nothing at the very time that `dueAt` gave. */
const roundingMs = 1e-6;

interface Entry<T> {
  readonly item: T;
  readonly class: MessageClass | null;
  readonly enteredAt: number;
  readonly late: Lateness;
}

interface StrayEntry<T> extends Entry<T> {
  readonly by: string;
  /** When it leaves, under the latest shape. */
  readonly due: number;
}

/**
 * The items in flight on one connection.
 *
 * - Items leave `latenessMs` after they entered, in the order in which they entered, whatever the jitter. The line
 *   looks only at the first item, and uses the shape in force now, so a change of the delay applies to items in flight
 *   too.
 * - Strays are items that a fault duplicates or reorders. Each leaves at its own time.
 * - The last item (the end of the stream) leaves after all others.
 * - While the line is frozen, its time stands still.
 */
export class DelayLine<T> {
  #entries: Entry<T>[] = [];
  #first = 0;
  #last: Entry<T> | null = null;
  #strays = earliestFirst<T>();
  /** The shape from which the times of the strays were computed. */
  #shape: FlowShape = [];
  #frozenAt: number | null = null;
  /** How long the line was frozen, in total. */
  #frozenMs = 0;

  get empty(): boolean {
    return this.#isLineEmpty && this.#strays.size === 0 && this.#last === null;
  }

  get hasStrays(): boolean {
    return this.#strays.size > 0;
  }

  enter(
    item: T,
    messageClass: MessageClass | null,
    outcome: Pick<FrameOutcome, 'line' | 'strays'>,
    shape: FlowShape,
    now: number,
  ): void {
    const entry = { item, class: messageClass, enteredAt: this.#time(now) };
    if (outcome.line !== null) this.#entries.push({ ...entry, late: outcome.line });
    this.#rescheduleStrays(shape);
    for (const late of outcome.strays) {
      const stray = { ...entry, late, by: late.by };
      this.#strays.push({ ...stray, due: dueOf(stray, shape) });
    }
  }

  /** This item leaves after all others. Nothing may enter after it. */
  enterLast(item: T, now: number): void {
    this.#last = { item, class: null, enteredAt: this.#time(now), late: { jitter: 0, extraMs: 0 } };
  }

  /** The next item that is due, or null. `between`: the sink is between two messages, so a stray may leave. */
  next(shape: FlowShape, now: number, between: boolean): T | null {
    const time = this.#time(now) + roundingMs;
    this.#rescheduleStrays(shape);
    const stray = this.#firstStray();
    if (between && stray !== undefined && stray.due <= time) return this.#strays.pop()!.item;
    const first = this.#firstInOrder();
    if (first === null || dueOf(first, shape) > time) return null;
    if (first === this.#last) this.#last = null;
    else this.#removeFirst();
    return first.item;
  }

  /** When the next item is due; null: not before something changes. */
  dueAt(shape: FlowShape, between: boolean): number | null {
    if (this.#frozenAt !== null) return null;
    this.#rescheduleStrays(shape);
    const first = this.#firstInOrder();
    const stray = this.#firstStray();
    const due = Math.min(
      first === null ? Infinity : dueOf(first, shape),
      stray === undefined || !between ? Infinity : stray.due,
    );
    return due === Infinity ? null : due + this.#frozenMs;
  }

  /** Removes the strays that can never leave, because the stream has ended within a message. */
  takeStranded(): readonly { readonly item: T; readonly by: string }[] {
    if (this.#last === null || !this.#isLineEmpty) return [];
    const left = this.#strays.items();
    this.#strays = earliestFirst();
    return left;
  }

  freeze(now: number): void {
    this.#frozenAt ??= now;
  }

  thaw(now: number): void {
    if (this.#frozenAt === null) return;
    this.#frozenMs += now - this.#frozenAt;
    this.#frozenAt = null;
  }

  /**
   * Empties the line, and returns its items in no particular order. An item with several copies comes several times.
   */
  clear(): readonly T[] {
    const left = [...this.#entries.slice(this.#first), ...this.#strays.items()];
    if (this.#last !== null) left.push(this.#last);
    this.#entries = [];
    this.#first = 0;
    this.#last = null;
    this.#strays = earliestFirst();
    return left.map(({ item }) => item);
  }

  get #isLineEmpty(): boolean {
    return this.#entries.length === this.#first;
  }

  /** The item that leaves next, apart from strays. */
  #firstInOrder(): Entry<T> | null {
    return this.#entries[this.#first] ?? (this.#strays.size === 0 ? this.#last : null);
  }

  /** No stray overtakes a `hello`, because the receiver would close the connection and lose its messages. */
  #firstStray(): StrayEntry<T> | undefined {
    return this.#entries[this.#first]?.class === 'hello' ? undefined : this.#strays.peek();
  }

  #rescheduleStrays(shape: FlowShape): void {
    if (shape === this.#shape) return;
    this.#shape = shape;
    const strays = this.#strays.items();
    this.#strays = earliestFirst();
    for (const stray of strays) this.#strays.push({ ...stray, due: dueOf(stray, shape) });
  }

  #time(now: number): number {
    return (this.#frozenAt ?? now) - this.#frozenMs;
  }

  #removeFirst(): void {
    this.#first += 1;
    if (this.#first < 64 || this.#first * 2 < this.#entries.length) return;
    this.#entries = this.#entries.slice(this.#first);
    this.#first = 0;
  }
}

function dueOf<T>({ class: messageClass, enteredAt, late }: Entry<T>, shape: FlowShape): number {
  return enteredAt + latenessMs(shape, messageClass, late);
}

function earliestFirst<T>(): Heap<StrayEntry<T>> {
  return new Heap((a, b) => a.due - b.due);
}
