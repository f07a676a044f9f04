import { linkName } from '../../model/link-endpoint.ts';
import { BandwidthGate } from '../../faults/bandwidth.ts';
import type { Flow } from '../../faults/fault.ts';
import type { Judgement } from '../../faults/faults.ts';
import type { SharedFlow } from '../../faults/traffic-shaper.ts';
import type { FlowShape } from '../../faults/shape.ts';
import type { Rng } from '../../lib/rng.ts';
import type { SimConnection } from './connection.ts';
import type { Scheduler } from './scheduler.ts';

/** Decides what the faults in force do to each flow, and keeps the bandwidth that the connections of a flow share. */
export class Flows {
  readonly #judge: (flow: Flow) => Judgement;
  readonly #clock: Scheduler;
  readonly #rng: Rng;
  readonly #conduits = new Map<string, SimConduit>();

  constructor(judge: (flow: Flow) => Judgement, clock: Scheduler, rng: Rng) {
    this.#judge = judge;
    this.#clock = clock;
    this.#rng = rng;
  }

  of(flow: Flow): Judgement {
    return this.#judge(flow);
  }

  /** Null: no fault shapes this flow. */
  conduit(flow: Flow): SimConduit | null {
    const { shape } = this.of(flow);
    if (shape.length === 0) return null;
    const name = nameOf(flow);
    let conduit = this.#conduits.get(name);
    if (conduit === undefined || !sameFaults(conduit.shape, shape)) {
      const rng = this.#rng.fork(`${shape.map(({ by }) => by).join(' ')} on ${name}`);
      conduit = new SimConduit(shape, rng, this.#clock);
      this.#conduits.set(name, conduit);
    }
    return conduit;
  }
}

/** The flow to which the frames of a connection belong. */
export function flowOf({ sender, to }: SimConnection): Flow {
  return { from: sender.node, to, direction: 'forward' };
}

function nameOf(flow: Flow): string {
  return `${linkName(flow)} ${flow.direction}`;
}

function sameFaults(a: FlowShape, b: FlowShape): boolean {
  return a.length === b.length && a.every(({ by }, at) => by === b[at]!.by);
}

/** The effect of faults on one flow, in virtual time. */
class SimConduit implements SharedFlow {
  readonly shape: FlowShape;
  readonly gate: BandwidthGate;
  readonly rng: Rng;
  readonly #clock: Scheduler;
  #serving = false;
  #wakeAt = Infinity;

  constructor(shape: FlowShape, rng: Rng, clock: Scheduler) {
    this.shape = shape;
    this.gate = new BandwidthGate(shape);
    this.rng = rng;
    this.#clock = clock;
  }

  /** Lets frames pass as far as the bandwidth allows now, and sets a timer for the others. */
  serve(): void {
    if (this.#serving) return;
    this.#serving = true;
    const next = this.gate.serve(this.#clock.now);
    this.#serving = false;
    if (next === null || next >= this.#wakeAt) return;
    this.#wakeAt = next;
    this.#clock.after(Math.max(0, next - this.#clock.now), () => {
      if (this.#wakeAt === next) this.#wakeAt = Infinity;
      this.serve();
    });
  }
}
