import { expect, test } from 'vitest';
import { measureFaults } from '../../../src/cluster/load/fault-figures.ts';

/** One write each 100 ms: `+` survives, `x` is acknowledged and lost, `?` times out, `e` is an edit. The regions take turns. */
function measure(course: string, { regions, events = [] }: { regions?: string[]; events?: object[] } = {}) {
  const recorded = course.split('').map((sign, i) => ({
    client: i % (regions?.length ?? 1),
    isRead: false,
    isEdit: sign === 'e',
    tookMs: 10 + i,
    operation: {
      line: i,
      start: i,
      node: 'n1',
      outcome: sign === '?' ? 'info' : 'ok',
      startMs: 100 * i,
      endMs: sign === '?' ? null : 100 * i + 10,
    },
  }));
  const lostLines = new Set(recorded.flatMap((_, i) => (course[i] === 'x' ? [i] : [])));
  return measureFaults({ plan: { regions }, recorded, lostLines, events, startMs: 0 } as never);
}

test.for([
  ['no fault', '++++', { ms: 100, recovered: true }],
  ['an outage', '++???++', { ms: 400, recovered: true }],
  ['lost writes do not end a gap', '++xx?++', { ms: 400, recovered: true }],
  ['nor do edits', '++xex++', { ms: 400, recovered: true }],
  ['an outage from the start', '???++', { ms: 310, recovered: true }],
  ['an outage to the end, without the last timeout', '++????', { ms: 390, recovered: false }],
  ['only lost writes in the end', '++xxxx', { ms: 390, recovered: false }],
  ['no write at all succeeds', '?????', { ms: 400, recovered: false }],
  ['one late failure after an outage', '+?????++?', { ms: 600, recovered: true }],
  [
    'a second outage that is shorter, but open',
    `+${'?'.repeat(20)}+${'?'.repeat(11)}`,
    { ms: 1090, recovered: false },
  ],
  [
    'all nodes die after a longer outage',
    `+${'?'.repeat(20)}+${'?'.repeat(7)}`,
    { ms: 690, recovered: false },
  ],
  ['one last write that fails is no outage', '++++??', { ms: 190, recovered: true }],
  ['one write has no gap', '+', null],
] as const)('downtime: %s', ([, course, downtime]) => {
  expect(measure(course).downtime).toEqual(downtime && { ...downtime, fromMs: expect.any(Number) });
});

test('a region that cannot write shows although the others can', () => {
  expect(measure('+++?+?+?++', { regions: ['us', 'eu'] })).toMatchObject({
    downtime: { ms: 200, recovered: true },
    regionDowntime: { region: 'eu', ms: 800, recovered: true },
  });
});

test('writes that fail between acknowledgements are counted beside the downtime', () => {
  expect(measure('++???++').failedOutsideGap).toBe(0);
  expect(measure('++???').failedOutsideGap).toBe(0);
  expect(measure('+?+??+?+?+')).toMatchObject({ downtime: { ms: 300, fromMs: 210 }, failedOutsideGap: 3 });
});

test('latency is taken before the first fault, on open connections; failovers count until the clients end', () => {
  const events = [
    { name: 'killed', tMs: 350, fields: {} },
    { name: 'promoted', tMs: 500, fields: {} },
    { name: 'promoted', tMs: 5000, fields: {} },
  ];
  expect(measure('++++?+++', { events })).toMatchObject({
    beforeFault: { writes: { count: 3, p50: 12, max: 13 }, reads: { count: 0, p50: null } },
    failovers: 1,
  });
});
