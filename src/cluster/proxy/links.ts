/**
 * All listeners of the proxy, and the faults in force on them. `Proxy` in `host.ts` documents each method.
 *
 * - A link is the path from one node, or from the clients, to one node. Faults act on links.
 * - An entrance is an address of the cluster, and a hub is one address of a node for all other nodes. Both hand their
 *   connections to links.
 *
 * For example, `setFaults([cut])` finds the links that the cut names, holds their bytes, and counts these as the cut's hits.
 */
import { isClientEndpoint, linkName, type LinkId } from '../../model/link-endpoint.ts';
import type { HitView, LinkView } from '../../model/snapshot.ts';
import type { ActiveFault } from '../../faults/fault.ts';
import { countsOf, judgeFlow } from '../../faults/faults.ts';
import { isTrap } from '../../faults/trap.ts';
import { assert } from '../../lib/assert.ts';
import { Crowd, type Guest } from '../../lib/crowd.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { CommitWatch } from '../../wire/commit-watch.ts';
import { sumLosses } from './connection.ts';
import type { FlowState } from './flow-state.ts';
import { Hit } from './hit.ts';
import { Hubs } from './hubs.ts';
import { LinkRecorder } from './link-recorder.ts';
import type { Blackhole } from './blackhole.ts';
import type { QueryGate } from './query-gate.ts';
import { TimerQueue } from './timer-queue.ts';
import { Entrance, sumEntrances } from './entrance.ts';
import { createLink, delayMsOf, setJudgement, type Link, type LinkDependencies } from './link.ts';
import type {
  FaultsSet,
  LostInFlight,
  ProxyCounters,
  ProxyMethods,
  Reach,
  UpstreamPorts,
} from './message.ts';

/** Every method that opens or closes no port is synchronous, so no data passes halfway through it. */
export interface Links {
  open(params: ProxyMethods['open']['params']): Promise<Readonly<Record<string, number>>>;
  openEntrances(params: ProxyMethods['openEntrances']['params']): Promise<readonly number[]>;
  openHubs(params: ProxyMethods['openHubs']['params']): Promise<Readonly<Record<string, number>>>;
  identify(node: NodeId, pids: readonly number[]): void;
  route(routes: ProxyMethods['route']['params']): void;
  upstream(node: NodeId, ports: UpstreamPorts | null): void;
  setFaults(faults: readonly ActiveFault[]): FaultsSet;
  discard(node: NodeId): LostInFlight;
  closeLinks(node: NodeId): void;
  counters(): ProxyCounters;
  close(): void;
}

export function createLinks(commits: CommitWatch, gate: QueryGate, blackhole: Blackhole): Links {
  const links = new Map<string, Link>();
  const entrances: Entrance[] = [];
  const hubs = new Hubs(links);
  const timers = new TimerQueue();
  const upstreams = new Map<NodeId, UpstreamPorts>();
  const upstreamOf = (node: NodeId): UpstreamPorts | null => upstreams.get(node) ?? null;
  const counts = { openedToNodes: 0 };
  let clients: Crowd<Guest> | null = null;
  let recorder: LinkRecorder | undefined;
  let faults: readonly ActiveFault[] = [];
  let hits: ReadonlyMap<string, Hit> = new Map();

  const updateLink = (link: Link): boolean => updateFlows(link, faults, hits, timers);

  return {
    async open({ links: ids, maxClients, recording }) {
      recorder ??= recording && new LinkRecorder(recording);
      clients ??= new Crowd(maxClients);
      const shared = { timers, clients, commits, gate, counts, upstreamOf };
      assertNew(ids, links);
      const opened = ids.map((id) => createLink(id, shared));
      for (const link of opened) {
        updateLink(link);
        link.updatePort();
        links.set(linkName(link.id), link);
      }
      return await listenOnAll(opened);
    },

    openEntrances({ entrances: requested, ...options }) {
      assert(clients !== null && entrances.length === 0, 'entrances are opened once, after the links');
      for (const { from } of requested) {
        const linkTo = (to: NodeId): Link | null =>
          takesClients(upstreamOf(to)) ? (links.get(linkName({ from, to })) ?? null) : null;
        entrances.push(new Entrance({ ...options, clients, blackhole, linkTo }));
      }
      return Promise.all(entrances.map((entrance, i) => entrance.listen(requested[i]!)));
    },

    openHubs(params) {
      assert(clients !== null, 'hubs are opened after the links');
      return hubs.open(params, { timers, clients, commits, gate, counts, upstreamOf });
    },

    identify: (node, pids) => hubs.identify(node, pids),

    route: (routes) => entrances.forEach((entrance, i) => entrance.route(routes[i]!)),

    upstream(node, ports) {
      if (ports === null) upstreams.delete(node);
      else upstreams.set(node, ports);
      updatePorts(linksAt(node, links), hubs);
      for (const entrance of entrances) entrance.noteUpstream(node);
    },

    /** Atomic over all links: every link gets its new state before `applyFaults` lets any byte go. */
    setFaults(next) {
      const before = hits;
      faults = next;
      recorder?.noteFaults(next);
      hits = continueHits(next, before, recorder);
      const traps = setTraps(commits, next);

      const touched = [...links.values()].filter(updateLink);
      updatePorts(touched, hubs);
      const reach = Object.fromEntries(next.map(({ id }) => [id, reachOf(id, [...links.values()])]));
      return { ...applyFaults(touched), reach, traps, hits: viewsOf(new Map([...before, ...hits])) };
    },

    /** Resets every connection from and to a node whose machine died. */
    discard: (node) => sumLosses(linksAt(node, links).map((link) => link.discard(node))),

    closeLinks: (node) => closeLinksAt(node, links, hubs),

    counters: () => ({ ...readCounters(links, hits, entrances, counts), traps: commits.viewTraps() }),

    close() {
      timers.close();
      recorder?.close();
      for (const listener of [hubs, ...entrances.splice(0), ...links.values()]) listener.close();
      links.clear();
    },
  };
}

function takesClients(ports: UpstreamPorts | null): boolean {
  return (ports?.clientPort ?? null) !== null;
}

function linksAt(node: NodeId, links: ReadonlyMap<string, Link>): readonly Link[] {
  return [...links.values()].filter(({ id }) => id.from === node || id.to === node);
}

function closeLinksAt(node: NodeId, links: Map<string, Link>, hubs: Hubs): void {
  hubs.close(node);
  for (const link of linksAt(node, links)) {
    links.delete(linkName(link.id));
    link.close();
  }
}

function readCounters(
  links: ReadonlyMap<string, Link>,
  hits: ReadonlyMap<string, Hit>,
  entrances: readonly Entrance[],
  counts: LinkDependencies['counts'],
): Omit<ProxyCounters, 'traps'> {
  return {
    links: viewLinks(links),
    hits: viewsOf(hits),
    addressConnections: { ...sumEntrances(entrances), ...counts },
  };
}

/** Arms the traps among these faults. A trap waits for a chosen commit. Returns the traps as they were before. */
function setTraps(commits: CommitWatch, faults: readonly ActiveFault[]): FaultsSet['traps'] {
  const before = commits.viewTraps();
  commits.setTraps(faults.filter(isTrap).map(({ id, params }) => ({ id, ...params })));
  return before;
}

function updatePorts(links: readonly Link[], hubs: Hubs): void {
  for (const link of links) link.updatePort();
  hubs.updatePorts();
}

function assertNew(ids: readonly LinkId[], links: ReadonlyMap<string, Link>): void {
  const again = ids.map(linkName).find((name) => links.has(name));
  assert(again === undefined, 'a link is opened once', { again });
}

/** Returns the ports by the name of the link. */
async function listenOnAll(links: readonly Link[]): Promise<Readonly<Record<string, number>>> {
  const ports = await Promise.all(links.map((link) => link.listen()));
  return Object.fromEntries(links.map((link, at) => [linkName(link.id), ports[at] as number]));
}

function viewLinks(links: ReadonlyMap<string, Link>): readonly LinkView[] {
  return [...links.values()].map((link) => ({ ...link.view(), roundTripMs: roundTripMs(link, links) }));
}

/** A fault that stays in force keeps its counts. */
function continueHits(
  faults: readonly ActiveFault[],
  before: ReadonlyMap<string, Hit>,
  recorder: LinkRecorder | undefined,
): ReadonlyMap<string, Hit> {
  return new Map(
    faults.map(({ id, params }) => [id, before.get(id) ?? new Hit(id, countsOf(params), recorder)]),
  );
}

/** Gives both directions of a link the effect of these faults. Returns whether one has changed. */
function updateFlows(
  link: Link,
  faults: readonly ActiveFault[],
  hits: ReadonlyMap<string, Hit>,
  timers: TimerQueue,
): boolean {
  const changed = [link.forward, link.back].map((flow) =>
    setJudgement(flow, judgeFlow(faults, flow.flow, flow.base), (id) => hits.get(id) as Hit, timers),
  );
  return changed.includes(true);
}

/** A built-in node answers on the link in the other direction. All others answer on the same connection. */
function roundTripMs({ id, forward, back }: Link, links: ReadonlyMap<string, Link>): number {
  const answers =
    isClientEndpoint(id.from) || back.flow.isStream === true
      ? back
      : links.get(linkName({ from: id.to, to: id.from }))?.forward;
  return delayMsOf(forward) + (answers === undefined ? 0 : delayMsOf(answers));
}

function applyFaults(links: readonly Link[]): Reach {
  for (const link of links) {
    for (const connection of link.connections) connection.applyFaults();
  }
  return { links: links.length, connections: links.reduce((sum, link) => sum + link.connections.size, 0) };
}

function reachOf(fault: string, links: readonly Link[]): Reach {
  const isReached = ({ hits, shaping }: FlowState): boolean =>
    hits.some(({ id }) => id === fault) || shaping?.hit(fault) !== undefined;
  const reached = links.filter(({ forward, back }) => isReached(forward) || isReached(back));
  return {
    links: reached.length,
    connections: reached.reduce((sum, link) => sum + link.connections.size, 0),
  };
}

function viewsOf(hits: ReadonlyMap<string, Hit>): Readonly<Record<string, HitView>> {
  return Object.fromEntries([...hits].map(([id, hit]) => [id, hit.view()]));
}
