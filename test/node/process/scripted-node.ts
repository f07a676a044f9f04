import { onTestFinished } from 'vitest';
import { password } from './resp-client.ts';
import { normalConditions } from '../../../src/faults/conditions.ts';
import type { NodeInit } from '../../../src/node/process/ipc.ts';
import { Machine } from '../../../src/node/process/machine.ts';
import { RunningNode } from '../../../src/node/process/node.ts';
import { diskOf } from '../../../src/replication/node-id.ts';
import { zeroEpoch, zeroPosition, type Position } from '../../../src/replication/log/position.ts';
import type { SingleLeaderStatus } from '../../../src/replication/single-leader/status.ts';
import type { Accepted } from '../../../src/replication/requests/accepted.ts';
import type { RunnableMode } from '../../../src/replication/mode.ts';
import type { Effect, Input } from '../../../src/replication/protocol.ts';
import type { Outcome, Request, RequestId, Result } from '../../../src/replication/requests/request.ts';
import { singleLeader } from '../../../src/replication/single-leader/mode.ts';
import { createMemoryStore, type MemoryStore } from '../../../src/verify/sim/memory-store.ts';
import { runnableModes } from '../../../src/replication/replicas.ts';
import type { TraceEvent } from '../../../src/replication/events/event.ts';

const firstEpoch = { number: 1, disk: diskOf('n1') };

export function initOf(changes: Partial<NodeInit> = {}): NodeInit {
  return {
    type: 'init',
    cluster: 'c1',
    token: 'secret',
    password,
    storeOwner: 'owner-of-the-test',
    self: 'n1',
    members: ['n1'],
    disk: diskOf('n1'),
    shards: 1,
    dir: '/nowhere',
    mode: 'single-leader',
    options: {},
    durability: 'normal',
    peers: {},
    clientPorts: { n1: 41_001, n2: 41_002 },
    conditions: normalConditions,
    ...changes,
  };
}

/** Starts a node of `mode` over a memory store. Ends with the test. */
export async function startNode(mode: RunnableMode, changes: Partial<NodeInit> = {}) {
  const traces: TraceEvent[] = [];
  const stores = Array.from({ length: changes.shards ?? 1 }, () =>
    createMemoryStore(changes.disk ?? diskOf('n1')),
  );
  const [store] = stores as [MemoryStore];
  const onTrace = (events: readonly TraceEvent[]): boolean => traces.push(...events) > 0;
  const node = new RunningNode(initOf(changes), {
    stores,
    mode,
    machine: new Machine(),
    onTrace,
    onShutDown: () => {},
  });
  const ports = await node.start();
  let stopped: Promise<void> | null = null;
  const stop = async (): Promise<void> => (stopped ??= node.stop());
  onTestFinished(stop);
  return { node, store, stores, traces, stop, ...ports };
}

/** A node alone in its cluster, which it leads, in every shard. */
export async function lonelyLeader(changes: Partial<NodeInit> = {}) {
  const started = await startNode(runnableModes['single-leader'], changes);
  for (const shard of started.stores.keys()) {
    const { promise, resolve } = Promise.withResolvers<Outcome>();
    started.node.operate({ kind: 'promote', epoch: firstEpoch }, resolve, shard);
    await promise;
  }
  return started;
}

export interface Asked {
  readonly id: RequestId;
  readonly request: Request;
}

/** The reaction of a scripted replica to a request: it answers at once, or holds the request until `answer`. */
export type Script = (asked: Asked) => Outcome | 'hold';

/** A node whose replica does as told. `keepsOrder`: see `Mode`. */
export async function scriptedNode(
  script: Script,
  changes: Partial<NodeInit> = {},
  { keepsOrder }: Pick<RunnableMode, 'keepsOrder'> = singleLeader,
  status: Partial<SingleLeaderStatus> = {},
) {
  const asked: Asked[] = [];
  const inputs: Input[] = [];
  let due: Effect[] = [];
  const mode: RunnableMode = {
    ...singleLeader,
    accepted: everything,
    keepsOrder,
    create: () => ({
      step(input) {
        inputs.push(input);
        const effects = due;
        due = [];
        if (input.type !== 'request') return effects;
        asked.push(input);
        const outcome = script(input);
        return outcome === 'hold' ? effects : [...effects, { type: 'reply', id: input.id, outcome }];
      },
      status: () => ({ ...idleStatus, ...status }),
    }),
  };
  const started = await startNode(mode, changes);
  return {
    ...started,
    asked,
    inputs,
    /** Answers a held request. */
    answer(id: RequestId, outcome: Outcome): void {
      due.push({ type: 'reply', id, outcome });
      started.node.operate({ kind: 'set', settings: {} }, () => undefined);
    },
  };
}

/** A script can answer every request. */
const everything: Accepted = {
  operations: [...singleLeader.accepted.operations, 'versions', 'scan-versions'],
  parts: [...singleLeader.accepted.parts, 'level', 'replicas', 'context'],
};

const positionOf = (index: number): Position => ({ epoch: firstEpoch, index });

export function okOf(result: Result, index = 1, copies = 1): Outcome {
  return { type: 'ok', at: positionOf(index), copies, result };
}

const idleStatus: SingleLeaderStatus = {
  role: 'follower',
  epoch: zeroEpoch,
  leader: null,
  received: zeroPosition,
  durable: zeroPosition,
  applied: zeroPosition,
  committed: zeroPosition,
  acknowledged: [],
  discarded: [],
  chain: 0,
  base: zeroPosition,
  epochs: [],
  logBytes: 0,
  digest: { kind: 'rows', at: zeroPosition, value: 0 },
  keys: 0,
  suspects: [],
  stopped: null,
  rewinding: false,
  keptOut: false,
  hasSubset: false,
  halt: null,
  openTransactions: 0,
  settings: {},
  settingsAt: 0,
  pending: 0,
  degraded: false,
  disk: 1,
  voted: zeroPosition.epoch,
  membership: { members: ['n1', 'n2', 'n3'], joining: [], voters: [1, 2, 3] },
  established: false,
  lease: null,
  candidate: false,
  rival: null,
  takeover: null,
  copy: null,
  holding: false,
  followers: [],
};
