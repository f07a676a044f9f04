/** The demands that only the course has. They refuse programs that avoid the topic of a challenge. */
import { formatDuration } from '../../lib/duration.ts';
import { unknown, violated, type Finding } from '../checkers/checker.ts';
import { describeOperation } from '../checkers/words.ts';
import type { Operation } from '../history/operation.ts';
import { demandClaim, findValueAfter } from './claims.ts';
import type { ChallengeRun, Demand, FaultTime } from './demand.ts';
import { listHitNodes } from './nemesis.ts';
import { findWorst, isChange } from './progress.ts';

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

/** Some write must succeed during each fault. A lone leader still serves its own clients, so the hit nodes do not count. */
export const servesDuringFaults: Demand = {
  name: 'serves-during-faults',
  broken: 'The other nodes do not go on during a fault',
  judge: (run) =>
    judgeFaults(run, (fault) => {
      const hit = listHitNodes(fault.line);
      const writes = run.timed.filter((one) => isChange(one) && !hit.includes(one.node!));
      return [requireSuccess(run, fault, writes, 'write at another node')];
    }),
};

/** During each fault, each node that runs must serve such a request. A node that only asks another one cannot. */
export function demandEachNode(f: 'read' | 'write'): Demand {
  return {
    name: `${f}s-at-each-node`,
    broken: `Each node that runs must serve ${f}s during a fault`,
    judge: (run) =>
      judgeFaults(run, (fault) =>
        run.nodes
          .filter((node) => !(fault.line.startsWith('kill') && listHitNodes(fault.line).includes(node)))
          .map((node) => {
            const own = run.timed.filter((one) => one.node === node && one.f === f);
            return requireSuccess(run, fault, own, `${f} at ${node}`);
          }),
      ),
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
  const tried = requests.filter(({ startMs }) => startMs! >= fromMs && startMs! < toMs);
  if (tried.some(({ outcome, endMs }) => outcome === 'ok' && endMs! < toMs))
    return { verdict: 'valid', seen: tried.length };
  // A request near the end of the fault had no fair chance.
  const last = tried.findLast(({ startMs }) => startMs! <= toMs - (toMs - fromMs) / 4);
  if (last === undefined) return unknown(`no client began a ${kind} soon after \`${line}\``);
  const why = `no ${kind} succeeded in the ${formatDuration(toMs - fromMs)} after \`${line}\``;
  const cause = last.outcome === 'ok' ? 'the answer came after the fault' : run.describeError(last);
  return violated(null, [`${why}; in one case, ${cause}`], [last]);
}

/**
 * Of two concurrent writes either may win, so no claim by real time fits several leaders. But a write must replace the
 * value that its own node has shown before. Otherwise nodes could converge by ignoring writes.
 */
export const overwrites: Demand = {
  name: 'overwrites',
  broken: 'A write did not replace the value that its node had',
  judge({ operations }) {
    const done = operations.filter(({ outcome }) => outcome === 'ok');
    for (const own of Map.groupBy(done, ({ node, key }) => `${node} ${key}`).values()) {
      for (const read of own.filter(({ f }) => f === 'read')) {
        const shown = own.filter((one) => findValueAfter(one) === read.output);
        // A key is missing before all operations.
        const before = read.output === null ? [] : shown.toSorted((a, b) => a.end - b.end).slice(0, 1);
        const write = own.find(
          ({ f, start, end }) => f === 'write' && end < read.start && before.every((one) => one.end < start),
        );
        if (write === undefined) continue;
        const why = `${describeOperation(read)} shows a value that ${read.node} had before ${describeOperation(write)}`;
        return violated(null, [why], [...before, write, read]);
      }
    }
    return { verdict: 'valid', seen: done.length };
  },
};
