import { valueIn, type OkAnswer } from '../../../src/cluster/client/node-connection.ts';
import { parseLatency } from '../../../src/model/latency.ts';
import { parseRegions, type Dealt, type LatencyMatrix } from '../../../src/model/regions.ts';
import type { ChangeTraffic, MultiLeaderStatus } from '../../../src/replication/multi-leader/status.ts';
import type { NodeId } from '../../../src/replication/node-id.ts';
import type { ModeOptions } from '../../../src/replication/protocol.ts';
import type { Request, Op, Outcome } from '../../../src/replication/requests/request.ts';
import { createMemoryStore } from '../../../src/verify/sim/memory-store.ts';
import { RegionOperator } from '../../../src/verify/sim/multi-leader/operator.ts';
import { multiLeaderTrial } from '../../../src/verify/sim/multi-leader/trial.ts';
import { World } from '../../../src/verify/sim/world.ts';

/** A simulated cluster without random faults. `regions`: as for `up`, or a number of leaders. */
export class QuietWorld {
  readonly world: World<MultiLeaderStatus>;
  readonly operator: RegionOperator;

  constructor(regions: number | string, modeOptions: ModeOptions = {}) {
    const text =
      typeof regions === 'string' ? regions : Array.from({ length: regions }, (_, i) => `r${i}`).join();
    const { nodes, names, of } = parseRegions(text, null, 1) as Dealt;
    this.world = new World(
      {
        seed: 1,
        nodes,
        modeOptions,
        regions: { of, latencyMs: parseLatency('10ms', names) as LatencyMatrix },
        network: { latencyMs: [1, 1], loss: 0, duplicate: 0, reorder: 0, backoffMs: [50, 50] },
        node: { dispatchMs: [0, 0], commitMs: [0, 0], batch: [64, 64] },
      },
      { mode: multiLeaderTrial.mode, disk: createMemoryStore },
    );
    this.operator = new RegionOperator(this.world);
    for (const id of nodes) this.world.start(id);
    this.operator.begin();
    this.pass();
  }

  /** Lets virtual time pass. */
  pass(ms = 500): void {
    this.world.run(this.world.clock.now + ms);
  }

  ask(node: NodeId, op: Op, parts: Omit<Request, 'op'> = {}): Outcome {
    return this.askAtOnce(node, [{ op, ...parts }])[0]!;
  }

  /** Up to 64 requests share a turn. */
  askAtOnce(node: NodeId, requests: readonly Request[]): readonly (Outcome | null)[] {
    const answers: (Outcome | null)[] = [];
    for (const request of requests)
      this.world.node(node).request(
        this.world.expectReply(node, (one) => answers.push(one)),
        request,
      );
    this.world.run(this.world.clock.now + 10_000, () => answers.length === requests.length);
    return answers;
  }

  put(node: NodeId, key: string, value: string): Outcome {
    return this.ask(node, { kind: 'put', key, value });
  }

  get(node: NodeId, key: string): string | null {
    return valueIn(this.ask(node, { kind: 'get', key }) as OkAnswer);
  }

  status(node: NodeId): MultiLeaderStatus {
    return this.world.node(node).status!;
  }

  sum(name: keyof ChangeTraffic): number {
    return this.world.ids.reduce((sum, id) => sum + this.status(id).traffic[name], 0);
  }

  /** Runs `work` while no region has contact with another, and then lets them exchange their changes. */
  apart(work: () => void): void {
    this.operator.set({ offline: this.world.ids.join() });
    work();
    this.pass();
    this.operator.set({ offline: 'none' });
    this.pass(2000);
  }
}
