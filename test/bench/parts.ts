import { challengeCost } from './challenge.ts';
import { checkCost } from './check.ts';
import { checkers } from './checkers.ts';
import type { Bench } from './cluster.ts';
import { commands } from './commands.ts';
import { compareTime } from './compare.ts';
import { cut } from './cut.ts';
import { largeData } from './data.ts';
import { delay } from './delay.ts';
import { hop } from './hop.ts';
import { initAt } from './init.ts';
import { joinAt } from './join.ts';
import { antiEntropyCost, quorumLevels, siblingGrowth } from './leaderless.ts';
import { logKindCost } from './log-kinds.ts';
import type { Figure } from './measure.ts';
import { offlineCatchUp, topologyCost } from './multi-leader.ts';
import { ownLineCost } from './own-lines.ts';
import { pageCost } from './page.ts';
import { idleRecordingCost, recordingCost } from './recording.ts';
import { replicatedWrites } from './replicated.ts';
import { baselineResets } from './reset.ts';
import { resp } from './resp.ts';
import { smokeTime } from './smoke.ts';
import { couchdbStarts, engineStarts, memory, secondStoreCost, up } from './starts.ts';
import { stores } from './stores.ts';
import { drillCost, keptServerGain } from './drill.ts';
import { sweepCost, sweepJobs } from './sweep.ts';
import { tapCost } from './taps.ts';
import { busyWatch, watch } from './watch.ts';
import { writes } from './writes.ts';
import { yamlCost } from './yaml.ts';

type Part = (bench: Bench, runs: number) => Promise<readonly Figure[]>;

/** The parts of the benchmark; `npm run bench -- up resp` runs two. */
export const parts = {
  up,
  smoke: smokeTime,
  compare: compareTime,
  memory,
  commands,
  baseline: baselineResets,
  engines: engineStarts,
  couchdb: couchdbStarts,
  with: secondStoreCost,
  sweep: sweepCost,
  jobs: sweepJobs,
  drill: drillCost,
  serve: keptServerGain,
  data: largeData,
  stores,
  resp,
  writes,
  replicated: replicatedWrites,
  hop,
  taps: tapCost,
  cut,
  delay,
  watch,
  'watch-busy': busyWatch,
  yaml: yamlCost,
  page: pageCost,
  recording: recordingCost,
  'recording-idle': idleRecordingCost,
  check: checkCost,
  checkers,
  challenge: challengeCost,
  'own-lines': ownLineCost,
  quorums: quorumLevels,
  'anti-entropy': antiEntropyCost,
  topologies: topologyCost,
  offline: offlineCatchUp,
  siblings: siblingGrowth,
  'log-kinds': logKindCost,
  'join-10mb': joinAt(10),
  'join-100mb': joinAt(100),
  'join-1gb': joinAt(1000),
  'init-10mb': initAt(10),
  'init-100mb': initAt(100),
  'init-500mb': initAt(500),
} as const satisfies Record<string, Part>;

export type PartName = keyof typeof parts;
