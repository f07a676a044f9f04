import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { openClient } from './load.ts';
import type { Size } from '../../src/app/watch/scene.ts';
import { tryOr } from '../../src/lib/try-or.ts';
import type { Bench, Target } from './cluster.ts';
import { repeat, seriesOf, type Figure, type Series } from './measure.ts';

/** The machine compiles what runs often in its first seconds. */
const warmMs = 4000;
/** The dashboard changes for five seconds after the last write. */
const quietMs = 6000;
/** Node.js collects garbage once for 0.2 s, about eight seconds after a process has become idle. */
const settleMs = 10_000;
const measuredMs = 8000;
/** Ink begins each frame with the mark of synchronized output. */
const beginFrame = '\u001B[?2026h';

/**
 * The cost of `watch` in a terminal of 120×40, with five nodes, one of them cut off under 200 writes a second,
 * so that every snapshot is another; then the same at rest. Bytes that reach the terminal, and the share of one
 * core that the process takes, which /proc tells.
 */
export async function watch(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const rows = await repeat(Math.min(runs, 3), () =>
    bench.withCluster(5, async (name) => {
      const screen = await openScreen(bench, name, { columns: 120, rows: 40 });
      try {
        const writer = await steadyWrites((await bench.leader(name)).client);
        await bench.replab('isolate', '-c', name, 'n5');
        const busy = await screen.cost();
        writer.stop();
        await bench.replab('heal', '-c', name);
        await screen.rest();
        await wait(settleMs);
        return { busy, rest: await screen.cost() };
      } finally {
        await screen.close();
      }
    }),
  );
  const figures = (what: 'busy' | 'rest', words: string): readonly Figure[] => [
    { name: `\`watch\`, ${words}: written`, unit: 'kB/s', values: rows.map((row) => row[what].kBPerSecond) },
    { name: `\`watch\`, ${words}: of a core`, unit: '%', values: rows.map((row) => row[what].corePercent) },
  ];
  return [...figures('busy', '5 nodes, 200 writes a second, 120×40'), ...figures('rest', 'nothing changes')];
}

/**
 * `watch` shows three nodes in a terminal of 200×60, under 100 writes and 100 reads a second. Then the leader is killed.
 * The delay counts from the end of its process.
 */
export async function busyWatch(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const rounds = await repeat(runs, () => bench.withCluster(3, (name) => watchLoad(bench, name)));
  const series = (words: string, field: keyof BusyCost): Series =>
    seriesOf(`\`watch\` under 100 writes a second, 200×60: ${words}`, rounds, field);
  return [
    // A frame follows the one before after at least 250 ms, so the rate stays a little below four.
    { ...series('drawn', 'framesPerSecond'), unit: 'frames/s', limit: { min: 3.75 } },
    { ...series('of a core', 'corePercent'), unit: '%', limit: { max: 8 } },
    { ...series('until a kill is drawn', 'killMs'), unit: 'ms', limit: { max: 300 } },
  ];
}

async function watchLoad(bench: Bench, name: string): Promise<BusyCost> {
  const screen = await openScreen(bench, name, { columns: 200, rows: 60 });
  try {
    await bench.replab(...`load -c ${name} register --rate 200/s --read follower --background`.split(' '));
    const cost = await screen.cost();

    const { pid } = await bench.leader(name);
    const [diedAt] = await Promise.all([noteEnd(pid), bench.replab('kill', '-c', name, '@leader')]);
    return { ...cost, killMs: Math.max(0, (await screen.killedAt) - diedAt) };
  } finally {
    await screen.close();
  }
}

/** When the process has ended, to about 2 ms. A zombie has. */
async function noteEnd(pid: number): Promise<number> {
  const isAlive = () => tryOr(() => !readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z '), false);
  while (isAlive()) await wait(2);
  return performance.now();
}

interface Cost {
  readonly kBPerSecond: number;
  readonly framesPerSecond: number;
  readonly corePercent: number;
}

interface BusyCost extends Cost {
  readonly killMs: number;
}

interface Screen {
  /** When the screen first says that a node is killed. */
  readonly killedAt: Promise<number>;
  /** Settles when what was on its way has been drawn. */
  rest(): Promise<void>;
  cost(): Promise<Cost>;
  close(): Promise<void>;
}

async function openScreen(bench: Bench, name: string, size: Size): Promise<Screen> {
  const bin = `${bench.program}.js`;
  const line = `stty cols ${size.columns} rows ${size.rows}; echo pid=$$; exec '${process.execPath}' '${bin}' watch -c ${name}`;
  const child = spawn('script', ['-qefc', line, '/dev/null'], {
    env: { ...bench.env, TERM: 'xterm-256color' },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  let bytes = 0;
  let frames = 0;
  let text = '';
  const killed = Promise.withResolvers<number>();
  child.stdout.on('data', (data: Buffer) => {
    bytes += data.length;
    frames += data.toString().split(beginFrame).length - 1;
    if (text.length < 100_000) text += data.toString();
    if (data.includes('killed')) killed.resolve(performance.now());
  });
  while (!text.includes('[1 map]')) await once(child.stdout, 'data');
  const pid = Number(/pid=(\d+)/.exec(text)![1]);
  return {
    killedAt: killed.promise,
    async rest() {
      for (let seen = -1; seen !== bytes;) {
        seen = bytes;
        await wait(quietMs);
      }
    },
    async cost() {
      await wait(warmMs);
      const before = { bytes, frames, cpuMs: cpuMsOf(pid), at: performance.now() };
      await wait(measuredMs);
      const seconds = (performance.now() - before.at) / 1000;
      return {
        kBPerSecond: (bytes - before.bytes) / 1000 / seconds,
        framesPerSecond: (frames - before.frames) / seconds,
        corePercent: (cpuMsOf(pid) - before.cpuMs) / 10 / seconds,
      };
    },
    async close() {
      child.stdin.write('q');
      await ended(child);
    },
  };
}

/** Time of user and kernel, which Linux counts in hundredths of a second. */
function cpuMsOf(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ');
  return (Number(fields[11]) + Number(fields[12])) * 10;
}

async function ended(child: ChildProcess): Promise<void> {
  if (child.exitCode === null && child.signalCode === null) await once(child, 'exit');
}

/** 200 writes a second, ten at a time, to as many keys as a screen has lines. */
async function steadyWrites(target: Target): Promise<{ stop(): void }> {
  const socket = await openClient(target);
  socket.resume();
  let written = 0;
  const timer = setInterval(() => {
    for (let i = 0; i < 10; i += 1) {
      written += 1;
      socket.write(`SET k${written % 40} ${written}\r\n`);
    }
  }, 50);
  return {
    stop() {
      clearInterval(timer);
      socket.destroy();
    },
  };
}
