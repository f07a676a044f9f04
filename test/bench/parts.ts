import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as wait } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { checkCost } from './check.ts';
import { checkers } from './checkers.ts';
import type { Bench } from './cluster.ts';
import { commands } from './commands.ts';
import { cut } from './cut.ts';
import { delay } from './delay.ts';
import { engineStarts } from './engines.ts';
import { hop } from './hop.ts';
import { joinAt } from './join.ts';
import { antiEntropyCost, quorumLevels, siblingGrowth } from './leaderless.ts';
import { load } from './load.ts';
import { logKindCost } from './log-kinds.ts';
import { repeat, timed, type Figure } from './measure.ts';
import { besideSingleLeader } from './modes.ts';
import { offlineCatchUp, topologyCost } from './multi-leader.ts';
import { pageCost } from './page.ts';
import { besidePostgres } from './postgres.ts';
import { idleRecordingCost, recordingCost } from './recording.ts';
import { baselineResets, reset } from './reset.ts';
import { resp } from './resp.ts';
import { runCost } from './run.ts';
import { stores } from './stores.ts';
import { drillCost, keptServerGain } from './drill.ts';
import { sweepCost, sweepJobs } from './sweep.ts';
import { tapCost } from './taps.ts';
import { watch } from './watch.ts';
import { writes } from './writes.ts';

type Part = (bench: Bench, runs: number) => Promise<readonly Figure[]>;

/** The parts of the benchmark; `npm run bench -- up resp` runs two. */
export const parts = {
  up,
  memory,
  commands,
  down,
  reset,
  baseline: baselineResets,
  engines: engineStarts,
  run: runCost,
  sweep: sweepCost,
  jobs: sweepJobs,
  drill: drillCost,
  serve: keptServerGain,
  stores,
  resp,
  writes,
  postgres: besidePostgres,
  modes: besideSingleLeader,
  hop,
  taps: tapCost,
  cut,
  delay,
  watch,
  page: pageCost,
  recording: recordingCost,
  'recording-idle': idleRecordingCost,
  check: checkCost,
  checkers,
  quorums: quorumLevels,
  'anti-entropy': antiEntropyCost,
  topologies: topologyCost,
  offline: offlineCatchUp,
  siblings: siblingGrowth,
  'log-kinds': logKindCost,
  'join-10mb': joinAt(10),
  'join-100mb': joinAt(100),
  'join-1gb': joinAt(1000),
} as const satisfies Record<string, Part>;

/** `up` to all caught up, beside as many bare Node.js processes, in turn, so that a noisy machine hits both. */
async function up(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const nodes of [3, 5, 20, 50]) {
    const pairs = await repeat(nodes > 10 ? Math.min(runs, 3) : runs, async () => {
      const name = `up${nodes}`;
      const bare = await bareProcesses(nodes);
      const { ms } = await timed(() => bench.replab('up', '-c', name, '--nodes', String(nodes)));
      await bench.replab('down', '-c', name);
      return { ms, bare };
    });
    figures.push(
      { name: `\`up\` of ${nodes} nodes`, unit: 'ms', values: pairs.map(({ ms }) => ms) },
      { name: `${nodes} bare Node.js processes`, unit: 'ms', values: pairs.map(({ bare }) => bare) },
      {
        name: `\`up\` of ${nodes} / ${nodes} bare`,
        unit: 'x',
        values: pairs.map(({ ms, bare }) => ms / bare),
      },
    );
  }
  return figures;
}

/** Resident memory of a node just started, after a minute of heartbeats, and after writes. */
async function memory(bench: Bench): Promise<readonly Figure[]> {
  return await bench.withCluster(5, async (name) => {
    const idle = await memoryOf(bench, name);
    await wait(60_000);
    const later = await memoryOf(bench, name);
    await load((await bench.leader(name)).clientPort, { clients: 50, forMs: 3000 });
    return [
      { name: 'memory of a node, idle', unit: 'MB', values: idle },
      { name: 'memory of a node, idle for a minute', unit: 'MB', values: later },
      { name: 'memory of a node, after writes', unit: 'MB', values: await memoryOf(bench, name) },
    ] satisfies Figure[];
  });
}

async function down(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const values = await repeat(runs, async () => {
    await bench.replab('up', '-c', 'down', '--nodes', '5');
    return (await timed(() => bench.replab('down', '-c', 'down'))).ms;
  });
  return [{ name: '`down` of 5 nodes', unit: 'ms', values }];
}

async function memoryOf(bench: Bench, name: string): Promise<number[]> {
  const { nodes } = await bench.snapshot(name);
  return nodes.flatMap(({ memory: bytes }) => (bytes === null ? [] : [bytes / 1e6]));
}

/** Milliseconds to start that many processes that do nothing, all at once, until the last is there. */
async function bareProcesses(count: number): Promise<number> {
  const children: ChildProcess[] = [];
  const { ms } = await timed(() =>
    Promise.all(
      Array.from({ length: count }, async () => {
        const child = fork(fileURLToPath(new URL('fixtures/bare.js', import.meta.url)));
        children.push(child);
        await once(child, 'message');
      }),
    ),
  );
  await Promise.all(
    children.map(async (child) => {
      const exit = once(child, 'exit');
      child.disconnect();
      await exit;
    }),
  );
  return ms;
}
