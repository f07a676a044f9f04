/**
 * The liveness requirements of a challenge: the user's nodes must serve requests, and recover after the faults. Without
 * them, a node that refuses everything would pass, because an empty history violates no consistency property.
 */
import { count } from '../../lib/text.ts';
import { unknown, violated, type Finding } from '../checkers/checker.ts';
import type { Operation } from '../history/operation.ts';
import { isList } from '../history/value.ts';
import type { ChallengeRun, Demand } from './demand.ts';

/** With fewer tries than this, a lack of successes may be bad luck. */
export const minTries = 10;
const minShare = 0.1;

export function isOk({ outcome }: Operation): boolean {
  return outcome === 'ok';
}

export function isChange({ f, input }: Operation): boolean {
  return f === 'txn' ? isList(input) && input.some((step) => isList(step) && step[0] !== 'r') : f !== 'read';
}

/**
 * Reports a violation, with one of the `failed` operations as its example. It prefers the last one that the program
 * answered with an error, because the others may come from a planned fault, such as a node that is still restarting.
 */
export function blame(run: ChallengeRun, why: string, failed: readonly Operation[]): Finding {
  const example = failed.findLast((operation) => run.hasErrorReply(operation)) ?? failed.at(-1)!;
  return violated(null, [`${why}; in one such case, ${run.describeError(example)}`], [example]);
}

/** At least `share` of the operations must be done, and at least one. `of` names them in the verdict. */
function requireShare(
  run: ChallengeRun,
  operations: readonly Operation[],
  share: number,
  of: string,
  isDone: (operation: Operation) => boolean = isOk,
): Finding {
  const done = operations.filter(isDone).length;
  if (done > 0 && done / operations.length >= share) return { verdict: 'valid', seen: done };
  const why = `${done} of ${operations.length} ${of} succeeded`;
  if (operations.length === 0 || (share < 1 && operations.length < minTries)) return unknown(`only ${why}`);
  return blame(
    run,
    why,
    operations.filter((operation) => !isDone(operation)),
  );
}

/** `findings` is not empty. */
export function findWorst(findings: readonly Finding[]): Finding {
  const find = (wanted: Finding['verdict']): Finding | undefined =>
    findings.find(({ verdict }) => verdict === wanted);
  return find('violated') ?? find('unknown') ?? findings[0]!;
}

/** The nodes must serve a tenth of all requests (half of one node's share, if that is less), and one of each kind. */
export const serves: Demand = {
  name: 'serves',
  broken: 'The nodes serve too few requests',
  judge(run) {
    if (run.timed.length < minTries)
      return unknown(
        `the clients made ${count(run.timed.length, 'request')}, and a verdict needs ${minTries}`,
      );
    const wasServed = (operation: Operation): boolean => run.wasServed(operation);
    const kinds = Map.groupBy(run.timed, (operation) =>
      operation.f === 'txn' && !isChange(operation) ? 'read-only txn' : operation.f,
    );
    return findWorst([
      requireShare(run, run.timed, Math.min(minShare, 0.5 / run.nodes.length), 'requests', wasServed),
      ...[...kinds].map(([f, ofKind]) =>
        requireShare(run, ofKind, 0, `requests of the kind \`${f}\``, wasServed),
      ),
    ]);
  },
};

/** `share` is from 0 to 1. */
export function demandAvailability(share: number): Demand {
  return {
    name: 'availability',
    broken: `The nodes must serve ${share === 1 ? 'every request' : `${Number((share * 100).toFixed(6))}% of the requests`}`,
    judge: (run) => requireShare(run, run.timed, share, 'requests', (operation) => run.wasServed(operation)),
  };
}

/**
 * After the last fault, some write must succeed, and each node must reply, if only with a refusal as a follower may.
 * With `readsEverywhere`, each node must also serve the *final reads*, which end a run.
 */
export function demandRecovery(readsEverywhere: boolean): Demand {
  return {
    name: 'recovers',
    broken: 'The nodes do not serve at the end, without any fault',
    judge: (run) =>
      (readsEverywhere ? findFailedFinalRead(run) : null) ??
      findMissingWrite(run) ??
      findSilentNode(run) ??
      requireFinalReads(run),
  };
}

function findFailedFinalRead(run: ChallengeRun): Finding | null {
  const failed = run.operations.find((operation) => operation.final && !isOk(operation));
  if (failed === undefined) return null;
  // The history has no error for a final read, so the verdict quotes the node's last reply to another read.
  const last = run.timed.findLast(
    (read) => read.f === 'read' && read.node === failed.node && (isOk(read) || run.hasErrorReply(read)),
  );
  const earlier = last === undefined || isOk(last) ? [] : [`at an earlier read, ${run.describeError(last)}`];
  return violated(null, [`${failed.node} did not serve a final read`, ...earlier], [failed]);
}

function findMissingWrite(run: ChallengeRun): Finding | null {
  const changes = run.afterHeal.filter(isChange);
  if (changes.length === 0) return unknown('no client tried a write after the faults');
  if (changes.some(isOk)) return null;
  return blame(
    run,
    `none of ${count(changes.length, run.subject === null ? 'request' : 'write')} succeeded`,
    changes,
  );
}

function findSilentNode(run: ChallengeRun): Finding | null {
  for (const node of run.nodes) {
    const requests = run.afterHeal.filter((request) => request.node === node);
    // A served final read counts as a reply too, because two timeouts already use up the time for these requests.
    const hasRead = run.operations.some((read) => read.final && read.node === node && isOk(read));
    if (requests.length > 0 && !hasRead && !requests.some((request) => run.wasAnswered(request)))
      return blame(run, `${node} neither served nor refused a request`, requests);
  }
  return null;
}

/** Some node must serve all final reads, because they may be the only ones that show a lost key. */
function requireFinalReads({ operations, afterHeal }: ChallengeRun): Finding {
  const finalReads = operations.filter(({ final }) => final);
  const byNode = Map.groupBy(finalReads, ({ node }) => node);
  if (byNode.size === 0 || byNode.values().some((reads) => reads.every(isOk)))
    return { verdict: 'valid', seen: afterHeal.length };
  const advice = operations.at(-1)!.f === 'read' ? '; the answer for a missing key is the error 20' : '';
  return unknown(`no node served all final reads${advice}`);
}
