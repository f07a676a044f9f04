/** Turns the verdict of a scenario into its sentences. */
import { exactDuration, shortDuration } from '../../../lib/duration.ts';
import { count } from '../../../lib/text.ts';
import type { AddressConnections } from '../../../model/address.ts';
import { isReadOnlyError, type ScenarioJudgement, type ServerOutcome } from './verdicts.ts';
import type { DrillScenario } from './scenarios.ts';

interface ScenarioFacts {
  readonly scenario: DrillScenario;
  readonly withinMs: number;
  /** The probes that have failed since the fault. */
  readonly failed: number;
  readonly connections: AddressConnections;
  readonly errors: readonly string[];
  /** The trial's own notes on a recovery. */
  readonly caveats: readonly string[];
}

const timeoutFix =
  'give each query and each attempt to connect a timeout in the client, and then close that connection';
const readOnlyFix = 'close a connection that gets a read-only error';
const manyTimeouts = 'each dead connection of a pool costs one timeout, so a longer --within may pass';
const keepalive = 'in production, TCP keepalive might end the wait; a proxy cannot trigger it';

export function describeServerOutcome(
  outcome: ServerOutcome,
  { scenario, withinMs, failed, connections, errors, caveats }: ScenarioFacts,
): ScenarioJudgement {
  const verdict = outcome.verdict === 'leaks' ? 'hangs' : outcome.verdict;
  const { atOldLeader, readersAtLeader = 0 } = connections;
  const within = exactDuration(withinMs);
  const isSilent = scenario.addresses.includes('silent');
  const stays = [
    ...(atOldLeader > 0 ? [`${countWithVerb(atOldLeader, 'connection', 'stay')} at the old leader`] : []),
    ...(readersAtLeader > 0
      ? [`${countWithVerb(readersAtLeader, 'reading connection', 'stay')} at the new leader`]
      : []),
  ];
  switch (outcome.verdict) {
    case 'recovered': {
      const time =
        outcome.afterMs < 50
          ? 'at once'
          : `${(outcome.afterMs / 1000).toFixed(1)}s after ${scenario.since ?? 'the database'}`;
      return {
        verdict,
        summary: `recovered ${time}; ${failed === 0 ? 'no probe' : count(failed, 'probe')} failed`,
        recoveredMs: outcome.afterMs,
        notes: [
          ...caveats,
          ...stays.map((stay) => `${stay}, which the probe does not notice`),
          ...(outcome.slowMs === undefined
            ? []
            : [`each request now takes at least ${shortDuration(outcome.slowMs)}`]),
        ],
      };
    }
    case 'crashed':
      return {
        verdict,
        summary: `crashed: ${outcome.how}`,
        errors,
        fix: 'handle the errors of each connection, also while it is idle',
      };
    case 'leaks':
      return {
        verdict,
        summary: `the server still keeps ${count(outcome.queries, 'connection')} with an unanswered query after ${within}; probes pass on others`,
        errors,
        fix: timeoutFix,
        notes: [keepalive],
      };
    case 'hangs':
      return {
        verdict,
        summary: `${countWithVerb(outcome.hanging, 'request', 'still hang')} after ${within}${outcome.othersPass ? '; later ones pass' : ''}`,
        errors,
        fix: errors.some(isReadOnlyError) ? readOnlyFix : timeoutFix,
        notes: isSilent ? [keepalive] : [],
      };
    case 'never-recovered':
      return {
        verdict,
        summary: `never recovered: ${stays[0] ?? `probes still ${outcome.stillFails ? 'fail' : 'wait'} after ${within}`}`,
        errors,
        fix: chooseReconnectFix(isSilent, connections, errors),
        notes: isSilent ? [manyTimeouts, keepalive] : [],
      };
  }
}

function chooseReconnectFix(
  isSilent: boolean,
  { atOldLeader, readersAtLeader = 0 }: AddressConnections,
  errors: readonly string[],
): string {
  if (isSilent) return 'close a connection whose request has timed out, and limit the time to connect';
  if (atOldLeader > 0 || errors.some(isReadOnlyError)) return readOnlyFix;
  const reconnect = 'drop a broken connection, and keep trying to open a new one';
  return readersAtLeader > 0
    ? `${reconnect}; a reader that needs a follower has to leave the leader`
    : reconnect;
}

function countWithVerb(number: number, noun: string, verb: string): string {
  return `${count(number, noun)} ${verb}${number === 1 ? 's' : ''}`;
}
