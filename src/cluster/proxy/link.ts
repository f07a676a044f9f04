/**
 * A link is the proxy's path from one node, or from the clients, to one node. For example, n1 knows n2 only by the port of
 * the link from n1 to n2, and the link passes each connection on to the real port of n2. So the link's port stays the same
 * when n2 restarts on another one.
 *
 * A link has two flows: `forward` carries the bytes of n1, and `back` those of n2 on the same connections. Faults act on flows.
 */
import type { Socket } from 'node:net';
import { isClientEndpoint, linkName, regionOfClient, type LinkId } from '../../model/link-endpoint.ts';
import type { LinkView } from '../../model/snapshot.ts';
import type { Flow } from '../../faults/fault.ts';
import type { Judgement } from '../../faults/faults.ts';
import { distanceShape, longestDelayMs } from '../../faults/shape.ts';
import type { Crowd, Guest } from '../../lib/crowd.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { CommitWatch } from '../../wire/commit-watch.ts';
import { protocols } from './protocols.ts';
import { ProxyConnection, sumLosses, type ConnectionLink } from './connection.ts';
import { FrameScanner } from './frame-scanner.ts';
import type { TimerQueue } from './timer-queue.ts';
import { Shaping, type FlowState } from './flow-state.ts';
import type { Hit } from './hit.ts';
import { KeptPort } from './kept-port.ts';
import type { LostInFlight, OpenLink, UpstreamPorts } from './message.ts';
import type { QueryGate } from './query-gate.ts';
import { roomFor, wholeRoom } from './room.ts';
import { chunkScanner, frameScanner, type Scanner } from './scanner.ts';
import { Tap } from './tap.ts';
import { Passed } from './traffic.ts';

export interface Link {
  readonly id: LinkId;
  readonly forward: FlowState;
  readonly back: FlowState;
  readonly connections: ReadonlySet<ProxyConnection>;
  /** Binds the listener and returns its port, which the kernel chooses. */
  listen(): Promise<number>;
  /** Takes a connection from another listener, as if it had come to the link's own port. `service`: such as `sentinel`. */
  accept(socket: Socket, service?: string): ProxyConnection;
  /** On a link from clients: opens or closes the listener after a change of the node's state or of the faults. */
  updatePort(): void;
  view(): Omit<LinkView, 'roundTripMs'>;
  discard(node: NodeId): LostInFlight;
  close(): void;
}

/** Dependencies that all links share. */
export interface LinkDependencies {
  readonly timers: TimerQueue;
  /** The limited slots for connections of clients. */
  readonly clients: Crowd<Guest>;
  /** Gets the commits of clients, for traps and traces. */
  readonly commits: CommitWatch;
  readonly gate: QueryGate;
  /** `openedToNodes` counts the clients that dialled a node, and not an address of the cluster. */
  readonly counts: { openedToNodes: number };
  /** The real ports of a node; null while it is down. */
  upstreamOf(node: NodeId): UpstreamPorts | null;
}

export function createLink(
  { from, to, latencyMs = { forward: 0, back: 0 }, isStream = false, cutsDrop = false, wire }: OpenLink,
  { timers, clients, commits, gate, counts, upstreamOf }: LinkDependencies,
): Link {
  const clear = { state: 'pass', hits: [], shaping: null } as const;
  const id: LinkId = { from, to };
  const flow = (direction: Flow['direction']): FlowState => ({
    flow: { ...id, direction, isStream, cutsDrop },
    base: distanceShape(latencyMs[direction]),
    ...clear,
  });
  const forward = flow('forward');
  const back = flow('back');
  const connections = new Set<ProxyConnection>();
  const passed = new Passed();

  const shared: ConnectionLink = {
    forward,
    back,
    passed,
    timers,
    scanners: () => scannersOf(forward.flow),
    upstreamPort: (service) => choosePort(id, upstreamOf(to), service),
    upstreamHost: () => upstreamOf(to)?.host ?? '127.0.0.1',
    tap: (dialled, service) =>
      wire !== undefined && carriesData(service)
        ? new Tap(dialled, { node: to, commits, room: shared.room, startConversation: protocols[wire] })
        : null,
    gate: (connection, service) =>
      isClientEndpoint(from) && carriesData(service) ? gate.watch(to, connection) : null,
    room: isClientEndpoint(from) ? () => roomFor(clients.size) : () => wholeRoom,
    forget(connection) {
      connections.delete(connection);
      clients.leave(connection);
    },
  };

  const accept = (socket: Socket, service?: string): ProxyConnection => {
    const connection = new ProxyConnection(shared, socket, service ?? null);
    connections.add(connection);
    if (isClientEndpoint(from)) clients.join(connection);
    return connection;
  };
  const port = new KeptPort((socket) => {
    if (isClientEndpoint(from)) counts.openedToNodes += 1;
    accept(socket.resume());
  });

  // Only the port of a link of clients can refuse. A link between nodes accepts and resets the connection instead,
  // because each of these n² ports would need two more file descriptors.
  return {
    id,
    forward,
    back,
    connections,
    accept,
    listen: () => port.open(0, isClientEndpoint(from)),
    updatePort() {
      if (isClientEndpoint(from)) updateClientPort(port, shared);
    },
    view: () => ({
      ...id,
      latencyMs: latencyMs.forward,
      ...flowsView(forward, back, connections),
      bytes: passed.bytes,
      frames: passed.frames,
    }),
    discard: (node) => sumLosses([...connections].map((connection) => connection.discard(node))),
    close() {
      port.close();
      for (const connection of connections) connection.reset();
    },
  };
}

/** The other services of a node, such as its Sentinel, take no writes. */
function carriesData(service: string | null): boolean {
  return service === null || service === 'server';
}

/**
 * The port refuses connections under a fault that resets them, and while the node is down. But a refusal is a reply
 * too, so the port listens while a fault holds the link of a node that is down.
 */
function updateClientPort(port: KeptPort, link: ConnectionLink): void {
  const resetting = [link.forward, link.back].filter(({ state }) => state === 'reset');
  for (const hit of resetting.flatMap(({ hits }) => hits)) hit.addClosedPort(port);
  port.setRefusing(resetting.length > 0 || (link.upstreamPort(null) === null && !isLinkHeld(link)));
}

export function isLinkHeld({ forward, back }: Pick<Link, 'forward' | 'back'>): boolean {
  return forward.state === 'hold' || back.state === 'hold';
}

/** The port of the node that this link dials; null while the node is down. */
function choosePort({ from }: LinkId, ports: UpstreamPorts | null, service: string | null): number | null {
  if (ports === null) return null;
  if (service !== null) return ports.servicePorts?.[service] ?? null;
  if (!isClientEndpoint(from)) return ports.replicationPort;
  if (ports.clientPort === null) return null;
  return ports.listenerPorts?.[regionOfClient(from) ?? ''] ?? ports.clientPort;
}

/**
 * Puts a judgement, the combined effect of all faults, into the state of a flow. Returns whether that has changed.
 * `hitOf` gives the traffic counters of a fault. Open connections are not touched.
 */
export function setJudgement(
  flow: FlowState,
  { state, by, shape }: Judgement,
  hitOf: (id: string) => Hit,
  timers: TimerQueue,
): boolean {
  const isShapedAlike = sameIds(flow.shaping?.shape.map(namePart) ?? [], shape.map(namePart));
  const before = flow.hits.map(({ id }) => id);
  if (sameIds(before, by) && isShapedAlike) return false;
  flow.state = state;
  flow.hits = by.map(hitOf);
  if (flow.shaping !== null && isShapedAlike) flow.shaping.gate.forgetWaits();
  else {
    const name = `${linkName(flow.flow)} ${flow.flow.direction}`;
    flow.shaping = shape.length === 0 ? null : new Shaping(shape, name, hitOf, timers);
  }
  return true;
}

/** A key for comparing the parts of two shapes. It includes the delay, because only that can change under one id. */
function namePart({ by, delayMs }: Judgement['shape'][number]): string {
  return `${by} ${delayMs}`;
}

function sameIds(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((id, at) => id === b[at]);
}

/**
 * Only the forward flow between built-in nodes carries frames. It is always scanned, because a fault may begin at any
 * time. On other links, the proxy counts chunks.
 */
function scannersOf({ from, isStream }: Flow): { readonly forward: Scanner; readonly back: Scanner } {
  if (isClientEndpoint(from)) return { forward: chunkScanner('request'), back: chunkScanner('reply') };
  if (isStream === true) return { forward: chunkScanner('chunk'), back: chunkScanner('chunk') };
  return { forward: frameScanner(new FrameScanner()), back: chunkScanner(null) };
}

/** The delay of a flow, without jitter. */
export function delayMsOf({ shaping }: FlowState): number {
  return shaping === null ? 0 : longestDelayMs(shaping.shape);
}

/** `delayMs` includes the latency between regions. `held` has the bytes that wait or are in flight, but only under a fault. */
function flowsView(
  forward: FlowState,
  back: FlowState,
  connections: ReadonlySet<ProxyConnection>,
): Pick<LinkView, 'state' | 'faults' | 'held' | 'connections' | 'delayMs'> {
  const waiting = [...connections].map((connection) => connection.waiting);
  const flows = [forward, back];
  return {
    state: worst(flows),
    delayMs: delayMsOf(forward),
    faults: [...new Set(flows.flatMap(({ hits, shaping }) => hits.concat(shaping?.hits ?? [])))].map(
      ({ id }) => id,
    ),
    held: {
      forward: isTouched(forward) ? waiting.reduce((sum, each) => sum + each.forward, 0) : 0,
      back: isTouched(back) ? waiting.reduce((sum, each) => sum + each.back, 0) : 0,
    },
    connections: connections.size,
  };
}

/** True when a fault acts on the flow. The distance between regions is not a fault. */
function isTouched({ state, shaping }: FlowState): boolean {
  return state !== 'pass' || (shaping?.hits.length ?? 0) > 0;
}

function worst(flows: readonly FlowState[]): LinkView['state'] {
  if (flows.some(({ state }) => state === 'reset')) return 'reset';
  // A cut that drops frames shows as `held` too, because programs that read snapshots know no other word for a cut.
  if (flows.some(({ state, shaping }) => state === 'hold' || shaping?.shape.some(({ isCut }) => isCut)))
    return 'held';
  return flows.some(isTouched) ? 'slow' : 'ok';
}
