/** A simulated cluster without random faults, observed as the supervisor observes a real one. */
import { formatFault } from '../../../faults/faults.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { builtInEngine } from '../../../model/spec.ts';
import { firstLayout } from '../../../replication/layout.ts';
import type { RunnableMode } from '../../../replication/mode.ts';
import { runnableModes } from '../../../replication/replicas.ts';
import type { Observer } from '../../../replication/status/observer.ts';
import { buildSnapshot, type NodeObservation } from '../../../snapshot/build-snapshot.ts';
import { createMemoryStore } from '../../../verify/sim/memory-store.ts';
import type { SimNode } from '../../../verify/sim/node.ts';
import { World } from '../../../verify/sim/world.ts';
import { listNodes, listOptions, type Setup } from './setup.ts';
import { linkMs } from './traffic.ts';

export class PlayCluster {
  readonly mode: RunnableMode;
  readonly world: World;
  readonly observer: Observer;

  /** Its nodes are still down. */
  constructor(setup: Setup) {
    const nodes = listNodes(setup);
    const options = listOptions(setup);
    const mode = runnableModes[setup.mode] as RunnableMode;
    // A story has only plain values, so multi-leader replicas need neither Yjs nor a conflict handler.
    this.mode = { ...mode, create: (boot) => mode.create({ ...boot, tools: { handler: null } }) };
    this.world = new World(
      {
        seed: 'playground',
        nodes,
        modeOptions: options,
        network: { latencyMs: [linkMs, linkMs], loss: 0, duplicate: 0, reorder: 0, backoffMs: [50, 50] },
        node: { dispatchMs: [0, 0], commitMs: [0, 0], batch: [256, 256] },
      },
      { mode: this.mode, disk: createMemoryStore },
    );
    if (setup.mode !== 'single-leader') this.world.configure({ options, layout: firstLayout(nodes) });
    const readConfiguration = () => this.world.configuration ?? undefined;
    this.observer = mode.observe({ shards: 1, options, readConfiguration, replaced: [] });
  }

  /** Probes all nodes, and returns what `replab status --json` would print. */
  takeSnapshot(): Snapshot {
    const { world, observer } = this;
    const nowMs = world.clock.now;
    const nodes = [...world.nodes.values()].map(observeNode);
    const seen = nodes.map(({ id, disk, state }) => {
      const { status } = world.node(id);
      return { id, disk, state, replicas: status === null ? null : [status], isAudited: true };
    });
    observer.note(
      seen.flatMap(({ id, disk, replicas }) =>
        replicas === null ? [] : { id, disk, replicas, atMs: [nowMs] },
      ),
    );

    const hit = { byClass: {}, payload: 0, bytes: 0, connections: 0, counts: {} };
    return buildSnapshot({
      cluster: 'playground',
      mode: this.mode.name,
      engine: builtInEngine,
      seq: 0,
      events: 0,
      tMs: nowMs,
      nowMs,
      phase: 'ready',
      nodes,
      report: observer.report(seen, nowMs),
      fields: this.mode.fields,
      entrances: { addresses: [] },
      links: [],
      faults: world.faults.map(({ id, params }) => {
        return { id, kind: params.kind, text: formatFault(params), params, sinceMs: 0, untilMs: null, hit };
      }),
    });
  }
}

/** A simulated node has no process and no ports, and answers every probe at once. */
function observeNode({ id, disk, boot }: SimNode): NodeObservation {
  return {
    id,
    disk,
    state: boot === null ? 'killed' : 'running',
    report: boot === null ? null : { boot, memory: null, clockErrorMs: null, waiting: null, dropped: null },
    endedBy: null,
    pid: null,
    region: null,
    clientPort: null,
    clientPortAt: {},
    directPort: null,
    seenAt: null,
    silentSince: null,
    hasTimedOut: false,
  };
}
