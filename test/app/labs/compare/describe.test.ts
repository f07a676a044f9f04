import { expect, test } from 'vitest';
import { createDocument, describeComparison } from '../../../../src/app/labs/compare/describe.ts';
import { readFigures } from '../../../../src/app/labs/compare/figures.ts';
import {
  formatFiguresAsCsv,
  formatMarkdown,
  formatTables,
} from '../../../../src/app/labs/compare/formats.ts';
import { plain } from '../../../../src/lib/style.ts';

function runWith(changes = {}) {
  const latency = { p50: 22.4, count: 50 };
  return readFigures({
    writes: { ok: 100, refused: 10, unknown: 20 },
    reads: { ok: 100, refused: 0, unknown: 30 },
    failedOutsideGap: 1,
    lostWrites: 0,
    lostEdits: 0,
    downtime: { ms: 2000, recovered: true },
    regionDowntime: { ms: 2100, recovered: true },
    failovers: 1,
    staleReads: 0,
    looks: { stale: 200 },
    beforeFault: { reads: latency, writes: latency },
    converged: true,
    ...changes,
  } as never);
}

function compare(rows: Record<string, object>, repeat = 3) {
  const story = { sentence: 'n1 crashes.', lab: { file: 'crash.replab' }, commands: [] };
  const filled = Object.entries(rows).map(([text, row]) => ({
    choices: [{ text }],
    settings: { sync: text },
    story,
    misfit: null,
    remarks: [],
    failures: [],
    runs: [],
    ...row,
  }));
  return { story, varied: ['sync'], fixed: {}, common: [], repeat, rows: filled, remarks: [] } as never;
}

const never = {
  downtime: { ms: 13_000, recovered: false },
  regionDowntime: { ms: 13_000, recovered: false },
};
const syncs = compare({
  none: { runs: [17, 15, 16].map((lostWrites) => runWith({ lostWrites })) },
  all: { runs: [never, never, never].map(runWith) },
  n9: { misfit: 'There is no n9.' },
});

test('a cell has the median and the range; columns that say the same of all runs become sentences', () => {
  const sheet = describeComparison(syncs);
  expect(formatTables(sheet, plain).split('\n')).toEqual([
    'sync  lost writes  downtime         write p50  read p50',
    'none  16 (15–17)   2.0 s            22 ms      22 ms',
    'all   0            never recovered  22 ms      22 ms',
    'n9    n/a          n/a              n/a        n/a',
  ]);
  expect(sheet.notes).toEqual([
    expect.stringMatching(
      /medians of 3 runs.*No run lost an edit\. Each run had 1 failover\. No read was stale\. The nodes always converged/,
    ),
    'sync=all: Writes had failed for 13s when the story ended.',
    'sync=n9: n/a. There is no n9.',
  ]);
});

test('a narrow terminal gets several tables, each with the settings', () => {
  const lines = formatTables(describeComparison(syncs), plain, 40).split('\n');
  expect(lines.filter((line) => line.startsWith('sync'))).toHaveLength(2);
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThan(40);
});

test('what is not known is never 0, and is never folded away', () => {
  const unknown = runWith({ lostWrites: null, lostEdits: null, converged: null });
  const { columns } = describeComparison(
    compare(
      { a: { runs: [unknown, unknown] }, b: { runs: [unknown, runWith()] }, c: { failures: [{ why: 'x' }] } },
      2,
    ),
  );
  const cells = Object.fromEntries(
    columns.map(({ title, cells: own }) => [title, own.map(({ text }) => text)]),
  );
  expect(cells).toMatchObject({
    'lost writes': ['not known', '0, 1 not known', 'failed'],
    'lost edits': ['not known', '0, 1 not known', 'failed'],
    downtime: ['not known', '2.0 s, 1 not known', 'failed'],
    'stale reads': ['not known', '0 %, 1 not known', 'failed'],
    converged: ['not known', 'yes, 1 not known', 'failed'],
    runs: ['2/2', '2/2', '0/2'],
  });
});

test('a table that is not complete claims nothing about the missing runs, and files hide no unknown run', () => {
  const partial = compare({ a: { runs: [runWith(), runWith({ lostWrites: null })] }, b: {} });
  expect(describeComparison(partial).notes[0]).toMatch(/^Not all runs were measured/);
  expect(describeComparison(compare({ a: {} })).notes).toEqual([]);
  expect(createDocument(partial)).toMatchObject({ rows: [{ lostWrites: null }, {}] });
  expect(formatFiguresAsCsv(partial).split('\n')[1]).toMatch(/^a,2,,,,0,/);
});

test('a few operations before the fault give no latency', () => {
  const few = { p50: 46, count: 3 };
  expect(runWith({ beforeFault: { reads: few, writes: few } })).toMatchObject({
    writeP50Ms: null,
    readP50Ms: null,
  });
});

test('one bad run shows: a stale read, some keys or a region down, an outage without an end', () => {
  const runs = [
    runWith({ staleReads: 1, failedOutsideGap: 20, reads: { ok: 50, refused: 80, unknown: 0 } }),
    runWith({ regionDowntime: { ms: 6000, recovered: true } }),
    runWith(never),
  ];
  const { columns } = describeComparison(compare({ a: { runs } }));
  expect(Object.fromEntries(columns.map(({ title, cells }) => [title, cells[0].text]))).toMatchObject({
    'stale reads': '0 % (0–<1)',
    downtime: '2.0 s (2.0–never)',
    'failed writes': '30, 1 not known',
    'failed reads': '80 (30–80), 1 not known',
    'worst region': '6.0 s (2.1–never)',
  });
});

test('JSON, CSV and Markdown have the same figures', () => {
  expect(createDocument(syncs)).toMatchObject({
    rows: [
      { lostWrites: { median: 16, min: 15, max: 17 }, writeP50Ms: { median: 22.4 } },
      { downtimeMs: { median: 'never' } },
      { notApplicable: 'There is no n9.', lostWrites: null },
    ],
  });

  const [head, ...lines] = formatFiguresAsCsv(syncs)
    .split('\n')
    .map((line) => line.split(','));
  const readColumn = (title: string) => lines.map((line) => line[head.indexOf(title)]);
  expect(readColumn('lostWrites.median')).toEqual(['16', '0', '']);
  expect(readColumn('downtimeMs.max')).toEqual(['2000', 'Infinity', '']);

  expect(formatMarkdown(describeComparison(syncs))).toContain('| none | 16 (15–17) | 2.0 s |');
  expect(formatMarkdown(describeComparison(compare({ 'a|b': {} })))).toContain(String.raw`| a\|b |`);
});
