import type {
  PageData,
  PageMessage,
  PageOperation,
  Timeline,
} from '../../../../src/app/report/page/page-data.ts';

function makeWrite(
  fromMs: number,
  node: number,
  key: string,
  more: Partial<PageOperation> = {},
): PageOperation {
  const plain = { lane: 0, kind: 'write', outcome: 'ok', loss: null, detail: '' } as const;
  return { ...plain, node, fromMs, toMs: fromMs + 2, keys: [key], text: `put ${key} at-${fromMs}`, ...more };
}

function makeMessage(sentMs: number, more: Partial<PageMessage>): PageMessage {
  const plain = { from: 1, to: 2, class: 0, fate: 'delivered', text: 'append', operations: [] } as const;
  return { ...plain, sentMs, arrivedMs: sentMs + 1, ...more };
}

/** Seconds of silence, then five operations within 30 ms. It has one of everything that a page can draw. */
export const sampleTimeline: Timeline = {
  title: 'sample',
  fromMs: 0,
  toMs: 10_000,
  settings: [{ name: 'nodes', value: '3' }],
  totals: [{ name: 'acknowledged writes', value: '4' }],
  notes: [],
  lanes: [
    { name: 'alice', kind: 'client' },
    ...['n1', 'n2', 'n3'].map((name) => ({ name, kind: 'node' as const })),
  ],
  scenes: [
    { title: 'before', fromMs: 0, toMs: 4000 },
    { title: 'after', fromMs: 4000, toMs: 10_000 },
  ],
  states: [
    { lane: 1, kind: 'leads', fromMs: 0, toMs: 8000, text: 'leads in epoch 1' },
    { lane: 2, kind: 'leads', fromMs: 4500, toMs: 10_000, text: 'leads in epoch 2' },
    { lane: 3, kind: 'paused', fromMs: 2000, toMs: 3000, text: 'paused' },
    { lane: 3, kind: 'down', fromMs: 8500, toMs: 9500, text: 'down' },
  ],
  faults: [{ fromMs: 4100, toMs: 8000, text: 'isolate n1' }],
  alarms: [{ fromMs: 4500, toMs: 8000, text: '2 nodes lead: n1, n2' }],
  events: [{ lane: 2, atMs: 4500, kind: 'election', name: 'elected', text: 'n2 is elected', key: null }],
  operations: [
    makeWrite(1000, 1, 'x'),
    makeWrite(5000, 1, 'seat', { loss: 'discarded by n1' }),
    makeWrite(5006, 2, 'seat', { detail: 'position 2:2' }),
    makeWrite(5012, 1, 'seat', { kind: 'read', text: 'get seat → at-5000' }),
    makeWrite(5018, 3, 'y', { outcome: 'refused' }),
    makeWrite(5024, 1, 'y', { outcome: 'unknown', toMs: null }),
    makeWrite(9000, 2, 'y'),
  ],
  messages: [
    makeMessage(500, { class: 1, text: 'heartbeat' }),
    makeMessage(1001, { operations: [0] }),
    makeMessage(1001, { operations: [0], to: 3, fate: 'delayed', arrivedMs: 1300 }),
    makeMessage(5001, { operations: [1], fate: 'held', arrivedMs: 8001 }),
    makeMessage(5001, { operations: [1], to: 3, fate: 'lost', arrivedMs: null }),
    makeMessage(5007, { operations: [2], from: 2, to: 3, text: 'append 2:2' }),
    makeMessage(9001, { operations: [6], from: 2, to: 3, fate: 'unknown', arrivedMs: null }),
  ],
  messageClasses: [
    { name: 'log', means: 'It carries writes.', isRoutine: false },
    { name: 'heartbeat', isRoutine: true },
  ],
  contradictions: [{ claim: 'linearizable', standing: '', why: ['The read is stale.'], operations: [2, 3] }],
  plots: [
    {
      title: 'Lag',
      unit: 'entries',
      shape: 'steps',
      series: [
        {
          name: 'n3',
          points: [
            [0, 0],
            [4000, 7],
            [8500, null],
          ],
        },
      ],
    },
  ],
};

export function makePage(timeline: Timeline, more: Partial<PageData['runs'][number]> = {}): PageData {
  const command = { text: 'put y at-9000', comment: null, output: 'ok', result: 'ok', tone: 'good' } as const;
  const run: PageData['runs'][number] = {
    title: 'A sample',
    verdict: { text: 'passed', tone: 'good' },
    facts: [{ name: 'seed', value: '7' }],
    again: ['replab lab run sample --seed 7'],
    timelines: [timeline],
    story: [
      { kind: 'text', markdown: 'Two nodes *lead*.' },
      { kind: 'text', markdown: 'Both take writes.\n\nFirst, run this:' },
      { kind: 'commands', commands: [{ ...command, during: { timeline: 0, fromMs: 8990, toMs: 9010 } }] },
    ],
    ...more,
  };
  return { title: run.title, version: '1.2.3', runs: [run] };
}

/** A load of `events` operations and messages together, over a minute. */
export function makeLoad(events: number, nodes = 5, clients = 8): Timeline {
  const length = events / 5;
  const operations = Array.from({ length }, (_, i) =>
    makeWrite((i * 60_000) / length + ((i * i) % 97) / 100, clients + (i % nodes), `k${(i * 7) % 50}`, {
      lane: i % clients,
      loss: i > length / 2 && i < length * 0.52 ? 'discarded by n1' : null,
    }),
  );
  const messages = operations.flatMap(({ fromMs, node }, i) =>
    [1, 2, 3, 4].map((step) =>
      makeMessage(fromMs + step / 10, { from: node!, to: clients + ((i + step) % nodes), operations: [i] }),
    ),
  );
  const lanes = Array.from({ length: clients + nodes }, (_, i) =>
    i < clients
      ? ({ name: `c${i + 1}`, kind: 'client' } as const)
      : ({ name: `n${i - clients + 1}`, kind: 'node' } as const),
  );
  const empty = { scenes: [], states: [], events: [], contradictions: [] };
  return { ...sampleTimeline, ...empty, toMs: 60_000, lanes, operations, messages };
}
