import { PassThrough, Writable } from 'node:stream';
import { isDeepStrictEqual, stripVTControlCharacters } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import xterm, { type Terminal } from '@xterm/headless';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { OnTerminal } from '../../../src/app/watch/on-terminal.ts';
import type { ScreenIo } from '../../../src/app/cli/screen-io.ts';
import { Renderer } from '../../../src/app/watch/renderer.ts';
import type { Size } from '../../../src/app/watch/scene.ts';
import { countCells } from '../../../src/lib/cells.ts';
import { behind, healthy, halved, noLeader, told, type RenderedModel } from './story.ts';
import { until } from '../../support/until.ts';

/**
 * The cost of the screen as numbers of frames and bytes for a scripted sequence. Time
 * is measured in the bench. The bounds have a third of slack over what is written today; one that no longer
 * holds is a screen that costs more on every cluster.
 */
interface Drawn {
  /** What Ink has written for each frame since the last call. */
  frames(): readonly string[];
  /** Tells the model, and waits until the terminal shows the model's frame. */
  after(change: () => void): Promise<void>;
  /** Writes on the terminal as another program would, and then acts like Ctrl-L. */
  redrawOver(text: string): void;
  resize(size: Size): void;
}

/** Ink puts each frame between the two marks of synchronized output. */
const [beginFrame, endFrame] = ['\u001B[?2026h', '\u001B[?2026l'];

class FakeTty extends Writable {
  readonly isTTY = true;
  columns: number;
  rows: number;
  written = '';
  readonly #emulator: Terminal;

  constructor({ columns, rows }: Size) {
    super();
    this.columns = columns;
    this.rows = rows;
    // As the kernel does for a terminal: a newline is also a return.
    this.#emulator = new xterm.Terminal({ cols: columns, rows, convertEol: true, allowProposedApi: true });
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.written += chunk.toString();
    this.#emulator.write(chunk);
    done();
  }

  resize({ columns, rows }: Size): void {
    this.columns = columns;
    this.rows = rows;
    this.#emulator.resize(columns, rows);
    this.emit('resize');
  }

  async lines(): Promise<readonly string[]> {
    await new Promise<void>((resolve) => this.#emulator.write('', resolve));
    const { active } = this.#emulator.buffer;
    return Array.from({ length: this.rows }, (_, y) =>
      active.getLine(y)!.translateToString(false, 0, this.columns).trimEnd(),
    );
  }
}

/** Opens the screen on an emulated terminal, in the way of `watch`. */
async function draw(model: RenderedModel, size: Size): Promise<Drawn> {
  const stdout = new FakeTty(size);
  const stdin = Object.assign(new PassThrough(), { isTTY: true, setRawMode() {}, ref() {}, unref() {} });
  const stage = new Renderer(model, 250, () => {});
  const io = {
    stdin,
    stdout,
    colour: true,
    signal: new AbortController().signal,
    onOpen() {},
  } as unknown as ScreenIo;
  const terminal = new OnTerminal<void>(io, stage, (now) => {
    model.resize(now);
    stage.changed(true);
  });
  const closed = terminal.show();
  onTestFinished(async () => {
    stage.stop();
    terminal.end();
    await closed;
  });

  const drawn: Drawn = {
    frames() {
      const frames = stdout.written.split(beginFrame).slice(1);
      stdout.written = '';
      return frames.map((frame) => frame.split(endFrame)[0]!);
    },
    async after(change) {
      change();
      stage.changed(true);
      const wanted = model.rows({ colour: true }).map((line) => stripVTControlCharacters(line).trimEnd());
      let shown: readonly string[] = [];
      await until('the frame', async () => isDeepStrictEqual((shown = await stdout.lines()), wanted), {
        show: () => [shown, wanted],
      });
    },
    resize: (now) => stdout.resize(now),
    redrawOver(text) {
      stdout.write(text);
      terminal.carryOut('redraw');
    },
  };
  await drawn.after(() => {});
  drawn.frames();
  return drawn;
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

test('without a change nothing is written, and a key is one frame', async () => {
  const model = told([healthy(5, 10, 1000)], { size: usual });
  const drawn = await draw(model, usual);
  const snapshot = healthy(5, 10, 1000);
  for (let seq = 0; seq < 50; seq += 1) await drawn.after(() => model.receive({ ...snapshot, seq }, 1000));
  await drawn.after(() => model.press('F1'));
  await drawn.after(() => model.press('j'));
  const frames = drawn.frames();
  expect(frames).toHaveLength(1);
  expect(Buffer.byteLength(frames[0]!)).toBeLessThan(1200);
});

test.for([
  [5, usual, 1400],
  [50, usual, 6200],
  [5, { columns: 80, rows: 24 }, 900],
  [50, { columns: 200, rows: 60 }, 10_500],
] as const)('busy, %i nodes: a frame a snapshot, of bounded size', async ([nodes, size, mostBytes]) => {
  const model = told([healthy(nodes, 900, 4000)], { size });
  const drawn = await draw(model, size);
  for (const snapshot of busy(nodes)) await drawn.after(() => model.receive(snapshot, standsStill));
  const frames = drawn.frames();
  expect(frames).toHaveLength(20);
  expect(Buffer.byteLength(frames.join('')) / frames.length).toBeLessThan(mostBytes);
});

test('no frame erases the screen, although each fills the last row', async () => {
  const model = told([healthy(5, 900, 4000)], { size: usual });
  const drawn = await draw(model, usual);
  for (const snapshot of [...busy(5).slice(8, 12), halved(5, 1310, 12_000), noLeader(5, 1310, 13_000)])
    await drawn.after(() => model.receive(snapshot, standsStill));
  for (const key of ['2', 'j', '5', 'enter', 'esc', '1', 'j', 'd', '?', 'q'])
    await drawn.after(() => model.press(key));

  const frames = drawn.frames();
  expect(frames.length).toBeGreaterThan(10);
  expect(model.rows().at(-1)).toContain('q leave');
  // Ink erases the screen with one sequence, or with one for each whole row.
  const erasures = ['[J', '[2J', '[3J', '[2K'].map((sequence) => `\u001B${sequence}`);
  expect(frames.filter((frame) => erasures.some((erasure) => frame.includes(erasure)))).toEqual([]);
});

test('a change behind wide characters is drawn in its column', async () => {
  const model = told([healthy(5, 900, 4000)], { size: usual });
  const drawn = await draw(model, usual);
  for (const key of [':', '名', '前', 'é', 'space', 'の', '1', 'backspace', '2'])
    await drawn.after(() => model.press(key));
  expect(model.rows().join('\n')).toContain('名前é の2');
  // Ink writes only the rest of the line, so it has to count the cells before it.
  expect(drawn.frames().at(-1)).not.toContain('名前');
});

test('a redraw removes what another program has written', async () => {
  const model = told([healthy(5, 900, 4000)], { size: usual });
  const drawn = await draw(model, usual);
  await drawn.after(() => drawn.redrawOver('\u001B[9;7Hnoise\n\nmore noise'));
  expect(drawn.frames().join('')).toContain('[2 overview]');
  await drawn.after(() => model.press('j'));
});

test('after a resize, no line of the old width is drawn again', async () => {
  const model = told([healthy(5, 900, 4000)], { size: usual });
  const drawn = await draw(model, usual);
  await drawn.after(() => drawn.resize({ columns: 70, rows: usual.rows }));
  const lines = stripVTControlCharacters(drawn.frames().join('\n')).split('\n');
  expect(Math.max(...lines.map(countCells))).toBeLessThanOrEqual(70);
  for (const size of [
    { columns: 70, rows: 20 },
    { columns: 130, rows: 16 },
    { columns: 62, rows: 45 },
    usual,
  ])
    await drawn.after(() => drawn.resize(size));
});
