/**
 * A flow is the traffic from one endpoint to another, such as from n1 to n2. This file tells what the faults in force
 * do to a flow. It also keeps the state that all connections of a flow share: under a bandwidth limit of 20 KB/s from
 * n1 to n2, all three lanes together get 20 KB/s.
 */
import { linkName } from '../../model/link-endpoint.ts';
import { BandwidthGate } from '../../faults/bandwidth.ts';
import type { Flow } from '../../faults/fault.ts';
import type { Judgement } from '../../faults/faults.ts';
import type { SharedFlow } from '../../faults/traffic-shaper.ts';
import type { FlowShape } from '../../faults/shape.ts';
import type { Rng } from '../../lib/rng.ts';
import type { SimConnection } from './connection.ts';
import type { Scheduler } from './scheduler.ts';

export class Flows {
  readonly #judge: (flow: Flow) => Judgement;
  readonly #clock: Scheduler;
  readonly #rng: Rng;
  readonly #shapings = new Map<string, FlowShaping>();

  constructor(judge: (flow: Flow) => Judgement, clock: Scheduler, rng: Rng) {
    this.#judge = judge;
    this.#clock = clock;
    this.#rng = rng;
  }

  /** Whether the flow passes, is held or is reset, and its `shape`: the delays, losses and limits on it. */
  judge(flow: Flow): Judgement {
    return this.#judge(flow);
  }

  /** Null if the flow has no shape. The state starts afresh whenever other faults shape the flow. */
  shaping(flow: Flow): FlowShaping | null {
    const { shape } = this.judge(flow);
    if (shape.length === 0) return null;
    const name = nameFlow(flow);
    let shaping = this.#shapings.get(name);
    if (shaping === undefined || !sameFaults(shaping.shape, shape)) {
      const rng = this.#rng.fork(`${shape.map(({ by }) => by).join(' ')} on ${name}`);
      shaping = new FlowShaping(shape, rng, this.#clock);
      this.#shapings.set(name, shaping);
    }
    return shaping;
  }
}

/** The flow to which the frames of a connection belong. */
export function flowOf({ sender, to }: SimConnection): Flow {
  return { from: sender.node, to, direction: 'forward' };
}

function nameFlow(flow: Flow): string {
  return `${linkName(flow)} ${flow.direction}`;
}

function sameFaults(a: FlowShape, b: FlowShape): boolean {
  return a.length === b.length && a.every(({ by }, at) => by === b[at]!.by);
}

/** The bandwidth and the random stream that the connections of one flow share. */
class FlowShaping implements SharedFlow {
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
