// Green means that nothing is lost, missing or blocked. Seeded faults run under a load, and each frame is compared with the
// disks and with the answers to clients.
import { expect, test } from 'vitest';
import type { Setup } from '../../../src/app/labs/playground/setup.ts';
import { decodeFault } from '../../../src/faults/faults.ts';
import type { FaultParams } from '../../../src/faults/fault.ts';
import { createRng, type Rng } from '../../../src/lib/rng.ts';
import { ordinaryLagMs } from '../../../src/replication/status/observer.ts';
import { probeMs, SimulatedWatch, type Write } from './simulated-watch.ts';

/** The screen measures a lag from the first probe that shows the write, and to the next one after the ordinary lag. */
const graceMs = ordinaryLagMs + 2 * probeMs;

const setups: readonly Setup[] = [
  { mode: 'single-leader', nodes: 3, options: {} },
  { mode: 'single-leader', nodes: 5, options: { failover: 'quorum' } },
  { mode: 'single-leader', nodes: 2, options: { sync: '1' } },
  { mode: 'single-leader', nodes: 3, options: { sync: 'all' } },
  { mode: 'single-leader', nodes: 3, options: { sync: 'majority', failover: 'quorum' } },
  { mode: 'multi-leader', nodes: 3, options: {} },
  { mode: 'multi-leader', nodes: 3, options: { conflict: 'record' } },
  { mode: 'multi-leader', nodes: 3, options: { detection: 'sync' } },
  { mode: 'leaderless', nodes: 3, options: {} },
  { mode: 'leaderless', nodes: 3, options: { w: '3' } },
  { mode: 'leaderless', nodes: 3, options: { w: '1', r: '1' } },
  { mode: 'leaderless', nodes: 3, options: { w: '1', r: '1', versions: 'lww' } },
];

/** Most keys are written once. Some are written twice, by two nodes if the mode allows that. */
function write(watch: SimulatedWatch, rng: Rng, canConflict: boolean): void {
  const { writers } = watch.snapshot.health.shards[0]!;
  const nodes = writers.filter((id) => watch.running.includes(id));
  if (nodes.length === 0) return;
  const last = watch.writes.at(-1)?.key;
  const isSecond = canConflict && last !== undefined && last !== watch.writes.at(-2)?.key && rng.chance(0.3);
  watch.put(isSecond ? last : `k${watch.writes.length}`, rng.pick(nodes));
}

/** Each step is a fault and its end. The steps of one story follow each other, with a few probes between them. */
function* tellStory(watch: SimulatedWatch, rng: Rng, { mode }: Setup): Generator<string> {
  const { world } = watch.cluster;
  for (let round = 0; round < 2; round += 1) {
    const node = rng.chance(0.6)
      ? (watch.snapshot.health.shards[0]!.writers[0] ?? 'n1')
      : rng.pick(world.ids);
    const fault = rng.pick([
      `isolate ${node}`,
      `isolate ${node}`,
      `disk ${world.ids.findLast((id) => id !== node)} full`,
      `link ${node}:${world.ids.find((id) => id !== node)} --delay 3s`,
      null,
    ]);
    if (fault !== null) {
      world.fault(decodeFault(fault, world.ids) as FaultParams);
      yield fault;
    }
    const isKilled = fault === null || rng.chance(0.6);
    if (isKilled) {
      world.kill(node);
      yield `kill ${node}`;
    }
    world.heal();
    yield 'heal';
    if (mode === 'single-leader' && isKilled && rng.chance(0.5)) {
      watch.run({ kind: 'failover' });
      yield 'failover';
    }
    if (isKilled) {
      const isWiped = rng.chance(0.25);
      if (isWiped) world.wipe(node);
      world.start(node);
      yield `${isWiped ? 'wipe and ' : ''}start ${node}`;
    }
    if (mode === 'leaderless' && rng.chance(0.7)) {
      for (const id of world.ids)
        world.order(id, {
          kind: 'repair',
          id: `r${round}`,
          from: world.ids.filter((peer) => peer !== id),
          collect: false,
        });
      yield 'repair';
    }
  }
}

/** What the frame hides; null if it hides nothing. */
function findHidden(
  frame: readonly string[],
  watch: SimulatedWatch,
  lackedSince: Map<string, number>,
): string | null {
  const isGreen = frame[0]!.startsWith(' ●');
  const { ids } = watch.cluster.world;
  const [leader] = watch.snapshot.mode === 'single-leader' ? watch.snapshot.health.shards[0]!.writers : [];
  for (const one of watch.writes.filter(({ acknowledgedMs }) => acknowledgedMs !== null)) {
    const holders = ids.filter((id) => watch.has(id, one));
    if (isGreen && holders.length === 0) return `it is green, and ${describe(one)} is lost`;

    // No node will get a write that has lost a conflict or a failover. The first line tells of that, and not the rows.
    const isAwaited = holders.length > 0 && (leader === undefined || holders.includes(leader));
    const isContested = watch.writes.some((other) => other !== one && other.key === one.key);
    for (const id of ids) {
      const name = `${id} ${one.value}`;
      if (holders.includes(id) || !watch.running.includes(id)) lackedSince.delete(name);
      else if (!lackedSince.has(name)) lackedSince.set(name, watch.nowMs);
      if (watch.nowMs - (lackedSince.get(name) ?? Infinity) <= graceMs) continue;

      if (isGreen) return `it is green, and ${id} lacks ${describe(one)}`;
      const row = frame.find((line) => line.slice(1).startsWith(`${id} `))!;
      if (isAwaited && !isContested && !/◄|FORKED/.test(row))
        return `the row of ${id} hides that it lacks ${describe(one)}`;
    }
  }
  return null;
}

/** A link that is slow in one direction delays a write by 3 s. A longer time without an acknowledgement is an outage. */
const outageMs = 3000 + graceMs;

/**
 * Compares what the frames of one step said about an outage with the answers to the writes of that step; null if they agree.
 * `sinceMs` is when the frames began to say the same.
 */
function findWrongOutage(frame: readonly string[], watch: SimulatedWatch, sinceMs: number): string | null {
  const outage = watch.snapshot.health.shards[0]!.findings.find((one) => one.outage !== undefined);
  const sent = watch.writes.filter(({ sentMs }) => sentMs >= sinceMs);
  const acknowledged = sent.find(({ acknowledgedMs }) => acknowledgedMs !== null);
  if (outage === undefined) {
    const isBlocked = acknowledged === undefined && watch.nowMs - (sent[0]?.sentMs ?? Infinity) > outageMs;
    return isBlocked ? 'it does not say that no write is acknowledged' : null;
  }
  // A change of members blocks writes for a moment only, and two probes may each meet one.
  if (acknowledged !== undefined && watch.nowMs - sinceMs > graceMs)
    return `it says "${outage.text}", but ${describe(acknowledged)} got through`;
  const isShown = [outage.text, outage.brief!].some((words) => frame[0]!.includes(words));
  return isShown ? null : `its first line lacks "${outage.brief}"`;
}

function describe({ key, value, acknowledgedMs }: Write): string {
  return `${key}=${value} of ${acknowledgedMs} ms`;
}

/** Fails at the first frame that is wrong. Returns the colour of the last one. */
function playSeed(setup: Setup, seed: number): 'green' | 'warning' {
  const rng = createRng(`${setup.mode} ${seed}`);
  const watch = new SimulatedWatch(setup);
  const lackedSince = new Map<string, number>();
  const steps: string[] = [];
  let frame: readonly string[] = [];
  const pass = (probes: number, isHealthy = false): void => {
    const hasLoad = isHealthy || rng.chance(0.8);
    let said = { hasOutage: false, sinceMs: Infinity };
    for (let i = 0; i < probes; i += 1) {
      if (hasLoad) write(watch, rng, !isHealthy);
      frame = watch.probe();
      const isFalseAlarm = isHealthy && !frame[0]!.startsWith(' ●');
      const hasOutage = watch.snapshot.health.shards[0]!.findings.some(({ outage }) => outage !== undefined);
      if (i === 0 || hasOutage !== said.hasOutage) said = { hasOutage, sinceMs: watch.nowMs };
      const hidden = isFalseAlarm
        ? 'it warns of a healthy cluster'
        : (findHidden(frame, watch, lackedSince) ?? findWrongOutage(frame, watch, said.sinceMs));
      if (hidden !== null)
        expect.fail(`seed ${seed}, after ${steps.join(', ')}: ${hidden}\n${frame.join('\n')}`);
    }
  };

  // Only these options let a fault block writes while a leader runs. A step must then last longer than `outageMs`.
  const canBlock = ['sync', 'detection'].some((name) => name in setup.options) || setup.options['w'] === '3';
  pass(10, true);
  for (const step of tellStory(watch, rng, setup)) {
    steps.push(step);
    pass(rng.pick([2, 10, canBlock ? 26 : 14]));
  }
  pass(15);
  return frame[0]!.startsWith(' ●') ? 'green' : 'warning';
}

test.for(setups)('no frame hides a lost, missing or blocked write: $mode $options', (setup) => {
  const ends = Array.from({ length: 5 }, (_, seed) => playSeed(setup, seed));
  // A screen that always warned would hide nothing either.
  expect(ends).toContain('green');
});

test.for(setups)('nor with 45 more seeds: $mode $options', { tags: 'full' }, (setup) => {
  const ends = Array.from({ length: 45 }, (_, seed) => playSeed(setup, 5 + seed));
  expect(ends).toContain('green');
});
