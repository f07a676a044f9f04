// `watch` on a simulated cluster under a load, and a record of the writes that owes nothing to replab's observers:
// it comes from the answers to clients, and from reading the disks.
import { PlayCluster } from '../../../src/app/labs/playground/cluster.ts';
import type { PlayCommand } from '../../../src/app/labs/playground/command.ts';
import { readData } from '../../../src/app/labs/playground/disks.ts';
import { PlayOperator } from '../../../src/app/labs/playground/operator.ts';
import type { Setup } from '../../../src/app/labs/playground/setup.ts';
import { Traffic } from '../../../src/app/labs/playground/traffic.ts';
import { lineText } from '../../../src/app/text/line.ts';
import type { ScreenModel } from '../../../src/app/watch/model.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { told } from './story.ts';

export const probeMs = 200;

export interface Write {
  readonly key: string;
  readonly value: string;
  readonly sentMs: number;
  acknowledgedMs: number | null;
  /** The values of writes that may replace it, because their nodes knew of it. */
  readonly successors: string[];
}

export class SimulatedWatch {
  readonly cluster: PlayCluster;
  readonly writes: Write[] = [];
  snapshot: Snapshot;
  readonly #setup: Setup;
  readonly #operator: PlayOperator;
  readonly #model: ScreenModel;

  constructor(setup: Setup) {
    this.#setup = setup;
    this.cluster = new PlayCluster(setup);
    const { world, mode, observer } = this.cluster;
    this.#operator = new PlayOperator(this.cluster, new Traffic(world, mode, () => false));
    world.watchers.push({
      turned({ node, effects }) {
        for (const effect of effects)
          if (effect.type === 'trace')
            observer.noteEvent?.({ ...effect.event, node: node.id, tMs: world.clock.now });
      },
    });
    this.#operator.startCluster();
    world.run(2000);
    this.snapshot = this.cluster.takeSnapshot();
    this.#model = told([this.snapshot], { view: 'map', size: { columns: 120, rows: 30 } });
    this.#model.press('d');
  }

  get nowMs(): number {
    return this.cluster.world.clock.now;
  }

  get running(): readonly string[] {
    return this.cluster.world.ids.filter((id) => this.cluster.world.node(id).state !== 'down');
  }

  run(command: PlayCommand): void {
    this.#operator.carryOut(command, 0, () => {});
  }

  put(key: string, node: string): void {
    const write: Write = {
      key,
      value: `v${this.writes.length}`,
      sentMs: this.nowMs,
      acknowledgedMs: null,
      successors: [],
    };
    for (const earlier of this.writes.filter((one) => one.key === key)) {
      // A leaderless write first reads a quorum, and replaces what it finds. That read may wait until a cut has healed.
      const { mode, options } = this.#setup;
      // With `detection=sync`, a write waits likewise, and is made only after its node has all others of the key.
      const readsFirst =
        (mode === 'leaderless' && options['versions'] !== 'lww') || options['detection'] === 'sync';
      // A node with a full disk forwards the write to one that may know more.
      const isForwarded = mode === 'leaderless' && this.cluster.world.node(node).conditions.diskFull;
      if (readsFirst || isForwarded || this.has(node, earlier)) earlier.successors.push(write.value);
      if (readsFirst && earlier.acknowledgedMs === null) write.successors.push(earlier.value);
    }
    this.writes.push(write);

    const { world } = this.cluster;
    const id = world.expectReply(node, (outcome) => {
      if (outcome?.type === 'ok') write.acknowledgedMs = this.nowMs;
    });
    world.node(node).request(id, { op: { kind: 'put', key, value: write.value } });
  }

  /** Also works for the disk of a node that is down. */
  has(node: string, { key, value, successors }: Write): boolean {
    const { world } = this.cluster;
    const { values } = readData[this.#setup.mode](world.node(node).store, key, world);
    return values
      .flatMap((shown) => shown.split('/'))
      .some((one) => one === value || successors.includes(one));
  }

  /** Lets the time pass until the next round of probes, and returns its headline and its view. Ink would take too long to draw each frame. */
  probe(): readonly string[] {
    this.cluster.world.run(this.nowMs + probeMs);
    this.snapshot = this.cluster.takeSnapshot();
    this.#model.receive(this.snapshot, this.nowMs);
    const { headline, body } = this.#model.frame();
    return [` ${headline.text}`, ...body.lines.map(lineText)];
  }
}
