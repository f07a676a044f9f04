import { describe, expect, test } from 'vitest';
import { widthOf } from '../../../src/app/text/line.ts';
import { fc } from '../../support/property.ts';
import { openAt, recordStory } from './replayed.ts';
import { behind, healthy, noLeader, told } from './story.ts';

const story = recordStory();

describe('frames of a replay', () => {
  test.for([
    { name: '80x24', size: { columns: 80, rows: 24 }, ascii: false },
    { name: '120x40-ascii', size: { columns: 120, rows: 40 }, ascii: true },
  ])('golden: $name', async ({ name, size, ascii }) => {
    const { press, text } = openAt(story, 12_500, { size, ascii });
    const pages = [['1'], ['b', '+', '4'], ['?'], ['end']].map((keys) => {
      press(...keys);
      return `${'='.repeat(size.columns)}\n${text()}\n`;
    });
    await expect(pages.join('')).toMatchFileSnapshot(`golden/replay-${name}.txt`);
  });

  test('each frame fits, says that it is a replay, and keeps to --ascii', async () => {
    const run = recordStory({ gaps: ['Snapshots are missing after 3.00 s, because a file is damaged.'] });
    const sizes = fc.record({
      columns: fc.integer({ min: 20, max: 140 }),
      rows: fc.integer({ min: 3, max: 45 }),
    });
    const keys = fc.constantFrom('1', '2', '3', '4', '5', 'enter', '?');
    await fc.assert(
      fc.property(sizes, keys, fc.integer({ min: 1000, max: 75_000 }), (size, key, atMs) => {
        const { press, text } = openAt(run, atMs, { size, ascii: true });
        press(key);
        const lines = text().split('\n');
        expect(lines.length).toBeLessThanOrEqual(size.rows);
        expect(Math.max(...lines.map(widthOf))).toBeLessThanOrEqual(size.columns);
        expect(text()).toMatch(/^[ -~\n]*REPLAY[ -~\n]*$/);
      }),
    );
  });

  test('a time has the history that a live screen had, on whichever way it is reached', async () => {
    // More snapshots than lie between two checkpoints. The leader is dead for a while, so it has last known values.
    const snapshots = Array.from({ length: 300 }, (_, i) =>
      i % 100 >= 50 ? noLeader(3, 100 + i, i * 130) : behind(3, 100 + i, i % 7, i * 130),
    );
    const run = recordStory({ snapshots, endMs: 40_000 });
    const keys = fc.array(fc.constantFrom('left', 'right', '<', '>', ',', '.', 'n', 'N', 'end'), {
      maxLength: 12,
    });
    await fc.assert(
      fc.property(keys, (names) => {
        const { press, text, playback, player } = openAt(run, 20_000);
        press(...names);
        const { atMs } = playback();
        const fresh = openAt(run, atMs);
        // The selection belongs to the user, and not to the time.
        for (const one of [fresh.press, press]) one('g');
        expect(text()).toBe(fresh.text());
        const live = told(snapshots.filter(({ tMs }) => tMs <= atMs));
        live.tick(atMs);
        // The connectivity has functions, which are never equal.
        expect({ ...player.model.seen.history, network: null }).toEqual({
          ...live.seen.history,
          network: null,
        });
      }),
      { numRuns: 25 },
    );
  });

  test('a jump reads few snapshots of a long run', () => {
    const one = healthy(3, 5, 0);
    let reads = 0;
    const snapshots = Array.from({ length: 10_000 }, (_, i) => ({
      ...one,
      tMs: i * 360,
      get nodes() {
        reads++;
        return one.nodes;
      },
    }));
    const { press, text } = openAt(recordStory({ snapshots, endMs: 3_600_000 }), 0);
    reads = 0;
    press('end', '{');
    expect(text()).toContain('+3540.00s');
    expect(reads).toBeLessThan(300);
  });

  test('a short lag does not stay in the sparkline through a quiet time', () => {
    const run = recordStory({ snapshots: [behind(3, 9, 4, 1000), healthy(3, 9, 1100)] });
    expect(openAt(run, 2600).player.model.seen.history.lag.get('n3')).toEqual([4, 0, 0, 0]);
  });

  test('operations and events of a later time are not shown', () => {
    const at = (atMs: number): string => openAt(story, atMs, { view: 'keys' }).text();
    expect(at(1500)).toContain('no operation is recorded up to this time');
    expect(at(6999)).toMatch(/n3 +waits +read +seat$/m);
    expect(at(7000)).toMatch(/n3 +ok +read +seat +Alice$/m);
    expect(openAt(story, 3099, { view: 'events' }).text()).not.toContain('isolate');
    expect(openAt(story, 3100, { view: 'events' }).text()).toContain('isolate');
  });

  test('gaps are shown, except those about messages; without snapshots there is nothing to play', () => {
    const gaps = [
      'Messages between the nodes are not recorded.',
      'Snapshots are missing.',
      'A history is left out.',
    ];
    const messageGaps = gaps.slice(0, 1);
    const { press, text } = openAt(recordStory({ gaps, messageGaps }), 1000);
    expect(text()).toMatch(/▲ Snapshots are missing\. +\? has more/);
    press('?');
    expect(text()).toContain('A history is left out.');
    expect(text()).not.toContain('Messages');
    expect(() => recordStory({ gaps, messageGaps, snapshots: [] })).toThrow(
      'nothing to play. Snapshots are missing.',
    );
  });
});

describe('keys of a replay', () => {
  test.for([
    ['right', 5100],
    ['left', 3100],
    ['>', 14_100],
    ['<', 1000],
    ['}', 64_100],
    ['home', 1000],
    ['end', 75_000],
    ['n', 5200],
    ['N', 3100],
    ['.', 4500],
    [',', 4000],
    ['] ]', 72_000],
    ['[', 3100],
    ['[ [', 1000],
  ] as const)('%s goes from 4100 ms to %d ms', ([keys, atMs]) => {
    const { press, playback } = openAt(story, 4100);
    press(...keys.split(' '));
    expect(playback().atMs).toBe(atMs);
  });

  test('it plays at its speed in both directions, waits behind the help, and stops at the ends', () => {
    const { press, playback, player } = openAt(story, 4000);
    const playAfter = (...keys: readonly string[]): number => {
      press(...keys);
      player.play(1000);
      return playback().atMs;
    };
    const steps = [
      [],
      ['space'],
      ['+'],
      ['?'],
      ['esc', '-', '-', 'b'],
      ['space'],
      ['space', '+', '+', '+', '+'],
    ];
    expect(steps.map((keys) => playAfter(...keys))).toEqual([4000, 5000, 7000, 7000, 6500, 6500, 1000]);
    expect(playback()).toMatchObject({ isPlaying: false, direction: 1 });
    expect([playAfter('end', 'left', 'space'), playAfter('space')]).toEqual([75_000, 11_000]);
  });

  test('a quiet time is skipped in both directions, unless the user wants it', () => {
    const { press, playback, player, text } = openAt(story, 13_500);
    press('space');
    player.play(1000);
    expect(playback().atMs).toBe(70_000);
    expect(text()).toContain('skipped 55.5s in which nothing happened');
    press('b');
    player.play(1000);
    expect(playback().atMs).toBe(14_000);
    press('w', 'b');
    player.play(1000);
    expect(playback().atMs).toBe(15_000);
  });

  test('keys that change a cluster do nothing', () => {
    const { press, text } = openAt(story, 12_500);
    const before = text();
    for (const key of 'xsihmpzctrQ:') expect([key, press(key), text()]).toEqual([key, [], before]);
    const others = Array.from({ length: 94 }, (_, i) => String.fromCodePoint(33 + i));
    const effects = others.flatMap((key) => press(key, 'y', 'enter', 'esc', 'esc'));
    expect(effects).toEqual([{ kind: 'leave' }]);
  });
});
