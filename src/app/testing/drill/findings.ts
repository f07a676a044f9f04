/**
 * What a drill can see beside a recovery. Each finding has a value of `--check`, and fails the drill while that check is on.
 * Otherwise a lost write or a failed read is a note that names the check. `isCheckedAt` in plan.ts says which checks are on.
 */
import { count } from '../../../lib/text.ts';
import type { DrillCheck } from '../../commands/clusters/check-option.ts';
import type { RequestSurge } from './request-rate.ts';
import type { LostWrites, ScenarioJudgement } from './verdicts.ts';

export interface FindingFacts {
  readonly lostWrites: LostWrites | undefined;
  /** Null in a scenario that breaks more than the followers. */
  readonly failedReads: {
    /** The probes that have failed while the proxy held single queries, and the followers still ran. */
    readonly whileHeld: number;
    readonly total: number;
  } | null;
  readonly surge: RequestSurge | null;
  /** The leader acknowledges a write without a follower. */
  readonly isAsynchronous: boolean;
  /** A synchronous leader does so too, after `--sync-timeout`. */
  readonly fallsBack: boolean;
}

interface Finding {
  readonly sentence: string;
  /** What the check makes of it: a failure, or no decision. */
  readonly weight: 'failure' | 'open';
  readonly fix: string;
  /** Follows the name of the check in a note. The default says that it fails the drill. */
  readonly offer?: string;
}

const finders: Readonly<Record<DrillCheck, (facts: FindingFacts) => Finding | null>> = {
  'lost-writes': findLoss,
  'failed-reads': findFailedReads,
  'busy-loop': findBusyLoop,
};

export const drillChecks = Object.keys(finders) as readonly DrillCheck[];

/** Adds the findings to the judgement of a recovery. The gravest one of an enabled check replaces its verdict. */
export function applyFindings(
  recovery: ScenarioJudgement,
  facts: FindingFacts,
  isChecked: (check: DrillCheck) => boolean,
): ScenarioJudgement {
  const findings = drillChecks.flatMap((check) => {
    const finding = finders[check](facts);
    return finding === null ? [] : [{ ...finding, check }];
  });
  const checked = findings.filter(({ check }) => isChecked(check));
  const gravest = checked.find(({ weight }) => weight === 'failure') ?? checked[0];

  const notes: string[] = [];
  for (const { check, sentence, offer = 'makes that a failure' } of findings)
    if (check !== gravest?.check)
      notes.push(isChecked(check) ? sentence : `${sentence}; --check ${check} ${offer}`);
  notes.push(...(recovery.notes ?? []));
  if (gravest === undefined) return { ...recovery, notes };

  const { check, sentence, weight, fix } = gravest;
  const open = { verdict: 'not-decided', summary: `not decided: ${sentence}` } as const;
  return {
    ...recovery,
    ...(weight === 'failure' ? { verdict: check, summary: sentence } : open),
    fix,
    notes: [`otherwise it ${recovery.summary}`, ...notes],
  };
}

export function hasLoss({ count: lost, unknown }: LostWrites): boolean {
  return lost > 0 || unknown !== null;
}

export function describeLoss(lostWrites: LostWrites): string {
  const { count: lost, unknown, probes } = lostWrites;
  if (!hasLoss(lostWrites)) return 'no acknowledged write of a probe was lost';
  if (unknown === null) return `the new leader lacks ${count(lost, 'acknowledged write')}`;
  return `the new leader lacks the writes of at least ${count(probes, 'passed probe')}; replab cannot count them, because ${unknown}`;
}

function findLoss({ lostWrites, isAsynchronous, fallsBack }: FindingFacts): Finding | null {
  if (lostWrites === undefined || !hasLoss(lostWrites)) return null;
  if (fallsBack)
    return {
      sentence: `${describeLoss(lostWrites)}; this cluster falls back to asynchronous replication after --sync-timeout`,
      weight: 'failure',
      fix: 'let the leader wait for a follower without a limit: --on-sync-lost block; or record the loss with --accept',
    };
  return {
    sentence: describeLoss(lostWrites),
    weight: 'failure',
    fix: isAsynchronous
      ? 'confirm a write only when a follower has it: --sync 1 (on MySQL and MariaDB with --on-sync-lost block), or on Redis WAIT after each write, with --nodes 3'
      : 'let no write bypass --sync: leave synchronous_commit on, take a cancelled commit as unknown, and on Redis send WAIT after each write; or record the loss with --accept',
  };
}

function findFailedReads({ failedReads, isAsynchronous }: FindingFacts): Finding | null {
  if (failedReads === null || failedReads.total === 0) return null;
  // With synchronous replication, the write of a probe fails too once the followers are down.
  const failed = isAsynchronous ? failedReads.total : failedReads.whileHeld;
  if (failed === 0)
    return {
      sentence: `${count(failedReads.total, 'probe')} failed while the followers were down, perhaps at a write that needed one`,
      weight: 'open',
      fix: 'run this check with asynchronous replication',
      offer: 'judges that with asynchronous replication',
    };
  const atHeld = failedReads.whileHeld > 0 ? `, ${failedReads.whileHeld} at a blocked query` : '';
  return {
    sentence: `${count(failed, 'probe')} failed although only followers were down${atHeld}`,
    weight: 'failure',
    fix: 'repeat a read at the leader if it fails or times out at a follower',
  };
}

const surgeDoubts: Readonly<Record<NonNullable<RequestSurge['doubt']>, string>> = {
  backlog: 'it also writes, so this may be a backlog',
  'unseen-log': 'replab cannot see whether it writes, so this may be a backlog',
  poller: 'that is slow enough for a poller with a pause',
  'new-server': 'a new server becomes as busy, so the fault may not be the cause',
};

function findBusyLoop({ surge }: FindingFacts): Finding | null {
  if (surge === null) return null;
  const rates = `without probes, the server sends ${Math.round(surge.after)} requests per second, and sent ${Math.round(surge.before)} before the fault`;
  if (surge.doubt !== null)
    return {
      sentence: `${rates}; ${surgeDoubts[surge.doubt]}`,
      weight: 'open',
      fix: 'look for a loop without a pause; a backlog needs a longer --within, and an intended load --check no-busy-loop',
    };
  return {
    sentence: `busy loop: ${rates}`,
    weight: 'failure',
    fix: 'replace each broken connection on which a loop waits, such as that of LISTEN, and pause after an error; or record the loop with --accept',
  };
}
