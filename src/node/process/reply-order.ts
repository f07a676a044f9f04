import { encodeReply } from './resp-writer.ts';
import type { Reply, RespVersion } from './resp-value.ts';

/** The slot of one reply in the order of its commands. */
export interface Slot {
  /** The number of its command in the connection, from 1. */
  readonly number: number;
  /** The size of the command. */
  readonly bytes: number;
  /** The reply's bytes as latin1 text, once it is known. */
  text: string | null;
  /** A command that runs only when this slot is the oldest. It may fill the slot. */
  deferred: (() => void) | null;
}

/** Puts replies, which can arrive in any order, into the order of their commands. */
export class ReplyOrder {
  #slots: Slot[] = [];
  #number = 0;
  #heldBytes = 0;
  #openBytes = 0;

  /** The number of commands whose replies have not left. */
  get open(): number {
    return this.#slots.length;
  }

  /** The size of the replies that wait for an older one. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  /** The size of the commands that have no reply yet. */
  get openBytes(): number {
    return this.#openBytes;
  }

  /** The oldest command runs and has no reply yet, so none can leave. */
  get isWaiting(): boolean {
    const oldest = this.#slots[0];
    return oldest !== undefined && oldest.text === null && oldest.deferred === null;
  }

  add(bytes: number): Slot {
    this.#number += 1;
    this.#openBytes += bytes;
    const slot: Slot = { number: this.#number, bytes, text: null, deferred: null };
    this.#slots.push(slot);
    return slot;
  }

  fill(slot: Slot, value: Reply, version: RespVersion): void {
    slot.text = encodeReply(value, version);
    this.#heldBytes += slot.text.length;
    this.#openBytes -= slot.bytes;
  }

  /** Removes and returns the replies up to the first that is missing; empty if the oldest is missing. */
  takeReady(): string {
    let count = 0;
    let text = '';
    for (;;) {
      const slot = this.#slots[count];
      if (slot === undefined) break;
      const { deferred } = slot;
      slot.deferred = null;
      deferred?.();
      if (slot.text === null) break;
      text += slot.text;
      count += 1;
    }
    if (count === 0) return '';
    this.#heldBytes -= text.length;
    this.#slots = count === this.#slots.length ? [] : this.#slots.slice(count);
    return text;
  }
}
