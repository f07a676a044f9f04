import { clusterWords } from '../../../../src/app/testing/drill/drilled-cluster.ts';
import type { describeServerOutcome } from '../../../../src/app/testing/drill/outcome-text.ts';
import { drillScenarios } from '../../../../src/app/testing/drill/scenarios.ts';

export const noEvidence: Parameters<typeof describeServerOutcome>[1] = {
  scenario: drillScenarios.switchover,
  withinMs: 10_000,
  error: null,
  output: '',
  connections: { atOldLeader: 0 },
  hasStoppedConnecting: false,
  waiting: [],
  retriesAt: null,
  heartbeats: 0,
  failed: 1,
  restarts: null,
  words: clusterWords,
  dropsPackets: true,
  isSecondStore: false,
  isVerified: false,
  isCounted: false,
  lostWrites: undefined,
  lostReplies: undefined,
  caveats: [],
};

export const fails = { verdict: 'never-recovered', stillFails: true } as const;
export const hangs = { verdict: 'hangs', hanging: 1, othersPass: false } as const;
export const stale = { scenario: drillScenarios['stale-dns'], connections: { atOldLeader: 1 } };
export const vanished = { ...stale, scenario: drillScenarios.vanish };

/** It has waited for longer than `--within`. */
export function query(isAcknowledged: boolean, keepaliveMs: number | null = null) {
  return { forMs: 20_000, isLogin: false, loss: { isAcknowledged, keepaliveMs } };
}
