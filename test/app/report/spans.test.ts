import { describe, expect, test } from 'vitest';
import { describePageEvent } from '../../../src/app/report/events.ts';
import {
  listDivergences,
  listFaultRanges,
  listNodeSpans,
  listSilences,
  listSplitBrains,
} from '../../../src/app/report/spans.ts';
import type { NodeView, Snapshot } from '../../../src/model/snapshot.ts';
import { createLeaderPage } from '../../../src/replication/single-leader/observer/page.ts';
import { behind, healthy } from '../watch/story.ts';
import { tellEvents } from './events.ts';

const mode = createLeaderPage('entries');

function listSpans(events: ReturnType<typeof tellEvents>, snapshots: readonly Snapshot[] = []) {
  const spans = listNodeSpans({ events, snapshots, endMs: 1000 }, mode);
  return { spans, lines: spans.map(({ node, text, fromMs, toMs }) => `${node} ${text} ${fromMs}-${toMs}`) };
}

/** n1 leads in it. */
function answeredAt(answerMs: number, tMs: number): Snapshot {
  const snapshot = healthy(1, 5, tMs);
  return { ...snapshot, nodes: snapshot.nodes.map((node) => ({ ...node, seenMs: tMs - answerMs })) };
}

describe('the states of nodes', () => {
  test('a paused leader still leads, so its successor makes a split brain until it steps down', () => {
    const { spans, lines } = listSpans(
      tellEvents(
        ['n1', 'promoted', { epoch: '1@n1' }],
        ['n1', 'paused'],
        ['n2', 'promoted', { epoch: '2@n2' }],
        ['n1', 'resumed'],
        ['n1', 'stepped-down'],
        ['n2', 'killed'],
      ),
    );
    expect(lines).toEqual([
      'n1 leads in epoch 1 0-400',
      'n1 paused 100-300',
      'n2 leads in epoch 2 200-500',
      'n2 killed 500-1000',
    ]);
    expect(listSplitBrains(spans, 1)).toEqual([{ fromMs: 200, toMs: 400, text: '2 nodes lead: n1, n2' }]);
  });

  test('a switchover of servers is no split brain', () => {
    const { lines } = listSpans(
      tellEvents(
        ['n1', 'promoted', { epoch: '1@n1' }],
        ['n2', 'promoted', { epoch: '2@n2', heldMs: 9 }],
        ['n1', 'stepped-down'],
      ),
    );
    expect(lines).toEqual(['n1 leads in epoch 1 0-100', 'n2 leads in epoch 2 100-1000']);
  });

  test('the leaders of two shards are no split brain', () => {
    const { spans } = listSpans(
      tellEvents(['n1', 'promoted', { shard: 0 }], ['n2', 'promoted', { shard: 1 }]),
    );
    expect(spans).toHaveLength(2);
    expect(listSplitBrains(spans, 2)).toEqual([]);
  });

  test('a leader goes on leading through a reset in place', () => {
    const events = tellEvents(['n1', 'started'], [null, 'reset', { inPlace: true }]);
    expect(listSpans(events, [answeredAt(40, 50)]).lines).toEqual(['n1 leads 50-1000']);
  });

  test('a round of probes that spans a reset shows no leader after it', () => {
    const events = tellEvents(['n1', 'started', { pid: 7 }], [null, 'reset'], ['n1', 'started', { pid: 7 }]);
    expect(listSpans(events, [answeredAt(290, 300)]).lines).toEqual([]);
  });

  test('a snapshot shows a leader that has restarted, but an answer from before the restart does not', () => {
    const events = tellEvents(['n1', 'promoted', { epoch: '1@n1' }], ['n1', 'killed'], ['n1', 'started']);
    expect(listSpans(events, [answeredAt(50, 250), answeredAt(290, 300)]).lines).toEqual([
      'n1 leads in epoch 1 0-100',
      'n1 killed 100-200',
      'n1 leads 300-1000',
    ]);
  });
});

test('a fault ends when it is healed or replaced, at a reset, or with the recording', () => {
  const events = tellEvents(
    [null, 'isolate', { id: 'f1', text: 'a' }],
    [null, 'link', { id: 'f2', text: 'b' }],
    [null, 'link', { id: 'f3', text: 'c', replaced: 'f2' }],
    [null, 'healed', { ids: 'f1' }],
    [null, 'reset'],
    [null, 'cut', { id: 'f4', text: 'd' }],
  );
  const ranges = listFaultRanges({ events, endMs: 1000 }).map(
    ({ text, fromMs, toMs }) => `${text} ${fromMs}-${toMs}`,
  );
  expect(ranges).toEqual(['a 0-300', 'b 100-200', 'c 200-400', 'd 500-1000']);
});

test('a page names events and epochs in plain words', () => {
  const events = tellEvents(
    ['n1', 'split-brain-seen'],
    ['n1', 'lease-lapsed'],
    ['n1', 'promoted', { epoch: '5@n1.3' }],
  );
  expect(events.map(describePageEvent)).toMatchObject([
    { title: 'sees another leader' },
    { title: 'lease lapsed' },
    { text: 'takes over in epoch 5' },
  ]);
});

test('a running node that misses probes has not answered; a pause or one missed probe is no such time', () => {
  const seenAt = (tMs: number, n1: Partial<NodeView> = {}): Snapshot => {
    const snapshot = healthy(2, 5, tMs);
    return { ...snapshot, nodes: snapshot.nodes.with(0, { ...snapshot.nodes[0]!, ...n1 }) };
  };
  const snapshots = [
    seenAt(0),
    seenAt(1500, { role: null, busyMs: 500, isSilent: true }),
    seenAt(4000),
    seenAt(7000, { role: null, busyMs: 2000, state: 'paused' }),
    seenAt(8000, { role: null, busyMs: 3000, isSilent: true }),
    seenAt(8200),
  ];
  expect(listSilences({ snapshots, endMs: 9000 })).toMatchObject([
    {
      node: 'n1',
      kind: 'silent',
      fromMs: 1000,
      toMs: 4000,
      text: expect.stringMatching(/^has not answered for 3/),
    },
  ]);
});

describe('a divergence', () => {
  test('of an old recording lasts while the followers lag, until the contents are equal', () => {
    const diverged: Snapshot = { ...healthy(3, 5, 100), divergence: { state: 'diverged' } };
    const snapshots = [behind(3, 4, 1, 0), diverged, behind(3, 9, 2, 200), healthy(3, 9, 300)].map((one) => {
      const { compared: _, ...shard } = one.health.shards[0]!;
      return { ...one, health: { ...one.health, shards: [shard] } };
    });
    expect(listDivergences({ snapshots, endMs: 900 })).toEqual([
      { fromMs: 100, toMs: 300, text: 'the nodes diverged' },
    ]);
  });

  test('names its nodes, and ends with a comparison that finds the same data', () => {
    const snapshots = (['same', 'diverged', 'diverged', 'same'] as const).map((result, i): Snapshot => {
      const snapshot = behind(3, 9, 2, i * 100);
      const shard = { ...snapshot.health.shards[0]!, compared: { n3: { result, at: 7, ageMs: 0 } } };
      return { ...snapshot, health: { ...snapshot.health, shards: [shard] } };
    });
    expect(listDivergences({ snapshots, endMs: 900 })).toEqual([
      { fromMs: 100, toMs: 300, text: 'n3 diverged' },
    ]);
  });
});
