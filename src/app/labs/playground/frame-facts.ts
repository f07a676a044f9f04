/** What sentences and buttons need to know about a frame: who runs, who leads, and who can reach whom. */
import { connectivityOf } from '../../../faults/connectivity.ts';
import { formatPosition, type Position } from '../../../replication/log/position.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { majorityOf } from '../../../replication/quorum.ts';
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
  const { reaches } = connectivityOf(frame.snapshot);
  return listRunning(frame).filter((id) => id !== node && reaches(node, id));
}

/**
 * True if the followers of a single leader have lost it: it is down, or it reaches none of them while they form a majority.
 * Under manual failover, they then wait for a promotion.
 */
export function lacksLeader(setup: Setup, frame: Frame): boolean {
  const leaders = listLeaders(frame);
  const followers = listRunning(frame).filter((id) => !leaders.includes(id));
  if (setup.mode !== 'single-leader' || followers.length === 0) return false;
  if (leaders.length === 0) return true;

  const groups = followers.map((id) => [id, ...listReachable(frame, id)]);
  const isLed = groups.some((group) => group.some((id) => leaders.includes(id)));
  return !isLed && groups.some((group) => group.length >= majorityOf(setup.nodes));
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
    majority: majorityOf(setup.nodes),
    all: setup.nodes,
  };
  return bySync[readSetting(setup, 'sync') ?? 'none'] ?? 1;
}

export function hasWrite({ data }: Frame, node: NodeId, at: Position): boolean {
  return data[node]!.log.some((cell) => cell.at === formatPosition(at));
}
