/** What sentences and buttons need to know about a frame: who runs, who leads, and who can reach whom. */
import { connectivityOf } from '../../faults/connectivity.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { Frame } from './recording.ts';
import { countQuorum, readSetting, type Setup } from './setup.ts';

export function listRunning({ snapshot }: Frame): readonly NodeId[] {
  return snapshot.nodes.filter(({ state }) => state === 'running').map(({ id }) => id);
}

export function listDown({ snapshot }: Frame): readonly NodeId[] {
  return snapshot.nodes.filter(({ state }) => state !== 'running').map(({ id }) => id);
}

/** The running nodes that believe that they lead. Of two single leaders, the one with the newer epoch comes first. */
export function listLeaders({ snapshot }: Frame): readonly NodeId[] {
  const leaders = snapshot.nodes.filter(({ state, role }) => state === 'running' && role === 'leader');
  const [newest] = snapshot.health.shards[0]!.writers;
  return leaders.map(({ id }) => id).toSorted((a, b) => Number(b === newest) - Number(a === newest));
}

/** The other running nodes with which this one can exchange messages in both directions. */
function listReachable(frame: Frame, node: NodeId): readonly NodeId[] {
  const { cutBy } = connectivityOf(frame.snapshot);
  return listRunning(frame).filter(
    (id) => id !== node && cutBy(node, id).length + cutBy(id, node).length === 0,
  );
}

/** The followers that run, if none of them reaches a leader. Under manual failover, they wait for a promotion. */
export function listOrphans(frame: Frame): readonly NodeId[] {
  const leaders = listLeaders(frame);
  const followers = listRunning(frame).filter((id) => !leaders.includes(id));
  const isLed = leaders.some((leader) => listReachable(frame, leader).some((id) => followers.includes(id)));
  return isLed ? [] : followers;
}

/** The values of the running nodes, if they all have the same. Null if they differ, or if no node runs. */
export function findCommonValues(frame: Frame): readonly string[] | null {
  const held = listRunning(frame).map((id) => frame.data[id]!.values);
  return new Set(held.map((values) => JSON.stringify(values))).size === 1 ? held[0]! : null;
}

/** The nodes that cannot complete a write or a read, because they reach too few replicas for a quorum or for `--sync`. */
export function listBlocked(setup: Setup, frame: Frame): readonly NodeId[] {
  const coordinators = setup.mode === 'leaderless' ? listRunning(frame) : listLeaders(frame);
  return coordinators.filter((id) => 1 + listReachable(frame, id).length < countNeededReplicas(setup));
}

function countNeededReplicas(setup: Setup): number {
  if (setup.mode === 'leaderless') return Math.max(countQuorum(setup, 'w'), countQuorum(setup, 'r'));
  const bySync: Readonly<Record<string, number>> = {
    1: 2,
    majority: Math.floor(setup.nodes / 2) + 1,
    all: setup.nodes,
  };
  return bySync[readSetting(setup, 'sync') ?? 'none'] ?? 1;
}
