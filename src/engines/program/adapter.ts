/**
 * Connects the standard input and output of one user's program to the cluster. Each line that the program prints is a
 * message of Maelstrom's protocol, such as `{"src":"n0","dest":"n1","body":{…}}`, and `route` sends it on by its `dest`:
 *
 *     another node   through the `Transport` of the built-in nodes, so that faults and the recording see single messages
 *     a client, c7   to the open request that it replies to
 *     a service      to a store in the supervisor, such as lin-kv
 *
 * A *mistake* is a breach of the protocol. It is reported as a clause that quotes the line, such as "it printed …".
 */
import type { Writable } from 'node:stream';
import { createRng } from '../../lib/rng.ts';
import { joinWithAnd, messageOf } from '../../lib/text.ts';
import type { Body } from '../../model/message-body.ts';
import { Counters } from '../../node/process/counters.ts';
import type { NodeInit } from '../../node/process/ipc.ts';
import { MessageRecorder } from '../../node/process/recording/message-recorder.ts';
import { Transport } from '../../node/process/transport.ts';
import { customNotes, type CustomMessage } from '../../replication/custom/message.ts';
import type { CustomStatus } from '../../replication/custom/status.ts';
import type { EmitEvent } from '../../replication/events/event.ts';
import { ProgramPort } from './client-port.ts';
import type { PortAnswer } from './client-wire.ts';
import { isClientName } from './clients.ts';
import { KnownState } from './known-state.ts';
import type { NodeTotals, ProgramNetwork } from './network.ts';
import { abridgeBody, describeTooDeep, parseEnvelope, programLimits, type Envelope } from './protocol.ts';
import { quoteStart } from '../../lib/controls.ts';
import { formatJson } from '../../lib/exact-json.ts';

const clock = { now: () => performance.now(), wall: () => Date.now(), timerMs: (ms: number) => ms };
/** `report` gives the transit time of the last message from a peer (`hopMs`) only if it arrived this recently. */
const recentMs = 2000;

/** A message takes the links of the node whose program has printed it, whatever its `src` says. */
export class ProgramAdapter {
  /** Counts the starts of this node. */
  readonly boot: number;
  readonly #init: NodeInit;
  readonly #stdin: Writable;
  readonly #network: ProgramNetwork;
  readonly #totals: NodeTotals;
  readonly #emit: EmitEvent;
  readonly #known = new KnownState();
  readonly #counters = new Counters();
  readonly #recorder: MessageRecorder | undefined;
  readonly #transport: Transport;
  readonly #port: ProgramPort;
  /** Messages of other nodes wait until the program has its `init`. */
  #isGreeted = false;
  #mistake: string | null = null;
  #lastHop = { sentMs: 0, passedMs: 0 };

  constructor(init: NodeInit, stdin: Writable, network: ProgramNetwork, emit: EmitEvent) {
    this.#init = init;
    this.#stdin = stdin;
    this.#network = network;
    this.#emit = emit;
    this.#totals = network.totalsOf(init.self);
    this.#totals.boots += 1;
    this.boot = this.#totals.boots;
    this.#recorder =
      init.recording && new MessageRecorder(init.recording, init.self, customNotes, init.members.length);
    this.#transport = new Transport({
      ...init,
      boot: this.boot,
      clock,
      rng: createRng(`${init.self}/${this.boot}`),
      counters: this.#counters,
      recorder: this.#recorder,
      onMessage: () => this.#passArrived(),
      onOverflow: (to, lane) => emit('send-dropped', { to, lane }),
    });
    this.#port = new ProgramPort({
      password: init.password,
      clients: network.clients,
      known: this.#known,
      guard: (work) => this.#guard(work),
      send: (src, body) => {
        if (body.type === 'topology') this.#totals.topology = body;
        this.deliver({ src, dest: init.self, body });
      },
    });
    stdin.on('drain', () => this.#passArrived());
  }

  async listen(): Promise<{ readonly replicationPort: number; readonly clientPort: number }> {
    const [replicationPort, clientPort] = await Promise.all([this.#transport.listen(), this.#port.listen()]);
    return { replicationPort, clientPort };
  }

  /** Sends `init`, and resolves with the reply. A restarted program also gets the last `topology` again. */
  async greet(): Promise<PortAnswer> {
    const { self, members } = this.#init;
    const greeted = this.#ask({ type: 'init', node_id: self, node_ids: members });
    this.#isGreeted = true;
    this.#passArrived();
    const answer = await greeted;
    const { topology } = this.#totals;
    if (topology !== undefined) void this.#ask(topology);
    return answer;
  }

  /** Writes a message that has passed no link to the program. It is dropped if the program has too much unread. */
  deliver(envelope: Envelope): void {
    if (this.#stdin.writableLength > programLimits.unreadBytes) this.#counters.count('queue-full');
    else this.#write(formatJson({ id: this.#network.nextId(), ...envelope }));
  }

  /** Sends a line of standard output on its way. Returns the reason why the program must end, as a clause, or null. */
  route(line: string): string | null {
    const envelope = parseEnvelope(line);
    if (typeof envelope === 'string') return envelope;
    const { dest, body } = envelope;
    const { self, members } = this.#init;
    const isToPeer = dest !== self && members.includes(dest);
    const tooDeep = isToPeer ? null : describeTooDeep('it printed a message', line);
    if (tooDeep !== null) return tooDeep;

    if (isClientName(dest)) {
      this.#noteMistake(this.#network.clients.takeReply(envelope, line));
      return null;
    }

    if (!this.#network.reserveRoom(envelope, line.length))
      return `it wrote to ${dest} when the services held their limit of ${programLimits.serviceBytes / 2 ** 20} MiB: ${quoteStart(line)}`;
    this.#totals.sent += 1;
    if (dest === self) this.deliver(envelope);
    else if (isToPeer) {
      // The line travels unchanged, except for the `id` that Maelstrom adds.
      const message: CustomMessage = {
        class: 'custom',
        line: 'id' in envelope ? line : `{"id":${this.#network.nextId()},${line.trimStart().slice(1)}`,
        type: typeof body.type === 'string' ? body.type : 'message',
        brief: abridgeBody(body),
        sentMs: Math.round(clock.now()),
      };
      this.#transport.send(dest, 'log', message, 0);
    } else if (this.#network.askService(envelope)) this.#totals.sentToServices += 1;
    else {
      const nodes = members.length > 3 ? `${members[0]} to ${members.at(-1)}` : members.join(', ');
      const known = joinWithAnd([nodes, 'clients', ...this.#network.serviceNames]);
      return `it sent a message to the unknown destination ${quoteStart(dest)} (there are ${known}): ${quoteStart(line)}`;
    }
    return null;
  }

  /** Takes a state line (`replab: {…}` on standard error). Returns why the program must end, as a clause, or null. */
  notePrinted(line: string): string | null {
    const tooDeep = describeTooDeep('it printed a state line', line);
    if (tooDeep === null) this.#noteMistake(this.#known.notePrinted(line));
    return tooDeep;
  }

  report(): { readonly status: CustomStatus; readonly dropped: Readonly<Record<string, number>> } {
    this.#recorder?.noteAlive();
    const { sent, sentToServices } = this.#totals;
    const { sentMs, passedMs } = this.#lastHop;
    const hopMs = clock.now() - passedMs < recentMs ? Math.max(0, Math.round(passedMs - sentMs)) : 0;
    const known = this.#guard(() => this.#known.report()) ?? new KnownState().report();
    const traffic = { sent, sentToServices, hopMs, mistake: this.#mistake, pending: this.#port.pending };
    const status = { ...known, ...traffic, suspects: [], stopped: null };
    return { status, dropped: this.#counters.all() };
  }

  close(reason: string | null): void {
    this.#transport.close();
    this.#recorder?.close();
    this.#port.close(reason);
  }

  #ask(request: Body): Promise<PortAnswer> {
    return new Promise((answer) => {
      const { clients } = this.#network;
      const client = clients.findClient();
      const { body } = clients.open({ client, body: request, answer });
      this.deliver({ src: client.name, dest: this.#init.self, body });
    });
  }

  /** Writes the messages of peers to the program. While it does not read, they wait in the links' bounded queues. */
  #passArrived(): void {
    const arrived = this.#transport.lane('log', 0);
    while (this.#isGreeted && !this.#stdin.writableNeedDrain) {
      const input = arrived.take({ now: 0, wall: 0 })?.input;
      if (input?.type !== 'message') return;
      const { line, sentMs } = input.message as CustomMessage;
      this.#lastHop = { sentMs, passedMs: clock.now() };
      this.#write(line);
    }
  }

  /** Each write wakes the program, which costs more than all other work for a message. So lines leave together. */
  #write(line: string): void {
    const stdin = this.#stdin;
    if (!stdin.writable) return;
    if (stdin.writableCorked === 0) {
      stdin.cork();
      setImmediate(() => stdin.uncork());
    }
    stdin.write(`${line}\n`);
  }

  /** Runs `work`, which uses earlier output of the program. An exception counts as its mistake, and gives null. */
  #guard<T>(work: () => T): T | null {
    try {
      return work();
    } catch (error) {
      this.#noteMistake(`it printed something that replab cannot take (${messageOf(error)})`);
      return null;
    }
  }

  /** Only the first mistake of a process is an event, because a program repeats its mistakes. */
  #noteMistake(clause: string | null): void {
    if (clause === null) return;
    if (this.#mistake === null) this.#emit('program-mistake', { reason: clause });
    this.#mistake = clause;
  }
}
