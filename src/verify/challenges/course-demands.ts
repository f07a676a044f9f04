/**
 * Requirements that only the challenges of the course have. They fail programs that avoid the topic of a challenge. For
 * example, a "follower" that forwards every read to the leader is consistent, but serves no read while it is cut off.
 */
import { formatDuration } from '../../lib/duration.ts';
import { unknown, violated, type Finding } from '../checkers/checker.ts';
import { describeOperation } from '../checkers/words.ts';
import type { Operation } from '../history/operation.ts';
import { demandClaim } from './claims.ts';
import type { ChallengeRun, Demand, FaultTime } from './demand.ts';
import { listHitNodes } from './nemesis.ts';
import { blame, findWorst, isChange } from './progress.ts';
import { findReturn } from './single-values.ts';

export const noServices: Demand = {
  name: 'no-services',
  broken: 'The nodes must keep their data themselves',
  judge: ({ serviceRequests, nodes }) =>
    serviceRequests === 0
      ? { verdict: 'valid', seen: nodes.length }
      : violated(null, ['they sent requests to a service such as lin-kv, which the course forbids'], []),
};

const lostWrites = demandClaim('lost-writes');

/** One leader orders all writes, so a write that no read shows was overwritten, and not dropped as a concurrent one. */
export const leaderKeepsWrites: Demand = {
  ...lostWrites,
  judge: (run, outOfTime) =>
    lostWrites.judge({ ...run, subject: { ...run.subject!, dropsWrites: false } }, outOfTime),
};

/** The demand applies only to the faults whose command matches. */
export function limitToFaults(command: RegExp, demand: Demand): Demand {
  return {
    ...demand,
    judge: (run, outOfTime) =>
      demand.judge({ ...run, faults: run.faults.filter(({ line }) => command.test(line)) }, outOfTime),
  };
}

/**
 * During each fault, some write must succeed at a node that the fault does not stop or cut off. Writes at a node that
 * is hit do not count, because a leader that is cut off may still acknowledge those of its own clients.
 */
export const servesDuringFaults: Demand = {
  name: 'serves-during-faults',
  broken: 'The other nodes do not go on during a fault',
  judge: (run) =>
    judgeFaults(run, (fault) => {
      const hit = listHitNodes(fault.line);
      const writes = run.timed.filter((write) => isChange(write) && !hit.includes(write.node!));
      return [requireSuccess(run, fault, writes, 'write at another node')];
    }),
};

/** During each fault, each running node must serve a request of the kind `f`. A node that only forwards it cannot. */
export function demandEachNode(f: 'read' | 'write'): Demand {
  const judgeFault = (run: ChallengeRun, fault: FaultTime): readonly Finding[] => {
    const killed = fault.line.startsWith('kill') ? listHitNodes(fault.line) : [];
    const running = run.nodes.filter((node) => !killed.includes(node));
    return running.map((node) => {
      const requests = run.timed.filter((request) => request.node === node && request.f === f);
      return requireSuccess(run, fault, requests, `${f} at ${node}`);
    });
  };
  return {
    name: `${f}s-at-each-node`,
    broken: `Each node that runs must serve ${f}s during a fault`,
    judge: (run) => judgeFaults(run, (fault) => judgeFault(run, fault)),
  };
}

function judgeFaults({ faults }: ChallengeRun, judge: (fault: FaultTime) => readonly Finding[]): Finding {
  return faults.length === 0 ? unknown('the run had no fault') : findWorst(faults.flatMap(judge));
}

/** One of these requests must begin and succeed during the fault. `kind` names them, such as `read at n1`. */
function requireSuccess(
  run: ChallengeRun,
  { line, fromMs, toMs }: FaultTime,
  requests: readonly Operation[],
  kind: string,
): Finding {
  const served = requests.filter(({ outcome, endMs }) => outcome === 'ok' && endMs! < toMs);
  if (served.some(({ startMs }) => startMs! >= fromMs)) return { verdict: 'valid', seen: served.length };

  // Only requests with a fair chance count as misses: not those of the last quarter of the fault. A request without a
  // reply counts even if it began up to a quarter of that time before the fault.
  const marginMs = (toMs - fromMs) / 4;
  const hadFairChance = ({ startMs, endMs }: Operation): boolean =>
    (endMs ?? startMs! + marginMs) > fromMs && startMs! <= toMs - marginMs;
  const missed = requests.filter((request) => !served.includes(request) && hadFairChance(request));
  const why = `no ${kind} succeeded in the ${formatDuration(toMs - fromMs)} after \`${line}\``;

  // A single miss may come from a busy machine.
  return missed.length < 2
    ? unknown(`${why}, but the clients had too few tries`)
    : blame(run, why, [...missed.filter((request) => run.hasErrorReply(request)), missed[1]!]);
}

/**
 * A write must replace the value that its own node has shown before. Otherwise several leaders could converge by
 * ignoring writes. Linearizability would ask too much of them, because either of two concurrent writes may win.
 */
export const overwrites: Demand = {
  name: 'overwrites',
  broken: 'A write did not replace the value that its node had',
  judge({ operations }) {
    const steps = findReturn(
      operations,
      ({ node, key }) => `${node} ${key}`,
      ({ f }) => f === 'write',
    );
    if (steps === null) return { verdict: 'valid', seen: operations.length };
    const [write, read] = [steps.at(-2)!, steps.at(-1)!];
    const why = `${describeOperation(read)} shows a value that ${read.node} had before ${describeOperation(write)}`;
    return violated(null, [why], steps);
  },
};
