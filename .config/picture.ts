/**
 * Draws the pictures of the docs from real runs. It needs Chromium.
 *
 * - docs/watch.svg and docs/dashboard.svg are animations of `watch`. Their frames come from the model and components of the
 *   screen, and only the terminal is left out.
 * - docs/scene.svg is a scene of a lab's page.
 * - docs/playground.png is a screenshot of an example of the playground.
 *
 *   npm run picture
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { withCluster } from '../src/app/commands/shared/with-cluster.ts';
import { ClusterObserver, observeCluster } from '../src/app/watch/observe/observe-cluster.ts';
import { follow } from '../src/app/watch/feed.ts';
import { renderFrame } from '../src/app/watch/watch-screen.tsx';
import { ScreenModel } from '../src/app/watch/model.ts';
import type { ClusterConnection } from '../src/cluster/client/cluster-connection.ts';
import { TrafficReader } from '../src/app/watch/observe/motion/seen-traffic.ts';
import { freshComparisonMs, measureComparisonAge } from '../src/model/snapshot.ts';
import { launchBrowser } from '../test/support/browser.ts';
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
/** The first frames of the dashboard are left out: they only fill its graphs. */
const warmUpFrames = 52;
/** The commands of the dashboard's animation, each with the number of frames after it. */
const busySteps: readonly (readonly [line: string, frames: number])[] = [
  ['load --read follower --background', warmUpFrames + 4],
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
  await replab('up --election-timeout 1h');
  const target = { cluster: null, root: join(stateHome, 'replab') };
  drawBoxes(await withCluster(target, playSteps));
  // A new cluster begins with epoch 1, as that of a new user does.
  await replab('down');
  await replab('up --election-timeout 1h');
  drawDashboard(await withCluster(target, playBusySteps));
  await drawPlayground();
  await replab('lab run split-brain --ci --report docs/scene.svg');
} finally {
  await replab('down');
  rmSync(stateHome, { recursive: true, force: true });
}

function drawBoxes(screens: readonly TimedScreen[]): void {
  const results = screens.filter(({ seconds }) => seconds === stillSeconds);
  const about = {
    columns: size.columns,
    still: screens.indexOf(results[5]!),
    label: 'replab watch: a write travels to the followers, then a stale read, two leaders and a lost write',
  };
  writeFileSync(join(root, 'docs/watch.svg'), animateScreens(screens, about));
}

function drawDashboard(screens: readonly TimedScreen[]): void {
  const about = {
    columns: size.columns,
    // The last frame in which n3 is cut off.
    still: busySteps[0]![1] + busySteps[1]![1] - warmUpFrames - 1,
    label: 'replab watch: the dashboard of a busy cluster, with replication lag, stale reads and a failover',
  };
  writeFileSync(join(root, 'docs/dashboard.svg'), animateScreens(screens, about));
}

async function drawPlayground(): Promise<void> {
  const browser = await launchBrowser();
  try {
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
    await page.goto(`${pathToFileURL(join(root, 'dist/playground.html')).href}?end#example=split-brain`);
    await page.getByText('at rest', { exact: true }).waitFor();
    await page.screenshot({ path: join(root, 'docs/playground.png') });
  } finally {
    await browser.close();
  }
}

async function openScreen(cluster: ClusterConnection): Promise<ScreenModel> {
  return new ScreenModel({
    kind: cluster.kind,
    snapshot: await cluster.freshSnapshot(),
    view: 'map',
    ascii: false,
    called: 'replab',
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
    await showCommand(model, line);
    if (condition !== undefined) await replab(`wait ${condition}`);
    const seen = await observeCluster(cluster, { traffic });
    let nowMs = performance.now();
    model.receive(seen.snapshot, nowMs);
    model.observed(seen, nowMs);
    for (; model.seen.moment !== undefined; model.tick((nowMs += frameMs)))
      screens.push({ lines: renderFrame(model.frame(), true), seconds: frameMs / 1000 });
    screens.push({ lines: renderFrame(model.frame(), true), seconds: stillSeconds });
  }
  return screens;
}

/**
 * These frames pass in real time, because the graphs show it. The model gets its data from `follow`, as in `watch`. That
 * asks for a snapshot right after a fault, which is the last chance to learn the leader's digest at the entry where an
 * isolated follower stops. With a later snapshot, that follower may be "not compared" until the fault ends.
 */
async function playBusySteps(cluster: ClusterConnection): Promise<readonly TimedScreen[]> {
  const model = await openScreen(cluster);
  const from = model.seen.whole;
  const followed = follow(cluster, from, frameMs, {
    event: (event) => model.add(event.seq > from.events ? [event] : []),
    snapshot: (snapshot) => model.receive(snapshot, performance.now()),
    silent: (ms) => model.silent(ms),
  });
  const screens = await Promise.race([takeBusyFrames(cluster, model), followed]);
  if (screens === undefined) throw new Error('The cluster has ended before the last frame.');
  return [...screens.slice(warmUpFrames), { ...screens.at(-1)!, seconds: stillSeconds }];
}

async function takeBusyFrames(
  cluster: ClusterConnection,
  model: ScreenModel,
): Promise<readonly TimedScreen[]> {
  const observer = new ClusterObserver(cluster, {});
  const screens: TimedScreen[] = [];
  for (const [line, frames] of busySteps) {
    await showCommand(model, line);
    for (let taken = 0; taken < frames;) {
      await wait(busyFrameMs);
      if (model.showsValues) continue;
      model.observed(await observer.pollHistories(model.seen.whole), performance.now());
      requireCompared(model, line);
      screens.push({ lines: renderFrame(model.frame(), true), seconds: busyFrameMs / 1000 });
      taken += 1;
    }
  }
  return screens;
}

/** The manual says that built-in nodes are compared all the time, so the picture must not show an exception. */
function requireCompared(model: ScreenModel, line: string): void {
  if (measureComparisonAge(model.seen.snapshot) < freshComparisonMs) return;
  throw new Error(
    `After \`${line}\`, a node is no longer compared:\n${renderFrame(model.frame(), false).join('\n')}`,
  );
}

async function showCommand(model: ScreenModel, line: string): Promise<void> {
  const text = (await replab(line)).split('\n')[0]!;
  model.ended(model.began(`replab ${line}`, line.split(' ')), { ok: true, exit: 0, text });
}

/** It must not block this process, which follows the cluster meanwhile. */
async function replab(line: string): Promise<string> {
  const env = { XDG_STATE_HOME: stateHome, NO_COLOR: '1' };
  const { stdout } = await execa(process.execPath, ['bin/replab.js', ...line.split(' '), '-q'], {
    cwd: root,
    env,
  });
  return stdout;
}
