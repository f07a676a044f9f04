/**
 * Remembers every layout of a leaderless run. A layout says which nodes form the ring. Layouts are numbered from 1, and
 * adding or removing a node passes through several. A node may still use an older one, so the rules need them all.
 */
import { firstLayout, type Configuration } from '../../../replication/layout.ts';
import { Ring } from '../../../replication/leaderless/ring.ts';
import { leaderlessSettings, type LeaderlessSettings } from '../../../replication/leaderless/settings.ts';
import type { World } from '../world.ts';

export class Layouts {
  /** The settings in force. */
  settings!: LeaderlessSettings;
  /** True if sloppy quorums were on at any time. */
  wasSloppy = false;
  readonly #world: World;
  readonly #rings: Ring[] = [];

  constructor(world: World) {
    const { modeOptions: options, nodes, regions } = world.options;
    this.#world = world;
    this.announce({ options, layout: firstLayout(nodes, regions?.of) });
  }

  get newest(): Ring {
    return this.#rings.at(-1)!;
  }

  /** The number of the newest layout. */
  get number(): number {
    return this.#rings.length;
  }

  /** The rings from the layout with this number to the newest. */
  since(number: number): readonly Ring[] {
    return this.#rings.slice(Math.max(0, number - 1));
  }

  /** Sends new options or a new layout to all nodes. */
  announce(changes: Partial<Configuration>): void {
    const { options, layout } = { ...this.#world.configuration!, ...changes };
    this.settings = leaderlessSettings(options, this.#world.options.nodes);
    this.wasSloppy ||= this.settings.sloppy;
    if (layout.number > this.number) this.#rings.push(new Ring(layout, this.settings));

    // `n` is always sent, so that a default does not change with the number of nodes.
    this.#world.configure({ options: { n: String(this.settings.n), ...options }, layout });
  }
}
