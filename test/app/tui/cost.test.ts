import { Writable } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import xterm, { type Terminal } from '@xterm/headless';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { ScreenModel } from '../../../src/app/tui/model.ts';
import { painterOf } from '../../../src/app/tui/painter.ts';
import { Renderer } from '../../../src/app/tui/renderer.ts';
import { RowWriter } from '../../../src/app/tui/row-writer.ts';
import type { Size } from '../../../src/app/tui/scene.ts';
import { behind, healthy, halved, noLeader, told } from './story.ts';

/**
 * The cost of the screen as numbers of frames and bytes for a scripted sequence. Time
 * is measured in the bench. The bounds have a third of slack over what is written today; one that no longer
 * holds is a screen that costs more on every cluster.
 */
interface Drawn {
  /** Bytes of each frame since the last call. */
  frames(): readonly number[];
  /** Tells the model and lets the frame be drawn. */
  after(change: () => void): void;
  screen(): Promise<readonly string[]>;
}

class FakeTty extends Writable {
  readonly isTTY = true;
  readonly columns: number;
  readonly rows: number;
  bytes: number[] = [];
  readonly #emulator: Terminal;

  constructor({ columns, rows }: Size) {
    super();
    this.columns = columns;
    this.rows = rows;
    // As the kernel does for a terminal: a newline is also a return.
    this.#emulator = new xterm.Terminal({ cols: columns, rows, convertEol: true, allowProposedApi: true });
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.bytes.push(chunk.length);
    this.#emulator.write(chunk);
    done();
  }

  async lines(): Promise<readonly string[]> {
    await new Promise<void>((resolve) => this.#emulator.write('', resolve));
    const { active } = this.#emulator.buffer;
    return Array.from({ length: this.rows }, (_, y) => active.getLine(y)!.translateToString(true));
  }
}

function draw(model: ScreenModel, size: Size): Drawn {
  const stdout = new FakeTty(size);
  const stage = new Renderer(model, 250, () => {});
  const rows = new RowWriter(stdout);
  rows.write(stage.lines(), true);
  stage.subscribe(() => rows.write(stage.lines()));
  onTestFinished(() => stage.stop());
  return {
    frames: () => stdout.bytes.splice(0),
    after(change) {
      change();
      stage.changed(true);
    },
    screen: () => stdout.lines(),
  };
}

const usual: Size = { columns: 120, rows: 40 };

/**
 * When a snapshot comes, by a clock that no real one reaches: between two snapshots no time passes for the model,
 * and it draws no more frames on a slow machine than on a fast one.
 */
const standsStill = Number.MAX_SAFE_INTEGER;

/** Twenty snapshots of a cluster that takes writes, a follower falling behind and catching up. */
function busy(nodes: number): readonly Snapshot[] {
  return Array.from({ length: 20 }, (_, i) =>
    behind(nodes, 1000 + i * 50, i < 10 ? i * 7 : 0, 5000 + i * 250),
  );
}

test('nothing changed: no frame, not a byte', () => {
  const model = told([healthy(5, 10, 1000)], { size: usual, painter: painterOf(true) });
  const drawn = draw(model, usual);
  drawn.frames();
  const snapshot = healthy(5, 10, 1000);
  for (let seq = 0; seq < 50; seq += 1) drawn.after(() => model.receive({ ...snapshot, seq }, 1000));
  drawn.after(() => model.press('F1'));
  expect(drawn.frames()).toEqual([]);
});

test.for([
  [5, usual, 1400],
  [50, usual, 6200],
  [5, { columns: 80, rows: 24 }, 900],
  [50, { columns: 200, rows: 60 }, 10_500],
] as const)('busy, %i nodes: a frame a snapshot, of bounded size', ([nodes, size, mostBytes]) => {
  const model = told([healthy(nodes, 900, 4000)], { size, painter: painterOf(true) });
  const drawn = draw(model, size);
  drawn.frames();
  for (const snapshot of busy(nodes)) drawn.after(() => model.receive(snapshot, standsStill));
  const frames = drawn.frames();
  expect(frames).toHaveLength(20);
  const mean = frames.reduce((sum, bytes) => sum + bytes, 0) / frames.length;
  expect(mean).toBeLessThan(mostBytes);
});

test('a key is one frame', () => {
  const model = told([healthy(5, 900, 4000)], { size: usual, painter: painterOf(true) });
  const drawn = draw(model, usual);
  drawn.frames();
  drawn.after(() => model.press('j'));
  const frames = drawn.frames();
  expect(frames).toHaveLength(1);
  expect(frames[0]).toBeLessThan(1200);
});

test('what is on the screen after many changes is the frame itself', async () => {
  const model = told([healthy(5, 900, 4000)], { size: usual });
  const drawn = draw(model, usual);
  for (const snapshot of [...busy(5), halved(5, 1310, 12_000), noLeader(5, 1310, 13_000)]) {
    drawn.after(() => model.receive(snapshot, standsStill));
  }
  for (const key of ['2', 'j', '5', 'enter', 'esc', '1', 'j', 'd', '?', 'q']) {
    drawn.after(() => model.press(key));
    expect(await drawn.screen()).toEqual(model.frame().map((line) => line.trimEnd()));
  }
});
