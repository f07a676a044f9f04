/**
 * Draws the two pictures of the docs from real runs. docs/watch.svg is an animation of `watch`: its frames come from
 * the model and views of the screen, and only the terminal is left out. docs/scene.svg is a scene of a lab's page.
 *
 *   npm run picture
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { withCluster } from '../src/app/commands/shared/with-cluster.ts';
import { ClusterObserver, observeCluster } from '../src/app/observe/observe-cluster.ts';
import { frameOf } from '../src/app/tui/frame.ts';
import { plainPainter } from '../src/app/tui/line.ts';
import { ScreenModel } from '../src/app/tui/model.ts';
import type { ClusterConnection } from '../src/cluster/client/cluster-connection.ts';
import { TrafficReader } from '../src/app/observe/motion/seen-traffic.ts';
import { requestEvents } from '../src/cluster/control/client.ts';
import { animateScreens, type TimedScreen } from './svg.ts';

/** The command of each frame, and the condition that the frame waits for. */
const steps: readonly (readonly [line: string, condition?: string])[] = [
  ['put seat free', 'caught-up'],
  ['isolate n1'],
  ['put seat Alice --at n1 --as alice'],
  ['get seat --at n2 --as bob'],
  ['promote n2 --force'],
  ['put seat Bob --at n2 --as bob', 'caught-up n3'],
  ['heal', 'caught-up'],
];
/** The commands of the dashboard's part, each with the number of frames after it. */
const busySteps: readonly (readonly [line: string, frames: number])[] = [
  ['load register --read follower --background', 4],
  ['isolate n3', 8],
  ['heal', 3],
  ['kill n1', 3],
  ['failover', 5],
];
const size = { columns: 96, rows: 24 };
/** Few frames keep the file small. The result of a step stays for a reader. */
const [frameMs, busyFrameMs, stillSeconds] = [250, 600, 2.5];
const root = fileURLToPath(new URL('..', import.meta.url));
const stateHome = mkdtempSync(join(tmpdir(), 'rl-picture-'));

try {
  replab('up --election-timeout 1h');
  const screens = await withCluster({ cluster: null, root: join(stateHome, 'replab') }, playSteps);
  const about = {
    columns: size.columns,
    still: screens.flatMap((one, i) => (one.seconds === stillSeconds ? [i] : []))[5]!,
    label:
      'replab watch: a write travels to the followers, then a stale read, two leaders and a lost write; then the dashboard of a busy cluster, with lag and a failover',
  };
  writeFileSync(join(root, 'docs/watch.svg'), animateScreens(screens, about));
  replab('lab run split-brain --ci --report docs/scene.svg');
} finally {
  replab('down');
  rmSync(stateHome, { recursive: true, force: true });
}

async function openScreen(cluster: ClusterConnection): Promise<ScreenModel> {
  return new ScreenModel({
    kind: cluster.kind,
    snapshot: await cluster.freshSnapshot(),
    view: 'map',
    ascii: false,
    called: 'replab',
    painter: plainPainter,
    size,
    nowMs: performance.now(),
    hasMotion: true,
  });
}

async function playSteps(cluster: ClusterConnection): Promise<readonly TimedScreen[]> {
  const model = await openScreen(cluster);
  const traffic = new TrafficReader(cluster.dir, 'live');
  model.observed(await observeCluster(cluster, { traffic }), performance.now());
  const screens: TimedScreen[] = [];
  for (const [line, condition] of steps) {
    showCommand(model, line);
    if (condition !== undefined) replab(`wait ${condition}`);
    const seen = await observeCluster(cluster, { traffic });
    let nowMs = performance.now();
    model.receive(seen.snapshot, nowMs);
    model.observed(seen, nowMs);
    for (; model.seen.moment !== undefined; model.tick((nowMs += frameMs)))
      screens.push({ lines: frameOf(model.scene(), size).lines, seconds: frameMs / 1000 });
    screens.push({ lines: frameOf(model.scene(), size).lines, seconds: stillSeconds });
  }
  return [...screens, ...(await playBusySteps(cluster))];
}

/** These frames pass in real time, because the graphs show it. */
async function playBusySteps(cluster: ClusterConnection): Promise<readonly TimedScreen[]> {
  replab('reset');
  // The slow motion has moved the clock of the first screen ahead.
  const model = await openScreen(cluster);
  const observer = new ClusterObserver(cluster, {});
  const screens: TimedScreen[] = [];
  let shownEvents = (await cluster.freshSnapshot()).events;
  for (const [line, frames] of busySteps) {
    showCommand(model, line);
    for (let taken = 0; taken < frames;) {
      for (let round = 0; round < 3; round += 1) {
        await wait(busyFrameMs / 3);
        model.receive(await cluster.freshSnapshot(), performance.now());
      }
      if (model.showsValues) continue;
      const events = await requestEvents(cluster);
      model.add(events.filter(({ seq }) => seq > shownEvents));
      shownEvents = events.at(-1)!.seq;
      model.observed(await observer.pollHistories(model.seen.whole), performance.now());
      screens.push({ lines: frameOf(model.scene(), size).lines, seconds: busyFrameMs / 1000 });
      taken += 1;
    }
  }
  return [...screens, { ...screens.at(-1)!, seconds: stillSeconds }];
}

function showCommand(model: ScreenModel, line: string): void {
  const text = replab(line).split('\n')[0]!;
  model.ended(model.began(`replab ${line}`, line.split(' ')), { ok: true, exit: 0, text });
}

function replab(line: string): string {
  const env = { ...process.env, XDG_STATE_HOME: stateHome, NO_COLOR: '1' };
  return execFileSync(process.execPath, ['bin/replab.js', ...line.split(' '), '-q'], {
    cwd: root,
    env,
    encoding: 'utf8',
  });
}
