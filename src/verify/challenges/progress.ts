/** The demands that the nodes do any work. A history in which nothing happens breaks no claim. */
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
    operations.filter((one) => !isDone(one)),
  );
}

/** `findings` is not empty. */
export function findWorst(findings: readonly Finding[]): Finding {
  const find = (wanted: Finding['verdict']): Finding | undefined =>
    findings.find(({ verdict }) => verdict === wanted);
  return find('violated') ?? find('unknown') ?? findings[0]!;
}

/** A tenth of all requests must be served, or half of one node's share if that is less, and one of each kind. */
export const serves: Demand = {
  name: 'serves',
  broken: 'The nodes serve too few requests',
  judge(run) {
    if (run.timed.length < minTries)
      return unknown(
        `the clients made ${count(run.timed.length, 'request')}, and a verdict needs ${minTries}`,
      );
    const wasServed = (one: Operation): boolean => run.wasServed(one);
    const kinds = Map.groupBy(run.timed, (one) =>
      one.f === 'txn' && !isChange(one) ? 'read-only txn' : one.f,
    );
    return findWorst([
      requireShare(run, run.timed, Math.min(minShare, 0.5 / run.nodes.length), 'requests', wasServed),
      ...[...kinds].map(([f, own]) => requireShare(run, own, 0, `requests of the kind \`${f}\``, wasServed)),
    ]);
  },
};

/** `share` is from 0 to 1. */
export function demandAvailability(share: number): Demand {
  return {
    name: 'availability',
    broken: `The nodes must serve ${share === 1 ? 'every request' : `${Number((share * 100).toFixed(6))}% of the requests`}`,
    judge: (run) => requireShare(run, run.timed, share, 'requests', (one) => run.wasServed(one)),
  };
}

/** A follower may send clients away, so each node must only answer. With `readsEverywhere`, it must also serve reads. */
export function demandRecovery(readsEverywhere: boolean): Demand {
  return {
    name: 'recovers',
    broken: 'The nodes do not serve at the end, without any fault',
    judge(run) {
      const { afterHeal, operations, nodes } = run;
      const unread = operations.find((one) => readsEverywhere && one.final && !isOk(one));
      if (unread !== undefined) {
        // A final read keeps no error, so the node's last reply to a read stands in.
        const last = run.timed.findLast(
          (read) => read.f === 'read' && read.node === unread.node && (isOk(read) || run.hasErrorReply(read)),
        );
        const earlier =
          last === undefined || isOk(last) ? [] : [`at an earlier read, ${run.describeError(last)}`];
        return violated(null, [`${unread.node} did not serve a final read`, ...earlier], [unread]);
      }
      const changes = afterHeal.filter(isChange);
      if (changes.length === 0) return unknown('no client tried a write after the faults');
      if (!changes.some(isOk))
        return blame(
          run,
          `none of ${count(changes.length, run.subject === null ? 'request' : 'write')} succeeded`,
          changes,
        );
      for (const node of nodes) {
        const asked = afterHeal.filter((one) => one.node === node);
        // Two requests that get no answer use up the time of the test, so a final read counts too.
        const hasRead = operations.some((one) => one.final && one.node === node && isOk(one));
        if (asked.length > 0 && !hasRead && !asked.some((one) => run.wasAnswered(one)))
          return blame(run, `${node} neither served nor refused a request`, asked);
      }
      const finals = Map.groupBy(
        operations.filter(({ final }) => final),
        ({ node }) => node,
      );
      // Only the final reads may show that a key is lost.
      return finals.size === 0 || finals.values().some((own) => own.every(isOk))
        ? { verdict: 'valid', seen: afterHeal.length }
        : unknown(
            `no node served all final reads${run.operations.at(-1)!.f === 'read' ? '; the answer for a missing key is the error 20' : ''}`,
          );
    },
  };
}
