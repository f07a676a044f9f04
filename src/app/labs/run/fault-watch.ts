import type { FaultView, HitView, LinkView, NodeView, Snapshot } from '../../../model/snapshot.ts';
import { breaksLinks, faultKinds } from '../../../faults/faults.ts';
import type { CommandEnding } from '../../cli/obstacle.ts';
import type { CommandLine } from '../lab.ts';

/** A fault that a lab injected. */
export interface Injected {
  readonly id: string;
  readonly text: string;
  readonly line: number;
}

const writeCommands = ['put', 'del', 'incr', 'cas', 'edit', 'sql', 'load'];

/** The errors of a request whose node cannot be reached, or cannot reach enough other nodes. */
const unreachedError = /^(unavailable|no-quorum|not-confirmed|not-replicated|node-down|connection-lost)$/;

/**
 * Tracks which faults of a lab had an effect. A fault without one proves nothing, even if all steps passed.
 *
 * Most effects are counted where they happen: the proxy holds back a message with data, or a node's disk fails. A broken
 * link can also keep something from a node although no such message arrives at the proxy:
 *
 *     partition n1/n2 --reset    there is no connection, so n1 cannot even send the next write
 *     partition n1/n2,n3         after `promote n2 --force`, n1 misses only the heartbeats that would depose it
 *
 * For these, the watch gets a snapshot before each command, and compares the two ends of each broken link.
 */
export class FaultWatch {
  readonly #injected = new Map<string, Injected>();
  readonly #effective = new Set<string>();
  /** The links that were broken before the latest command. */
  #brokenLinks: readonly LinkView[] = [];
  /** The nodes that did not run before the latest command. */
  #stoppedNodes: ReadonlySet<string> = new Set();
  /** The node at which the latest command has written. `any`: it does not say. Null: it was no write. */
  #lastWriter: string | null = null;
  #hasBackgroundLoad = false;

  /** Whether `recordSnapshot` has to be called before each command. */
  watchesLinks(): boolean {
    return this.missed().some(({ text }) => breaksLinks(text));
  }

  /** Whether the active faults have to be read before this command, because it may end them. */
  mustLookBefore({ words }: CommandLine): boolean {
    if (this.missed().length === 0) return false;
    const names = [
      'heal',
      'reset',
      'down',
      'restart',
      'kill',
      'stop',
      'expect-exit',
      ...Object.keys(faultKinds),
    ];
    return names.includes(words[0] ?? '');
  }

  /** Reads from a command's document which faults it injected or ended. */
  recordCommand({ line, words }: CommandLine, document: object | null): void {
    const { id, text, changed, healed } = (document ?? {}) as Partial<
      Injected & { changed: boolean; healed: readonly Pick<FaultView, 'id' | 'hit'>[] }
    >;
    if (typeof id === 'string' && /^f\d+$/.test(id) && typeof text === 'string' && changed === true) {
      this.#injected.set(id, { id, text, line });
    }
    for (const one of healed ?? []) this.#recordHits(one);
    this.#recordRequest(words, document ?? {});
  }

  #recordRequest(words: readonly string[], result: CommandEnding & { readonly node?: string }): void {
    const { error } = result.document ?? result;
    if (error !== undefined && unreachedError.test(error.code)) {
      // A link to a node that is down or paused is not what has stopped the request.
      for (const link of this.#brokenLinks) {
        const ends = [link.from, link.to];
        if (ends.includes(String(error.facts['node'])) && !ends.some((end) => this.#stoppedNodes.has(end)))
          this.#credit(link);
      }
    }

    const isWrite = writeCommands.includes(words[0]!) && error === undefined;
    this.#lastWriter = this.#hasBackgroundLoad ? 'any' : isWrite ? (result.node ?? 'any') : null;
    if (words[0] === 'load' && words[1] === 'stop') this.#hasBackgroundLoad = false;
    if (words[0] === 'load' && words.includes('--background')) this.#hasBackgroundLoad = true;
  }

  /** Reads the hits of the active faults, and what the broken links have kept from nodes. Null: no cluster is up. */
  recordSnapshot(snapshot: Snapshot | null): void {
    if (snapshot !== null) {
      for (const fault of snapshot.faults) this.#recordHits(fault);
      for (const link of this.#brokenLinks)
        if (this.#hasBlockedWrite(link, snapshot) || hidesNewLeader(link, snapshot)) this.#credit(link);
    }
    this.#brokenLinks = snapshot?.links.filter(({ state }) => state === 'held' || state === 'reset') ?? [];
    this.#stoppedNodes = new Set(snapshot?.nodes.flatMap(({ id, state }) => (state === 'running' ? [] : id)));
    this.#lastWriter = null;
  }

  #hasBlockedWrite(link: LinkView, snapshot: Snapshot): boolean {
    if (link.state !== 'reset' || this.#lastWriter === null) return false;
    // The node may have caught up if the fault has expired during the command.
    const hasEnded = !snapshot.faults.some(({ id }) => link.faults.includes(id));
    return listWriterPeers(link, snapshot).some(
      ([writer, peer]) =>
        [writer.id, 'any'].includes(this.#lastWriter!) &&
        (hasEnded || peer.replicas.some(({ behind }) => behind !== 0)),
    );
  }

  #credit({ faults }: Pick<LinkView, 'faults'>): void {
    for (const id of faults) this.#effective.add(id);
  }

  #recordHits({ id, hit }: Pick<FaultView, 'id' | 'hit'>): void {
    if (hadEffect(hit)) this.#effective.add(id);
  }

  /**
   * A node sends nothing to a home that it has given up on, so a fault between the two holds back no data. It had an
   * effect all the same: the write went to a stand-in.
   */
  recordDetour({ node, homes }: Detour, links: readonly Pick<LinkView, 'from' | 'to' | 'faults'>[]): void {
    for (const { from, to, faults } of links) {
      const isBetween = (from === node && homes.includes(to)) || (to === node && homes.includes(from));
      if (isBetween) this.#credit({ faults });
    }
  }

  /** Records faults that expired. `unhit`: those without an effect. */
  recordExpired(ids: readonly string[], unhit: readonly string[]): void {
    for (const id of ids) if (!unhit.includes(id)) this.#effective.add(id);
  }

  missed(): readonly Injected[] {
    return [...this.#injected.values()].filter(({ id }) => !this.#effective.has(id));
  }
}

/** Whether one end of the link leads an epoch that the other end does not know. Other modes have no epochs. */
function hidesNewLeader(link: LinkView, snapshot: Snapshot): boolean {
  const epochsOf = ({ replicas }: NodeView): string =>
    replicas
      .map((replica) => (replica as { readonly epoch?: { readonly text: string } | null }).epoch?.text)
      .join();
  return listWriterPeers(link, snapshot).some(
    ([writer, peer]) => peer.role !== null && epochsOf(writer) !== epochsOf(peer),
  );
}

/** Each end of a link that takes writes, with the other end if that runs. The direction of a link depends on the engine. */
function listWriterPeers(
  { from, to }: LinkView,
  { nodes, health }: Snapshot,
): readonly (readonly [NodeView, NodeView])[] {
  const [a, b] = nodes.filter(({ id, state }) => (id === from || id === to) && state === 'running');
  if (a === undefined || b === undefined) return [];
  const pairs = [
    [a, b],
    [b, a],
  ] as const;
  return pairs.filter(([{ id }]) => health.shards.some(({ writers }) => writers.includes(id)));
}

/** A write that `node` gave to stand-ins instead of these homes. */
interface Detour {
  readonly node: string;
  readonly homes: readonly string[];
}

/** Null if the command was no write with stand-ins. */
export function findDetour(document: object | null): Detour | null {
  const { node, standIns = [] } = (document ?? {}) as {
    readonly node?: string;
    readonly standIns?: readonly { readonly home: string }[];
  };
  return node === undefined || standIns.length === 0
    ? null
    : { node, homes: standIns.map(({ home }) => home) };
}

function hadEffect(hit: HitView): boolean {
  if (hit.counts['fired'] === 1) return true;
  const onLinks = Object.keys(hit.byClass).length > 0 || hit.bytes > 0 || hit.connections > 0;
  // A poll begins an election, so a fault that hit one has kept a node out of that election.
  const hitElection = (hit.byClass['poll'] ?? 0) > 0;
  return onLinks ? hit.payload > 0 || hitElection : Object.values(hit.counts).some((count) => count > 0);
}
