/**
 * One TCP connection through the proxy: two sockets, and a pipe in each direction that applies the network faults.
 *
 *     client or n1 ──> dialler ──── forward ────> dialled ──> n2
 *                  <──         <───── back ──────         <──
 *
 * `dialler` is the socket that the proxy has accepted, and `dialled` is its own connection to the node. For example, while a
 * fault holds the forward direction, the proxy accepts a connection but does not dial. It dials when the fault is healed.
 */
import { connect, type Socket } from 'node:net';
import { senderOf } from '../../faults/flow.ts';
import type { Guest } from '../../lib/crowd.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { LostInFlight } from './message.ts';
import type { FlowState } from './flow-state.ts';
import { Pipe, type PipeLink } from './pipe.ts';
import type { ChunkListener, GatedConnection } from './query-gate.ts';
import type { Scanner } from './scanner.ts';
import { resetSocket, socketOptions } from './socket.ts';
import type { Tap } from './tap.ts';

/** After a trap's FIN, a client has this long to read its last replies. Then its writes fail, even if it never reads. */
const lingerMs = 2000;

/** The part of a link, the proxy's path to one node, that its connections use. */
export interface ConnectionLink extends PipeLink {
  readonly forward: FlowState;
  readonly back: FlowState;
  /** Returns new scanners for each connection, because a scanner remembers its position in the stream. */
  scanners(): { readonly forward: Scanner; readonly back: Scanner };
  /** The port on which the dialled node listens now; null while it is down. */
  upstreamPort(service: string | null): number | null;
  upstreamHost(): string;
  /** A tap parses a client's protocol, so that a trap can break the connection at a commit. Null: nothing is parsed. */
  tap(dialled: Socket, service: string | null): Tap | null;
  /** The query gate of `drill` stops chosen requests. Null if it does not watch the connection. */
  gate(connection: GatedConnection, service: string | null): ChunkListener | null;
  /** Called when both sockets are closed. */
  forget(connection: ProxyConnection): void;
}

/** As a `Guest`, a client's connection has one of a limited number of slots. A newcomer replaces the quietest one. */
export class ProxyConnection implements Guest, GatedConnection {
  readonly #link: ConnectionLink;
  readonly #dialler: Socket;
  /** The service of the node that the caller wants, such as `sentinel`. Null unless it came through a hub (`hubs.ts`). */
  readonly #service: string | null;
  #dialled: Socket | null = null;
  #refused = false;
  readonly #forward: Pipe;
  readonly #back: Pipe;

  constructor(link: ConnectionLink, dialler: Socket, service: string | null) {
    const scanners = link.scanners();
    this.#link = link;
    this.#dialler = dialler;
    this.#service = service;
    this.#forward = new Pipe(link.forward, scanners.forward, link, this);
    this.#back = new Pipe(link.back, scanners.back, link, this);
    this.#watch(dialler, this.#forward, this.#back);

    // The gate listens first, so that it can stop a request before the pipe writes it.
    const gate = link.gate(this, service);
    if (gate !== null) dialler.on('data', (chunk: Buffer) => gate(chunk, this.#back.heardAt));

    this.#forward.readFrom(dialler);
    this.#back.writeTo(dialler, () => resetSocket(dialler));
    if (this.#resetIfCut()) return;
    if (link.forward.state === 'hold') this.#forward.countHit();
    this.#dial();
  }

  get dialler(): Socket {
    return this.#dialler;
  }

  get dialled(): Socket | null {
    return this.#dialled;
  }

  /** The sequence number of its latest chunk, among the chunks of all connections. */
  get heardAt(): number {
    return Math.max(this.#forward.heardAt, this.#back.heardAt);
  }

  /** A `Guest` that waits for an answer keeps its slot. This one never claims to, so a new client always gets one. */
  get waits(): boolean {
    return false;
  }

  /** The dialler has closed its side. The sockets stay until the node closes too, which a paused node does not. */
  get hasDiallerEnded(): boolean {
    return this.#dialler.readableEnded;
  }

  /** A new client has taken the slot. */
  giveWay(): void {
    this.reset();
  }

  /** The bytes that wait in each direction. */
  get waiting(): { readonly forward: number; readonly back: number } {
    return { forward: this.#forward.heldBytes, back: this.#back.heldBytes };
  }

  /** The faults on this link have changed. */
  applyFaults(): void {
    if (this.#resetIfCut()) return;
    if (this.#dialled === null && this.#link.forward.state === 'hold' && !this.#refused)
      this.#forward.countHit();
    this.#forward.applyFaults();
    this.#back.applyFaults();
    this.#dial();
  }

  /** Resets both sides now, even while a fault holds them. Returns what `node` had sent and the proxy still had. */
  discard(node: NodeId): LostInFlight {
    const lost = [this.#forward, this.#back]
      .filter((pipe) => senderOf(pipe.flow) === node)
      .map((pipe) => pipe.waiting);
    this.reset();
    return sumLosses(lost);
  }

  reset(): void {
    this.#forward.stop();
    this.#back.stop();
    resetSocket(this.#dialler);
    if (this.#dialled !== null) resetSocket(this.#dialled);
  }

  mute(): void {
    this.#back.stop();
  }

  holdReplies(isHeld: boolean): void {
    this.#back.setHeld(isHeld);
  }

  /** Resets only the node's side, and leaves the link. Returns the dialler's socket, whose bytes are dropped from now on. */
  detach(): Socket {
    this.#forward.stop();
    this.#back.stop();
    if (this.#dialled !== null) resetSocket(this.#dialled);
    this.#link.forget(this);
    return this.#dialler;
  }

  /** Resets this connection if a fault resets one of its flows. Returns whether it did. */
  #resetIfCut(): boolean {
    const flows = [this.#link.forward, this.#link.back].filter(({ state }) => state === 'reset');
    if (flows.length === 0) return false;
    for (const hit of new Set(flows.flatMap(({ hits }) => hits))) {
      hit.addBytes(this, 0);
      hit.count('reset', 1);
    }
    this.reset();
    return true;
  }

  #dial(): void {
    if (this.#dialled !== null || this.#refused || this.#dialler.destroyed) return;
    if (this.#link.forward.state !== 'pass') return;
    const port = this.#link.upstreamPort(this.#service);
    if (port === null) return this.#refuse();
    const dialled = connect({ host: this.#link.upstreamHost(), port, ...socketOptions });
    this.#dialled = dialled;

    // The tap sits between the pipes and the node. So it does not change how faults act, and its own queries are
    // neither delayed nor counted. It listens before `#watch` does, so that its last bytes come before a reset.
    const tap = this.#link.tap(dialled, this.#service);
    tap?.on('broken', (ending) => (ending === 'close' ? this.#linger() : this.#back.passReset()));
    this.#watch(dialled, this.#back, this.#forward, tap);
    this.#back.readFrom(tap ?? dialled);
    this.#forward.writeTo(tap ?? dialled, () => (tap === null ? resetSocket(dialled) : tap.passReset()));
  }

  #linger(): void {
    this.#dialler.once('finish', () => setTimeout(() => this.#dialler.destroy(), lingerMs).unref());
  }

  /** Answers with RST on the back flow, as the kernel of a host does for a port without a listener. */
  #refuse(): void {
    this.#refused = true;
    this.#forward.stop();
    this.#back.passReset();
  }

  /**
   * Waits until the socket closes. If it did not send and receive FIN, its owner has reset the connection. Then the
   * pipe that reads from the socket passes the reset on. Nothing can be written to the socket any more.
   */
  #watch(socket: Socket, fromSocket: Pipe, toSocket: Pipe, tap: Tap | null = null): void {
    // 'close' always follows, and handles the failure. Without a listener here, the error would end the proxy.
    socket.on('error', () => {});
    socket.on('close', (failed) => {
      // A tap that has hung or broken the connection hides the end of the server from the client.
      if (tap?.isCutOff !== true) {
        if (failed || !fromSocket.ended) fromSocket.passReset();
        toSocket.stop();
      }
      if (this.#dialler.destroyed && (this.#dialled === null || this.#dialled.destroyed))
        this.#link.forget(this);
    });
  }
}

export function sumLosses(lost: readonly LostInFlight[]): LostInFlight {
  return {
    frames: lost.reduce((sum, each) => sum + each.frames, 0),
    bytes: lost.reduce((sum, each) => sum + each.bytes, 0),
  };
}
