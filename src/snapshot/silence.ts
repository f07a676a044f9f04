/**
 * A busy node is not a dead one. While the leader n1 runs one long SQL statement, it misses the probes, and the observer
 * of the mode sees only followers: "no leader: writes are refused", with the advice `promote n2`.
 *
 * This file decides when a missing answer proves nothing. Such a node is *silent*. The snapshot then says "n1 has not
 * answered for 3s" instead, and commands that decide wait for the node (`cluster/client/await-answers.ts`).
 */
import { connectivityOf } from '../faults/connectivity.ts';
import { decodeAdvice } from '../lib/advice.ts';
import type { NodeView, Snapshot } from '../model/snapshot.ts';
import type { NodeId } from '../replication/node-id.ts';
import type { ReportedFinding, ShardReport } from '../replication/status/observer.ts';

type PlacedNode = Pick<NodeView, 'id' | 'region' | 'isSilent'>;

/** An attached server has no process that replab could see end. After this long without an answer it counts as down. */
const attachedPatienceMs = 10_000;

/** Redis replies with this error to every command while a long script runs. */
const busyReply = /^BUSY\b/;

/** `hasTimedOut` is about the probe. An error or a refused connection is an answer, and a cut explains a missing one. */
export function judgeSilence(
  node: NodeView,
  hasTimedOut: boolean,
  cluster: Pick<Snapshot, 'nodes' | 'faults' | 'engine'>,
): boolean {
  if (node.state !== 'running' || node.role !== null) return false;
  if (node.probeError != null) return busyReply.test(node.probeError);
  if (!hasTimedOut || (node.pid === null && node.busyMs >= attachedPatienceMs)) return false;

  const side = connectivityOf(cluster).groups.find((group) => group.includes(node.id))!;
  return side.length > cluster.nodes.length / 2;
}

/** The silent nodes that may take writes, because no node that answers has replaced them. */
export function findSilentWriters(
  { writers, lastWriter, roles, findings }: ShardReport,
  nodes: readonly PlacedNode[],
): readonly NodeId[] {
  const silent = nodes.filter(({ isSilent }) => isSilent).map(({ id }) => id);
  const isLeaderless = 'replicas' in roles;
  if (isLeaderless) return silent;

  const isMultiLeader = 'leaders' in roles;
  if (isMultiLeader) return silent.filter((id) => !writers.some((writer) => shareRegion(id, writer, nodes)));

  if (writers.length === 0) return silent.filter((id) => id === (lastWriter ?? id));
  // The leader that answers may be a deposed one.
  return findings.some(({ kind }) => kind === 'outdated') ? silent : [];
}

/** Whether a finding about the shard takes a silent writer for dead. */
export function presumesDeath(
  { topic, kind, next }: ReportedFinding,
  silentWriters: readonly NodeId[],
  nodes: readonly PlacedNode[],
): boolean {
  if (silentWriters.length === 0) return false;
  if (topic === 'no-leader' || topic === 'no-node') return true;
  if (next === null) return false;

  const { command, words } = decodeAdvice(next, null);
  if (kind === 'no-path') return command === 'topology';
  return command === 'promote' && silentWriters.some((id) => shareRegion(id, String(words[0]), nodes));
}

function shareRegion(a: NodeId, b: NodeId, nodes: readonly PlacedNode[]): boolean {
  const regionOf = (id: NodeId): string => nodes.find((node) => node.id === id)?.region ?? id;
  return regionOf(a) === regionOf(b);
}
