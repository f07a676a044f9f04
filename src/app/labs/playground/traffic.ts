/**
 * Records the messages and timeouts of a simulated cluster, so that the page can draw them at any time.
 *
 * An idle cluster sends dozens of messages a second, and a node repeats a message until it has an effect. Both are
 * *background*: they are hidden unless the visitor asks, and the clock does not wait for them. A write at a leader with
 * two followers leaves two messages that are not: the copies.
 */
import { messageJobs, rejections } from '../../../model/message-words.ts';
import { messageClasses, type MessageClass } from '../../../replication/messages/message-class.ts';
import type { MessageMeaning } from '../../../replication/messages/message-notes.ts';
import type { Mode } from '../../../replication/mode.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Effect, Message } from '../../../replication/protocol.ts';
import type { FrameStatus, Sender } from '../../../verify/sim/connection.ts';
import type { SimNode } from '../../../verify/sim/node.ts';
import type { Turn } from '../../../verify/sim/turn.ts';
import type { Watcher } from '../../../verify/sim/watcher.ts';
import type { World } from '../../../verify/sim/world.ts';
import { formatValues, quoteValue } from './reply.ts';

/** The latency of every link, in virtual ms. */
export const linkMs = 20;

/** One message on its way. Times are virtual ms. */
export interface Flight {
  readonly number: number;
  readonly from: NodeId;
  readonly to: NodeId;
  /** A word or two for the drawing, such as `lamp` or `vote?`. */
  readonly label: string;
  /** What its sender does, such as `sends "lamp" to n2 and n3`. */
  readonly deed: (receivers: string) => string;
  /** The last value that it carries, which gives it its colour. */
  readonly value: string | null;
  readonly isBackground: boolean;
  readonly sentMs: number;
  /** When a cut began to hold it. */
  heldMs: number | null;
  /** When it arrived or was lost. Infinity: it is still held. */
  endMs: number;
  isDelivered: boolean;
  /** When the visitor dropped it, or killed its sender. Infinity: neither has happened. */
  vanishedMs: number;
}

/** The election timeout of a follower, from a heartbeat until it fired or the next heartbeat came. */
export interface Timeout {
  readonly node: NodeId;
  readonly fromMs: number;
  readonly dueMs: number;
  endMs: number;
}

const confirmations: readonly MessageClass[] = ['ack', 'stored'];

export class Traffic implements Watcher {
  readonly flights: Flight[] = [];
  readonly timeouts: Timeout[] = [];
  /** The last time at which a message that is no background has moved. */
  lastMovedMs = 0;
  readonly #world: World;
  readonly #mode: Mode;
  readonly #hasClient: (node: NodeId) => boolean;
  readonly #underWay = new Map<Message, Flight[]>();
  readonly #timers = new Map<NodeId, Timeout>();
  /** The contents of the messages that were sent since the last command. */
  readonly #sent = new Set<string>();
  /** The contents of all confirmations. A follower repeats its last one with every heartbeat. */
  readonly #confirmed = new Set<string>();

  /** `hasClient`: whether a client waits for an answer of this node. */
  constructor(world: World, mode: Mode, hasClient: (node: NodeId) => boolean) {
    this.#world = world;
    this.#mode = mode;
    this.#hasClient = hasClient;
  }

  /** After a command, a repeated message may have another effect, so it is shown once more. */
  noteCommand(): void {
    this.#sent.clear();
  }

  /** False: the message is not under way. */
  drop(number: number): boolean {
    for (const [message, flights] of this.#underWay) {
      const flight = flights.find((sent) => sent.number === number && sent.vanishedMs === Infinity);
      if (flight === undefined) continue;
      this.#world.network.drop(flight.to, message);
      flight.vanishedMs = this.#world.clock.now;
      return true;
    }
    return false;
  }

  turned({ node, effects }: Turn): void {
    for (const effect of effects) {
      if (effect.type === 'send') this.#noteDeparture(node.id, effect);
      else if (effect.type === 'timer' && effect.name === 'suspect') this.#noteTimeout(node, effect.at);
    }
  }

  told(status: FrameStatus, _from: Sender, to: NodeId, message: Message): void {
    const flights = this.#underWay.get(message) ?? [];
    const flight = flights.find((sent) => sent.to === to);
    if (flight === undefined || status === 'delayed') return;
    if (status === 'held') {
      flight.heldMs ??= this.#world.clock.now;
      return;
    }
    flights.splice(flights.indexOf(flight), 1);
    if (flights.length === 0) this.#underWay.delete(message);
    flight.endMs = this.#world.clock.now;
    flight.isDelivered = status === 'delivered';
    if (!flight.isBackground && flight.vanishedMs === Infinity) this.lastMovedMs = flight.endMs;
  }

  /** The messages of a killed node die with its machine. */
  downed(node: SimNode): void {
    for (const flight of [...this.#underWay.values()].flat())
      if (flight.from === node.id) flight.vanishedMs = Math.min(flight.vanishedMs, this.#world.clock.now);
    this.#noteTimeout(node, null);
  }

  #noteDeparture(from: NodeId, { to, message }: Extract<Effect, { type: 'send' }>): void {
    const notes = this.#mode.notes!;
    const meaning = notes.explain(message.class, notes.take(message, from));
    const { now } = this.#world.clock;
    const isBackground = this.#isBackground(from, to, message.class, meaning);
    const flight: Flight = {
      number: this.flights.length,
      from,
      to,
      ...describeMessage(message.class, meaning, isBackground),
      isBackground,
      sentMs: now,
      heldMs: null,
      endMs: Infinity,
      isDelivered: false,
      vanishedMs: Infinity,
    };
    this.flights.push(flight);
    this.#underWay.set(message, [...(this.#underWay.get(message) ?? []), flight]);
    if (!flight.isBackground) this.lastMovedMs = now;
  }

  #isBackground(from: NodeId, to: NodeId, name: MessageClass, { text, id, writes }: MessageMeaning): boolean {
    const contents = `${from} ${to} ${name} ${text} ${id}`;
    const isConfirmation = confirmations.includes(name);
    const known = isConfirmation ? this.#confirmed : this.#sent;
    if (known.has(contents)) return true;
    known.add(contents);

    if (isConfirmation) return !this.#hasClient(to);
    return 'isRoutine' in messageClasses[name] || (name === 'append' && writes?.length === 0);
  }

  /** `at`: by the node's own clock. Null ends the timeout. */
  #noteTimeout(node: SimNode, at: number | null): void {
    const { now } = this.#world.clock;
    const running = this.#timers.get(node.id);
    if (running !== undefined) running.endMs = Math.min(running.endMs, now);

    // A follower that already suspects its leader sets its timer again and again.
    if (at === null || node.status!.suspects.length > 0) return;
    const dueMs = now + node.untilMs(at);
    const timeout = { node: node.id, fromMs: now, dueMs, endMs: dueMs };
    this.#timers.set(node.id, timeout);
    this.timeouts.push(timeout);
  }
}

function describeMessage(
  name: MessageClass,
  { text, gist, writes = [] }: MessageMeaning,
  isBackground: boolean,
): Pick<Flight, 'label' | 'deed' | 'value'> {
  if (isBackground && 'isRoutine' in messageClasses[name])
    return { label: name, deed: (to) => `sends ${to} a routine "${name}" message`, value: null };
  if (gist?.kind === 'answer') {
    const held = formatValues(gist.values);
    return {
      label: `has ${held}`,
      deed: (to) => `tells ${to} that it has ${held}`,
      value: gist.values.at(-1) ?? null,
    };
  }

  const values = writes.flatMap(({ value }) => value ?? []);
  if (values.length > 0) {
    const [prefix, reason] = gist === undefined ? ['', ''] : ['repair: ', ` (${gist.kind})`];
    const carried = values.join(', ');
    return {
      label: prefix + carried,
      deed: (to) => `sends ${quoteValue(carried)} to ${to}${reason}`,
      value: values.at(-1)!,
    };
  }
  if (writes.length > 0)
    return { label: 'log', deed: (to) => `sends entries of its log to ${to}`, value: null };

  const [label, deed] = messageJobs[name] ?? [text || name, `tells $: ${text || name}`];
  return { label, deed: (to) => (rejections[text] ?? deed).replace('$', to), value: null };
}
