import { expect, test } from 'vitest';
import { prepareReplay, type ReplayedRun } from '../../src/app/report/replayed-run.ts';
import { readRecording } from '../../src/cluster/recording/read-recording.ts';
import { replayEvent, type NodeStates } from '../../src/model/node-states.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { openAt } from '../app/watch/replayed.ts';
import { kindOf } from '../support/kinds.ts';
import { clusterDirIn } from './remains.ts';
import { cluster } from './replab.ts';
import { watch } from './watching.ts';

/** The rows of the dashboard, by node. */
function readRows(lines: readonly string[]): ReadonlyMap<string, string> {
  return new Map(
    lines.flatMap((line) => (/^[ ›]n\d  /.test(line) ? [[line.slice(1, 3), line.slice(5)]] : [])),
  );
}

/** The events and the history of the load say what was true. The screen has only the snapshots. */
function listUntruths(run: ReplayedRun, nowMs: number, lines: readonly string[]): readonly string[] {
  const rows = readRows(lines);
  // A frame shows the newest snapshot, which knows the events up to its own number.
  const known = run.snapshots.findLast(({ tMs }) => tMs <= nowMs)!.events;
  const past = run.events.filter(({ seq }) => seq <= known);
  const states = past.reduce((all: NodeStates, event) => replayEvent(all, event), new Map());
  const begun = run.operations.filter(({ tMs, operation }) => tMs <= nowMs && operation.f === 'write').length;
  const untruths: string[] = [];
  const check = (holds: boolean, what: string) => holds || untruths.push(what);

  for (const [id, row] of rows) {
    const { process } = states.get(id)!;
    check(row.startsWith('✕ killed') === (process === 'killed'), `${id} is ${process}`);
    check(process !== 'killed' || !lines[0]!.includes(`${id} leads`), `${id} is dead, and leads`);
    const isPromoted = past.some((event) => event.name === 'promoted' && event.node === id);
    check(!row.startsWith('★') || isPromoted, `${id} has never led`);
    const behind = /(\d+) behind/.exec(row)?.[1] ?? '0';
    const headline = new RegExp(`${id} is (\\d+) entr`).exec(lines[0]!)?.[1] ?? behind;
    check(headline === behind, `${id} has two lags`);
    // Each epoch and its settings begin with an entry that no client has written.
    check(Number(behind) <= begun + 10, `${id} lacks more than was written`);
    check(!row.includes('DIVERGED'), `${id} has not diverged`);
  }
  const isCut = past.findLast(({ name }) => name === 'partition' || name === 'healed')?.name === 'partition';
  check(lines.some((line) => line.startsWith('╌╌ ✕')) === isCut, `the cut is ${isCut}`);
  return untruths.map((what) => `${Math.round(nowMs)} ms: ${what}\n${lines.join('\n')}`);
}

test('under a load and a failover, the dashboard is live, and every frame of the replay is true', async () => {
  const own = await cluster('--election-timeout', '1h');
  // No regular frame comes within the test's time, so only the rule for faults can draw the kill.
  const { terminal: calm } = watch(own, '--every 1m --view overview');
  const { terminal } = watch(own);
  await Promise.all([calm.shows('n1'), terminal.shows('n1')]);
  // While a command runs, its effect can be in a snapshot before it is in the events. Those rounds are not judged.
  const changes: (readonly [fromRound: number, toRound: number])[] = [];
  const probe = async () => (JSON.parse(await own.ok('status', '--json')) as Snapshot).seq;
  const change = async (...words: readonly string[]) => {
    const fromRound = await probe();
    await own.ok(...words);
    changes.push([fromRound, await probe()]);
  };
  await own.ok('load', 'register', '--read', 'follower', '--background');
  await terminal.shows('what it costs');
  await change('partition', 'n1,n2/n3');
  await terminal.shows(/n3 +○ follower +◄ \d\d+ behind/);
  await terminal.shows(/! at least \d+ of the last \d+ were stale/);
  await change('heal');
  await change('kill', 'n1');
  await Promise.all([calm.shows(/n1 +✕ killed/), terminal.shows(/n1 +✕ killed/)]);
  await change('promote', 'n2', '--force');
  await Promise.all([calm.shows(/n2 +★ leader/), terminal.shows(/n2 +★ leader/)]);
  await change('start', 'n1');
  await terminal.shows(/n1 +○ follower .* matches up to \d+/);
  await own.ok('load', 'stop');
  await own.ok('down', '--keep');

  const recording = readRecording(clusterDirIn(own.env, 'c1'));
  const run = prepareReplay(kindOf(recording.snapshots[0]), recording, 0, recording.endMs);
  const timeOf = (name: string) => run.events.find((event) => event.name === name)!.tMs;
  // A round that changes nothing is not recorded, so an earlier snapshot may be the one that shows a command's result.
  const results = changes.map(([, to]) => run.snapshots.findLast(({ seq }) => seq <= to));
  const times = run.snapshots
    .filter((one) => results.includes(one) || changes.every(([from, to]) => one.seq < from || one.seq >= to))
    .map(({ tMs }) => tMs)
    .filter((tMs) => tMs >= timeOf('partition') && tMs < timeOf('load-stopped'));
  const frames = times.map((tMs) => ({
    tMs,
    lines: openAt(run, tMs, { view: 'map', size: { columns: 100, rows: 30 } })
      .text()
      .split('\n'),
  }));
  const dashboards = frames.filter(({ lines }) => readRows(lines).size === 3);
  expect(dashboards.length).toBeGreaterThan(0.9 * frames.length);
  const judged = dashboards.flatMap(({ lines }) => lines).join('\n');
  for (const phase of [/^╌╌ ✕/m, /n1 +✕ killed/, /n2 +★ leader/, /n1 +○ follower/])
    expect(judged).toMatch(phase);
  expect(dashboards.flatMap(({ tMs, lines }) => listUntruths(run, tMs, lines))).toEqual([]);
});
