import type { StatusDependencies } from '../../../../src/cluster/supervisor/status/status.ts';
import { noAddressConnections } from '../../../../src/model/address.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import type { NodeState } from '../../../../src/replication/status/observer.ts';
import { singleLeader } from '../../../../src/replication/single-leader/mode.ts';
import { epochOf, statusOf } from '../../../replication/single-leader/statuses.ts';
import { observations, observed } from '../observed.ts';

/** The parts of a supervisor that a snapshot reads. Its one node leads, and has answered the latest round. */
export function createWorld() {
  const n1 = observed('n1', statusOf([[epochOf(1, 'n1'), 9]], { role: 'leader' }));
  const process = { silentSince: () => null } as { silentSince(): number | null };
  const state = {
    nodeState: 'running' as NodeState,
    phase: 'ready' as Snapshot['phase'],
    event: 0,
    rounds: 0,
    hasProxy: true,
    process: process as typeof process | null,
    /** The process that the latest round has probed. */
    probed: process,
    reports: new Map([['n1', n1.report!]]),
    seenAt: 0,
    recorded: [] as Snapshot[],
    listeners: new Set<{ readonly call: () => void }>(),
  };
  const listen = (call: () => void) => {
    const listener = { call };
    state.listeners.add(listener);
    return () => state.listeners.delete(listener);
  };
  const roundOf = (seq: number) => ({
    seq,
    reports: state.reports,
    processes: new Map([['n1', state.probed]]),
    timedOut: new Set(state.reports.has('n1') ? [] : ['n1']),
  });
  const counters = { links: [], addressConnections: noAddressConnections };
  const world = {
    spec: { name: 'c1', mode: 'single-leader', engine: 'replab' },
    kind: { descriptor: singleLeader },
    observer: singleLeader.observe({ shards: 1, options: { sync: 'none' }, replaced: [] }),
    get nodes() {
      return [{ id: 'n1', state: state.nodeState, endedBy: null, disk: n1.disk, process: state.process }];
    },
    sampler: {
      get latest() {
        return roundOf(state.rounds);
      },
      fresh: () => Promise.resolve(roundOf((state.rounds += 1))),
      seenAt: () => state.seenAt,
      watch: listen,
    },
    events: {
      get last() {
        return state.event;
      },
      subscribe: listen,
    },
    proxy: {
      counters: () => (state.hasProxy ? Promise.resolve(counters) : Promise.reject(new Error('no proxy'))),
    },
    recorder: { offer: (snapshot: Snapshot) => state.recorded.push(snapshot) },
    addresses: { view: () => observations([n1]).entrances },
    faults: { views: () => [] },
    ports: {},
    roster: { hubs: {} },
    phase: () => state.phase,
    nowMs: () => 0,
  };
  const wake = (): void => state.listeners.forEach(({ call }) => call());
  return { world: world as unknown as StatusDependencies, state, wake };
}
