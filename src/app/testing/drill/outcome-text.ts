/** Turns the verdict of a scenario into its sentences. */
import { exactDuration, shortDuration } from '../../../lib/duration.ts';
import { count } from '../../../lib/text.ts';
import {
  adviseOnCrash,
  adviseOnFailure,
  hasOtherCause,
  isDrainingPool,
  isSilentScenario,
  retryFixes,
  type Evidence,
} from './advice.ts';
import { describeLoss, hasLoss } from './findings.ts';
import { defaultWithinMs, type DrillScenario } from './scenarios.ts';
import {
  isReadOnlyError,
  type LostWrites,
  type Miscount,
  type ScenarioJudgement,
  type ServerOutcome,
} from './verdicts.ts';

export interface ScenarioFacts extends Evidence {
  readonly scenario: DrillScenario;
  /** The probes that have failed since the fault. */
  readonly failed: number;
  /** Null without `--restart`. */
  readonly restarts: number | null;
  /** Those of `waiting` that count as no leak. */
  readonly heartbeats: number;
  readonly dropsPackets: boolean;
  readonly isSecondStore: boolean;
  readonly isVerified: boolean;
  /** The drill has `--count`, which judges only lost replies. */
  readonly isCounted: boolean;
  readonly lostWrites: LostWrites | undefined;
  readonly lostReplies: number | undefined;
  /** Completes "after …" for a lost reply whose probe hangs. */
  readonly hungLoss?: string | undefined;
  /** The trial's own notes on a recovery. */
  readonly caveats: readonly string[];
}

type Recovered = Extract<ServerOutcome, { verdict: 'recovered' }>;
type Rejected = Extract<ServerOutcome, { verdict: 'rejected' }>;

const notes = {
  manyTimeouts: 'each dead connection of a pool costs one timeout, so a longer --within may pass',
  noPacketLoss: 'in production, TCP keepalive might end the wait; replab could not drop the packets here',
  frozen: 'TCP keepalive cannot end the wait, because the kernel of a frozen server still answers',
  heartbeat:
    'a request that the server repeats without probes still has no answer; that is harmless for a heartbeat, but would stop a polling loop',
  restart: 'if a supervisor such as systemd or Kubernetes restarts your server, drill it with --restart',
  wrapper:
    'the command of --serve is still running, so --restart cannot start it again; if it is a watcher such as nodemon, use the plain start command',
  unverified:
    "replab has not checked what the loss does to your data; give --verify 'COMMAND' on the command line for that",
  lasting:
    'the fault leaves data that the server cannot handle: on fresh data, the scenario failed again, and its probes passed without the fault',
};

export function describeServerOutcome(outcome: ServerOutcome, facts: ScenarioFacts): ScenarioJudgement {
  const { lostWrites, lostReplies, restarts, error } = facts;
  const counts = {
    ...(lostWrites && { lostWrites }),
    ...(lostReplies !== undefined && { lostReplies }),
    ...(restarts !== null && { restarts }),
  };
  if (outcome.verdict === 'recovered') return { ...describeRecovery(outcome, facts), ...counts };

  const failure = { errors: error === null ? [] : [error], fix: '', ...describeFailure(outcome, facts) };
  const before = [
    ...(lostWrites === undefined ? [] : [describeLoss(lostWrites)]),
    ...(restarts ? [`the server exited ${count(restarts, 'time')}, and --restart started it again`] : []),
  ];
  return { ...failure, ...counts, notes: [...before, ...(failure.notes ?? [])] };
}

function describeRecovery({ afterMs, slowMs }: Recovered, facts: ScenarioFacts): ScenarioJudgement {
  const { failed, restarts, caveats, isVerified, isCounted, lostWrites, lostReplies } = facts;
  const isLoss = lostWrites !== undefined && hasLoss(lostWrites);
  const time = afterMs < 50 ? 'at once' : `${(afterMs / 1000).toFixed(1)}s after ${nameReturn(facts)}`;
  const clauses = [
    lostReplies === undefined ? `recovered ${time}` : `recovered from ${count(lostReplies, 'lost reply')}`,
    `${failed === 0 ? 'no probe' : count(failed, 'probe')} failed`,
    ...(restarts ? [count(restarts, 'restart')] : []),
    ...(lostWrites === undefined || isLoss ? [] : [describeLoss(lostWrites)]),
    ...(isCounted && lostReplies !== undefined ? ['--count passed'] : []),
    ...(isVerified ? ['--verify passed'] : []),
  ];
  return {
    verdict: 'recovered',
    summary: clauses.join('; '),
    recoveredMs: afterMs,
    notes: [
      ...caveats,
      ...(facts.heartbeats > 0 ? [notes.heartbeat] : []),
      ...listStays(facts).map((stay) => `${stay}, which the probe does not notice`),
      ...(slowMs === undefined ? [] : [`each request now takes at least ${shortDuration(slowMs)}`]),
      ...(isLoss && !isVerified ? [notes.unverified] : []),
    ],
  };
}

function nameReturn({ scenario, words, isSecondStore }: ScenarioFacts): string {
  return words.since ?? scenario.since ?? (isSecondStore ? 'its return' : 'the database');
}

function describeFailure(
  outcome: Exclude<ServerOutcome, Recovered>,
  facts: ScenarioFacts,
): ScenarioJudgement {
  const within = exactDuration(facts.withinMs);
  const hang = (summary: string): ScenarioJudgement => ({
    verdict: 'hangs',
    summary: summary + describeRetryLoop(facts),
    // A query that hangs has reported nothing, so the last error belongs to another one.
    ...(facts.waiting.length > 0 && !isReadOnlyError(facts.error ?? '') && { errors: [] }),
    fix: adviseOnFailure(facts, true),
    notes: [
      ...(facts.hungLoss === undefined ? [] : [`a request never ended after ${facts.hungLoss}`]),
      ...describeWaits(facts),
      ...suggestWithin(facts),
    ],
  });
  switch (outcome.verdict) {
    case 'crashed':
      return {
        verdict: 'crashed',
        summary: `crashed: ${outcome.how}`,
        fix: adviseOnCrash(facts),
        notes: adviseOnRestart(outcome.isCommandAlive, facts),
      };
    case 'leaks':
      return hang(
        `the server still keeps ${count(outcome.queries, 'connection')} with an unanswered query after ${within}; probes pass on others`,
      );
    case 'worker-hangs':
      return hang(
        `the server still hangs after ${within}, with an unanswered query on ${count(outcome.queries, 'connection')}`,
      );
    case 'hangs':
      return hang(
        `${countWithVerb(outcome.hanging, 'request', 'still hang')} after ${within}${outcome.othersPass ? '; later ones pass' : ''}`,
      );
    case 'never-recovered':
      return describeNoRecovery(outcome.stillFails, facts);
    case 'abandoned':
      return {
        verdict: 'never-recovered',
        summary: `never recovered: probes pass, but after ${within} this still fails or is not sent: ${outcome.command}`,
        fix: adviseOnFailure(facts, false),
        notes: listStays(facts),
      };
    case 'needs-old-leader':
      return {
        verdict: 'never-recovered',
        summary: `never recovered: the server never gets past ${outcome.node}; even a new one fails until ${outcome.node} leads again`,
        fix: 'connect to the cluster address, or try the next host after any error, also after a timeout',
        stuckAt: outcome.node,
      };
    case 'lasting-damage':
      return {
        verdict: 'lasting-damage',
        summary: 'lasting damage: probes fail even after a restart of the server',
        notes: [notes.lasting],
      };
    case 'request-failed':
      return {
        verdict: 'request-failed',
        summary: `${count(facts.failed, 'request')} failed during this brief fault; later ones pass`,
        fix: adviseOnFailure(facts, false),
      };
    case 'wrong-count':
      return describeMiscount(outcome.miscount);
    case 'rejected':
      return describeRejection(outcome, facts);
  }
}

function describeRejection({ exit, errors }: Rejected, { lostReplies }: ScenarioFacts): ScenarioJudgement {
  const event = lostReplies === undefined ? 'the recovery' : count(lostReplies, 'lost reply');
  return {
    verdict: 'rejected',
    summary: `--verify failed with exit ${exit} after ${event}; it passed before the fault`,
    errors,
    ...(lostReplies !== undefined && { fix: retryFixes.duplicate }),
  };
}

function adviseOnRestart(isCommandAlive: boolean, { restarts }: ScenarioFacts): readonly string[] {
  // After an exit, the loop of `--restart` keeps the command alive.
  if (isCommandAlive && !restarts) return [notes.wrapper];
  return restarts === null ? [notes.restart] : [];
}

function describeMiscount(miscount: Miscount): ScenarioJudgement {
  const { loss, probes, passed, added, perProbe } = miscount;
  const isDuplicate = added / perProbe > probes;
  const [expected, noun] = isDuplicate ? [probes, 'probe'] : [passed, 'passed probe'];
  return {
    verdict: 'wrong-count',
    summary: `wrong count: ${count(expected, noun)} added ${added}, not ${expected * perProbe}, after ${loss}`,
    errors: [],
    fix: isDuplicate ? retryFixes.duplicate : retryFixes.missing,
    miscount,
  };
}

function describeNoRecovery(stillFails: boolean, facts: ScenarioFacts): ScenarioJudgement {
  const stay = hasOtherCause(facts) ? undefined : listStays(facts)[0];
  const probes = `probes still ${stillFails ? 'fail' : 'wait'} after ${exactDuration(facts.withinMs)}`;
  const mayWait = !stillFails || Boolean(facts.restarts) || isSilentScenario(facts);
  const remarks = [...(stay === undefined ? listStays(facts) : []), ...(mayWait ? suggestWithin(facts) : [])];
  return {
    verdict: 'never-recovered',
    summary: `never recovered: ${stay ?? probes}${describeRetryLoop(facts)}`,
    fix: adviseOnFailure(facts, false),
    notes: isDrainingPool(facts) ? [notes.manyTimeouts] : remarks,
  };
}

function describeRetryLoop({ retriesAt }: ScenarioFacts): string {
  return retriesAt === null ? '' : `; the server keeps sending to the old leader ${retriesAt}`;
}

/** Many servers have a timeout of 30 s, as gunicorn and most HTTP clients do. */
function suggestWithin({ withinMs, retriesAt }: ScenarioFacts): readonly string[] {
  if (withinMs >= defaultWithinMs || retriesAt !== null) return [];
  return [
    `a timeout above ${exactDuration(withinMs)} may still let the server recover; try --within ${defaultWithinMs / 1000}s`,
  ];
}

function describeWaits({ scenario, waiting, dropsPackets }: ScenarioFacts): readonly string[] {
  if (scenario.addresses.includes('silent')) return waiting.length === 0 ? [] : [notes.frozen];
  if (!scenario.addresses.includes('blackhole')) return [];
  if (!dropsPackets || (waiting.length > 0 && waiting.every(({ loss }) => loss === null)))
    return [notes.noPacketLoss];
  const groups = Map.groupBy(waiting, ({ isLogin, loss }) => {
    if (isLogin) return 'in the login';
    return loss?.isAcknowledged === false
      ? 'with data sent after the loss'
      : 'with a query acknowledged before the loss';
  });
  const parts = [...groups.keys()].toSorted().map((moment) => `${groups.get(moment)!.length} ${moment}`);
  return parts.length === 0 ? [] : [`waiting connections: ${parts.join(', ')}`];
}

function listStays({ connections, words }: ScenarioFacts): readonly string[] {
  const { atOldLeader, readersAtLeader = 0 } = connections;
  const { noun, where } = words.oldConnections;
  return [
    ...(atOldLeader > 0 ? [`${countWithVerb(atOldLeader, noun, 'stay')} ${where}`] : []),
    ...(readersAtLeader > 0
      ? [`${countWithVerb(readersAtLeader, 'reading connection', 'stay')} at the new leader`]
      : []),
  ];
}

function countWithVerb(number: number, noun: string, verb: string): string {
  return `${count(number, noun)} ${verb}${number === 1 ? 's' : ''}`;
}
