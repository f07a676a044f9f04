/**
 * The finding that no write can be acknowledged, although nodes may lead and answer. Under `--sync 1` with the only
 * follower stopped, it is "writes are blocked: n1 waits for a synchronous follower", with the advice `start n2`.
 */
import { listActiveFaults, type Connectivity } from '../faults/connectivity.ts';
import { encodeAdvice, type EncodedAdvice } from '../lib/advice.ts';
import { clientAt } from '../model/link-endpoint.ts';
import type { NodeView, Snapshot } from '../model/snapshot.ts';
import type { NodeId } from '../replication/node-id.ts';
import type { ModePage, WriteObstacle } from '../replication/status/mode-page.ts';
import { bringBack, type ReportedFinding, type ShardReport } from '../replication/status/observer.ts';
import { delaysConfirmations, findFullDisk, findObstacleAt, type WritePath } from './write-obstacle.ts';

export interface WriteSurroundings extends Pick<Snapshot, 'nodes' | 'faults' | 'options'> {
  readonly page: ModePage;
  readonly links: Connectivity;
}

/** Null if some node can take a write, or if one that is silent may. */
export function findBlockedWrites(report: ShardReport, around: WriteSurroundings): ReportedFinding | null {
  const { nodes } = around;
  if (nodes.every(({ state }) => state !== 'running' && state !== 'starting')) {
    const brief = 'no node is running';
    // A paused node keeps its connections, and carries out their writes when it resumes.
    const effect = nodes.some(({ state }) => state === 'paused') ? 'blocked' : 'refused';
    const note = { text: `${brief}: writes are ${effect}`, brief, topic: 'no-node' } as const;
    return { ...note, level: 'bad', node: null, outage: 'no node running', next: bringBack(nodes) };
  }

  // An old leader that has not heard of its successor still acknowledges writes.
  const writers = [...report.writers, ...(report.roles['leader.old'] ?? [])];
  if (writers.length === 0) return null;
  const path = viewWritePath(report, around);
  const obstacles: WriteObstacle[] = [];
  for (const writer of writers) {
    const obstacle = findObstacleAt(writer, path);
    if (obstacle?.notice === undefined) return null;
    obstacles.push(obstacle);
  }

  const { why, notice, forMs, isInternal, isUncertain } = obstacles[0]!;
  const leader = writers[0]!;
  const next = isInternal === true ? null : chooseRemedy(leader, around, path);
  const { effect, cause } = notice!;
  const text = `${effect}: ${cause}`;
  const finding = { node: null, text, brief: `${effect}: ${why}`, topic: 'no-writes', next } as const;
  // A leader that gives up on its followers after a timeout blocks nothing until a write arrives.
  const isIdle = forMs !== undefined && report.replicas[leader]!.pending === 0;
  if (isIdle || isUncertain === true) return { ...finding, level: 'caution', topic: 'writes-at-risk' };
  return { ...finding, level: 'bad', outage: why };
}

function viewWritePath(report: ShardReport, around: WriteSurroundings): WritePath {
  const { nodes, faults, page, links } = around;
  const known = Object.entries(around.options).filter(
    (option): option is [string, string] => option[1] !== null,
  );
  const options = Object.fromEntries(known);
  const regions = Object.keys(nodes[0]!.address.clientAt);
  return {
    page,
    links,
    options,
    states: new Map(nodes.map((node) => [node.id, isGone(node) ? 'killed' : node.state])),
    replicas: Object.fromEntries(
      Object.entries(report.replicas).map(([id, replica]) => [id, { ...replica }]),
    ),
    faults: listActiveFaults(around),
    regionOf: (node) => nodes.find(({ id }) => id === node)?.region ?? null,
    writesAnywhere: page.forwardsWrites === true,
    clients: [null, ...regions].map(clientAt),
    measureLag(node) {
      const { lag, params } = faults.find((fault) => fault.lag?.nodes.includes(node)) ?? {};
      const isHeld = params?.kind === 'lag' && delaysConfirmations(lag!.by, options);
      return isHeld ? (params.delayMs ?? Infinity) : 0;
    },
  };
}

/** An attached server has no process that replab could see end, so only its missing answer shows that. */
function isGone({ pid, role, isSilent }: NodeView): boolean {
  return pid === null && role === null && isSilent !== true;
}

/** Advises to start nodes only if that would be enough. */
function chooseRemedy(leader: NodeId, { nodes }: WriteSurroundings, path: WritePath): EncodedAdvice | null {
  const full = findFullDisk(leader, path.faults);
  if (full !== undefined) return encodeAdvice('heal', [full.id]);
  const states = new Map(nodes.map(({ id }) => [id, 'running'] as const));
  const isDueToFaults =
    path.faults.length > 0 && findObstacleAt(leader, { ...path, states, replicas: {} }) !== null;
  return isDueToFaults ? encodeAdvice('heal') : bringBack(nodes);
}
