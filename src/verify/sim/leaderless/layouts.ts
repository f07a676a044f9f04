import { firstLayout, type Configuration } from '../../../replication/layout.ts';
import { Ring } from '../../../replication/leaderless/ring.ts';
import { leaderlessSettings, type LeaderlessSettings } from '../../../replication/leaderless/settings.ts';
import type { World } from '../world.ts';

/** All configurations that the nodes of a run were told. */
export class Layouts {
  settings!: LeaderlessSettings;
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

  get number(): number {
    return this.#rings.length;
  }

  /** The rings from this number of a layout to the newest. */
  since(number: number): readonly Ring[] {
    return this.#rings.slice(Math.max(0, number - 1));
  }

  announce(changes: Partial<Configuration>): void {
    const { options, layout } = { ...this.#world.configuration!, ...changes };
    this.settings = leaderlessSettings(options, this.#world.options.nodes);
    this.wasSloppy ||= this.settings.sloppy;
    if (layout.number > this.number) this.#rings.push(new Ring(layout, this.settings));
    this.#world.configure({ options: { n: String(this.settings.n), ...options }, layout });
  }
}
