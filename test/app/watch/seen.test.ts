import { describe, expect, test } from 'vitest';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { unicodeGlyphs } from '../../../src/app/watch/glyphs.ts';
import { findingsOf } from '../../../src/app/watch/headline.ts';
import {
  advance,
  bucketMs,
  isMoving,
  noHistory,
  remember as rememberWith,
  type ScreenHistory,
} from '../../../src/app/watch/history.ts';
import { writesPerSecond } from '../../../src/app/watch/write-history.ts';
import { singleLeaderFields } from '../../../src/replication/single-leader/observer/fields.ts';
import { clip, clipLine, clipStart, fit, safe, lineText, widthOf } from '../../../src/app/text/line.ts';
import { sparkline } from '../../../src/app/watch/sparkline.ts';
import { at, node, sample } from '../../cluster/client/sample.ts';
import { epochOf, statusOf } from '../../replication/single-leader/statuses.ts';
import { behind, differing, healthy, noLeader, told, twoLeaders } from './story.ts';

const remember = (history: ScreenHistory, snapshot: Snapshot) =>
  rememberWith(history, snapshot, singleLeaderFields.picture);
const lagOf = (snapshots: readonly Snapshot[], id: string) =>
  snapshots.reduce(remember, noHistory).lag.get(id);

describe('history', () => {
  test('a bucket holds the most of its time; what was between two buckets goes on as it was', () => {
    const late = (missing: number, tMs: number): Snapshot => behind(3, 1000, missing, tMs);
    expect(lagOf([late(0, 0), late(90, 100), late(3, 400)], 'n3')).toEqual([90]);
    expect(lagOf([late(0, 0), late(7, 500), late(0, 2000)], 'n3')).toEqual([0, 7, 7, 7, 0]);
  });

  test('not known is not 0', () => {
    expect(lagOf([healthy(3, 10, 0), noLeader(3, 10, 500)], 'n1')).toEqual([0, null]);
  });

  test('the rate is that of the last seconds, and falls to 0 when nothing comes', () => {
    const writing = Array.from({ length: 9 }, (_, i) => healthy(3, 100 + i * 50, i * 500));
    const history = writing.reduce(remember, noHistory);
    expect(writesPerSecond(history.writes, 4000)).toBeCloseTo(100, -0.5);
    expect(writesPerSecond(history.writes, 5000)).toBeCloseTo(50, -0.5);
    expect(writesPerSecond(history.writes, 6000)).toBe(0);
    expect(isMoving(history, 5000, 20)).toBe(true);
  });

  test('at rest nothing moves; a peak does until it has moved out', () => {
    expect(isMoving(remember(noHistory, healthy(3, 10, 0)), 0, 20)).toBe(false);
    const peak = [behind(3, 10, 5, 0), healthy(3, 10, bucketMs)].reduce(remember, noHistory);
    expect(isMoving(peak, bucketMs, 20)).toBe(true);
    expect(isMoving(advance(peak, 25 * bucketMs), 25 * bucketMs, 20)).toBe(false);
  });

  test('what a dead leader had that nobody else has is remembered', () => {
    const size = { columns: 120, rows: 24 };
    const model = told([healthy(3, 40, 1000), noLeader(3, 37, 2000)], { size });
    expect(model.rows()[0]).toContain(
      'no leader: writes are refused · n1 had at least 3 entries that followers lack · n1 is killed',
    );
    expect(model.rows().join('\n')).toMatch(/n1 +✕ killed +\? +\(40\)/);
  });
});

describe('the first line', () => {
  const said = (snapshot: Snapshot): readonly string[] =>
    findingsOf(told([snapshot]).scene()).map(({ text }) => text);

  test('all is well', () => {
    expect(said(healthy(3, 10, 0))).toEqual(['n1 leads epoch 1@n1, all followers are up to date']);
    const alone = node('n1', { replicas: [at(10, { role: 'leader', settings: { sync: 'none' } })] });
    expect(said(sample({ nodes: [alone] }))).toEqual(['n1 leads epoch 1@n1, alone']);
  });

  test('the worst first', () => {
    expect(said(twoLeaders(3, 10, 0))).toEqual([
      '2 leaders: n1 (1@n1) has not heard of n2 (2@n2)',
      'n1 has entries that the leader lacks',
      'cut into {n2 n3}, {n1}',
      '3 writes wait for other replicas',
      'n1 has 7 entries that n2 lacks, and will discard them when it follows n2',
      'n2 leads epoch 2@n2',
    ]);
  });

  test('one writes, several write', () => {
    const nodes = ['n1', 'n2', 'n3'].map((id, i) =>
      node(id, { replicas: [statusOf([[epochOf(3 - i, id), 10]], { role: 'leader' })] }),
    );
    expect(said(sample({ nodes }))[0]).toBe('3 leaders: n2 (2@n2), n3 (1@n3) have not heard of n1 (3@n1)');
    const waiting = (pending: number): Snapshot => {
      const all = healthy(3, 10, 0);
      return {
        ...all,
        nodes: all.nodes.map((one) =>
          one.id === 'n1' ? { ...one, pending, waiting: { requests: pending, oldestMs: 1500 } } : one,
        ),
      };
    };
    expect(said(waiting(1))).toContain('1 write waits for other replicas');
    expect(said(waiting(2))).toContain('2 writes wait for other replicas');
  });

  test('many are counted', () => {
    const nodes = Array.from({ length: 9 }, (_, i) =>
      i < 2 ? node(`n${i + 1}`) : node(`n${i + 1}`, { replicas: [at(10 - i)] }),
    );
    expect(said(sample({ nodes, forMs: 1500 }))).toEqual([
      'n9 is 8 entries behind',
      'n8 is 7 entries behind',
      '5 more nodes have problems',
      'n1 leads epoch 1@n1',
    ]);
  });

  test('a diverged key by name, once it is known', () => {
    const digest = { ...at(10).digest, value: 43 };
    const snapshot = sample({ nodes: [node('n1'), node('n2', { replicas: [at(10, { digest })] })] });
    expect(said(snapshot)[0]).toBe('diverged on n2');
    const [n1] = differing.kind === 'read' ? differing.diff.nodes : [];
    if (n1?.state !== 'diverged' || differing.kind !== 'read') throw new Error('the sample has diverged');
    const diff = { ...differing, diff: { ...differing.diff, nodes: [{ ...n1, forked: false }] } };
    const [first] = findingsOf(told([snapshot], { diff }).scene());
    expect(first!.text).toBe(
      'diverged: "日本語のとても長い名前のキー" is "京都" on n1, "東京" on n2, and 1 more',
    );
  });
});

describe('lines', () => {
  test('cells, not characters, are counted', () => {
    expect(widthOf('東京')).toBe(4);
    expect(clip('東京都', 5, '…')).toBe('東京…');
    expect(clip('東京都', 4, '…')).toBe('東…');
    expect(fit('東', 4, '…', true)).toBe('  東');
    expect(widthOf('👩‍👩‍👧')).toBe(2);
    expect(clip('👩‍👩‍👧👩‍👩‍👧x', 4, '…')).toBe('👩‍👩‍👧…');
  });

  test('a cut is marked, whichever piece it falls into', () => {
    const line = ['abc', ['bold', 'def'], 'ghi'] as const;
    for (let width = 1; width < 9; width += 1) {
      const text = lineText(clipLine(line, width, '~'));
      expect(text).toBe(`${'abcdefghi'.slice(0, width - 1)}~`);
    }
    expect(lineText(clipLine(line, 9, '~'))).toBe('abcdefghi');
  });

  test('data cannot move the cursor', () => {
    expect(safe('a\u001B[2J\nb\t\u009B', false)).toBe(String.raw`a\u{1b}[2J\nb\t\u{9b}`);
    expect(safe('né', true)).toBe(String.raw`n\u{e9}`);
  });

  test('an escape is cut before it, never in it', () => {
    const text = safe('日本語', true);
    expect(clip(text, 17, '~')).toBe(String.raw`\u{65e5}\u{672c}~`);
    expect(clip(text, 16, '~')).toBe(String.raw`\u{65e5}~`);
    expect(clip(safe('日a\nb', true), 11, '~')).toBe(String.raw`\u{65e5}a~`);
    expect(clip(safe('東\u009Bx', false), 8, '…')).toBe('東…');
  });

  test('the end of what is too long, where it is typed', () => {
    expect(clipStart('abcdef', 4, '…')).toBe('…def');
    expect(clipStart('東京都', 4, '…')).toBe('…都');
    expect(clipStart('abc', 3, '…')).toBe('abc');
  });
});

test('sparkline: nothing is the lowest bar and only that; not known is a gap', () => {
  expect(sparkline([0, 1, 10, 100, 1000, null, 0], 1000, unicodeGlyphs)).toBe('▁▂▃▆█ ▁');
  expect(sparkline([0, 1], 1, unicodeGlyphs)).toBe('▁█');
  expect(sparkline([0, 0], 0, unicodeGlyphs)).toBe('▁▁');
});
