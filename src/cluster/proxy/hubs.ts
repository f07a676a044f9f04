import { assert } from '../../lib/assert.ts';
import { clientPlace, linkName } from '../../model/place.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { Hub } from './hub.ts';
import { createLink, type Link, type LinkDependencies } from './link.ts';

/** The hubs of all nodes, and the processes by which they know a caller. */
export class Hubs {
  readonly #links: ReadonlyMap<string, Link>;
  readonly #processes = new Map<NodeId, readonly number[]>();
  /** `loop` carries the calls of a node to itself. No fault acts on it, and no snapshot shows it. */
  readonly #open = new Map<NodeId, { readonly loop: Link; readonly hubs: readonly Hub[] }>();

  constructor(links: ReadonlyMap<string, Link>) {
    this.#links = links;
  }

  async open(
    to: NodeId,
    services: readonly string[],
    shared: LinkDependencies,
    wanted: Readonly<Record<string, number>> = {},
  ): Promise<Record<string, number>> {
    assert(!this.#open.has(to), 'the hubs of a node are opened once', { to });
    const loop = createLink({ from: to, to, isStream: true }, shared);
    const linkFrom = (caller: NodeId | null): Link | null =>
      caller === to ? loop : (this.#links.get(linkName({ from: caller ?? clientPlace, to })) ?? null);
    const hubs = services.map((service) => new Hub({ service, processes: this.#processes, linkFrom }));
    this.#open.set(to, { loop, hubs });
    const ports = await Promise.all(
      hubs.map((hub, at) => hub.listen(wanted[services[at]!] ?? 0).catch(() => hub.listen(0))),
    );
    return Object.fromEntries(services.map((service, at) => [service, ports[at]!]));
  }

  identify(node: NodeId, pids: readonly number[]): void {
    if (pids.length === 0) this.#processes.delete(node);
    else this.#processes.set(node, pids);
  }

  /** Closes the hubs of one node, or of all nodes. */
  async close(only?: NodeId): Promise<void> {
    const closing = [...this.#open].filter(([node]) => (only ?? node) === node);
    for (const [node] of closing) this.#open.delete(node);
    await Promise.all(closing.flatMap(([, { loop, hubs }]) => [loop, ...hubs].map((one) => one.close())));
  }
}
