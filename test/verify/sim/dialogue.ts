/**
 * Writes a simulated run as text for people: one line for each message, event and fault, with its virtual time in ms.
 *     303  n1 → n2     append 1@n1/3 (x=1) after 1@n1/2
 * A scenario puts its explanations between these lines. Tests compare the text with golden files.
 */
import type { LinkEndpoint } from '../../../src/model/link-endpoint.ts';
import type { NodeId } from '../../../src/replication/node-id.ts';
import type { Message } from '../../../src/replication/protocol.ts';
import type { FrameStatus, Sender } from '../../../src/verify/sim/connection.ts';
import type { Turn } from '../../../src/verify/sim/turn.ts';
import type { Scheduler } from '../../../src/verify/sim/scheduler.ts';
import type { SimWords } from '../../../src/verify/sim/words.ts';
import type { Watcher } from '../../../src/verify/sim/watcher.ts';

const width = 78;

export class Dialogue implements Watcher {
  readonly #clock: Scheduler;
  readonly #words: SimWords;
  readonly #lines: string[] = [];
  /** Since when a fault has held each message back. */
  readonly #held = new Map<Message, number>();

  constructor(clock: Scheduler, words: SimWords) {
    this.#clock = clock;
    this.#words = words;
  }

  text(): string {
    return `${this.#lines.join('\n')}\n`;
  }

  /** Adds a paragraph, and wraps it. */
  say(text: string): void {
    if (this.#lines.length > 0) this.#lines.push('');
    this.#lines.push(...wrapped(text));
  }

  /** Adds a request or its reply, which go between a client and a node. */
  exchange(from: LinkEndpoint, to: LinkEndpoint, what: string): void {
    this.#line(`${from} → ${to}`, what);
  }

  /** Called when a message is delivered, held or lost. Routine messages, such as heartbeats, are left out. */
  told(status: FrameStatus, from: Sender, to: NodeId, message: Message): void {
    if (this.#words.isPulse(message)) return;
    const heldSince = this.#held.get(message);
    if (status === 'held') this.#held.set(message, this.#clock.now);
    const late = heldSince === undefined ? '' : `  (held since ${heldSince.toFixed(0)})`;
    const note = status === 'delivered' ? late : `  (${status})`;
    this.#line(`${from.node} → ${to}`, `${this.#words.message(message)}${note}`);
  }

  /** Called after each turn of a node. */
  turned({ node, effects }: Turn): void {
    for (const effect of effects) {
      if (effect.type === 'trace') this.#line(node.id, `* ${this.#words.trace(effect.event)}`);
    }
  }

  /** Called for each action on the cluster, such as `kill n1`. */
  noted(what: string): void {
    this.#line('', `$ ${what}`);
  }

  #line(who: string, what: string): void {
    this.#lines.push(`${this.#clock.now.toFixed(0).padStart(6)}  ${who.padEnd(12)}${what}`.trimEnd());
  }
}

function wrapped(text: string): readonly string[] {
  const lines: string[] = [];
  let line = '#';
  for (const word of text.split(/\s+/)) {
    if (line.length + 1 + word.length > width) {
      lines.push(line);
      line = '#';
    }
    line += ` ${word}`;
  }
  return [...lines, line];
}
