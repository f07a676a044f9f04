/** Puts the rows of a comparison into words, and into its JSON document. */
import { formatDuration } from '../../../lib/duration.ts';
import { count, formatPairs } from '../../../lib/text.ts';
import { describeColumns } from './columns.ts';
import { figureNames, measureSpread } from './figures.ts';
import type { Row } from './run-stories.ts';
import type { Settings } from './settings.ts';
import type { Sheet, SheetColumn } from './sheet.ts';
import type { Story } from './story.ts';

export interface Comparison {
  readonly story: Story;
  /** The titles of the `--vary` options. */
  readonly varied: readonly string[];
  readonly fixed: Settings;
  readonly repeat: number;
  readonly rows: readonly Row[];
  /** Sentences about all rows. */
  readonly remarks: readonly string[];
}

export function describeComparison(comparison: Comparison): Sheet {
  const { story, varied, fixed, repeat, rows, remarks } = comparison;
  const { shown, folded } = describeColumns(rows);
  const isPartial = rows.some(({ misfit, runs }) => misfit === null && runs.length < repeat);
  const runCounts: SheetColumn = {
    title: 'runs',
    meaning: 'the runs that were measured',
    cells: rows.map(({ misfit, runs }) => ({
      text: misfit === null ? `${runs.length}/${repeat}` : 'n/a',
      spread: null,
    })),
  };
  const method =
    repeat === 1
      ? 'Each row is one run.'
      : `Each figure is the median of ${count(repeat, 'run')}, with the range if they differ.`;
  const common = Object.keys(fixed).length === 0 ? '' : ` All rows have \`${formatPairs(fixed)}\`.`;
  return {
    story: `${story.sentence}${common}`,
    varied,
    settings: rows.map(({ choices }) => choices.map(({ text }) => text)),
    columns: isPartial ? [...shown, runCounts] : shown,
    notes: [[method, ...folded].join(' '), ...describeRows(comparison), ...remarks],
  };
}

/** A sentence about several rows stands once, and the sentences about the same rows form one note. */
function describeRows(comparison: Comparison): readonly string[] {
  const rowsBySentence = new Map<string, Set<Row>>();
  for (const row of comparison.rows)
    for (const sentence of listRemarks(row)) rowsBySentence.getOrInsert(sentence, new Set()).add(row);

  const byLabel = Map.groupBy(rowsBySentence, ([, meant]) => labelRows(comparison, meant));
  return Array.from(byLabel, ([label, entries]) => label + entries.map(([sentence]) => sentence).join(' '));
}

/** Such as `engine=mysql: `, if that one setting tells these rows from the others. Empty for all rows. */
function labelRows({ varied, rows }: Comparison, meant: ReadonlySet<Row>): string {
  if (meant.size === rows.length) return '';

  const allColumns = [...varied.keys()];
  const telling = allColumns.find((i) => {
    const values = new Set(Array.from(meant, ({ choices }) => choices[i]));
    return rows.every((row) => meant.has(row) === values.has(row.choices[i]));
  });
  const named = telling === undefined ? allColumns : [telling];
  const labels = Array.from(meant, ({ choices }) =>
    named.map((i) => `${varied[i]}=${choices[i]!.text}`).join(' '),
  );
  return `${[...new Set(labels)].join(', ')}: `;
}

function listRemarks({ misfit, failures, runs, remarks }: Row): readonly string[] {
  if (misfit !== null) return [`n/a. ${misfit}`];
  const failingMs = runs.flatMap(({ failingForMs }) => failingForMs ?? []);
  const never = `Writes had failed for ${formatDuration(Math.min(...failingMs))} when the story ended.`;
  return [
    ...failures.map(({ why }) => `A run failed. ${why}`),
    ...(failingMs.length === 0 ? [] : [never]),
    ...remarks,
  ];
}

/** JSON has no infinity, so a downtime without an end is `"never"`. */
export function createDocument(comparison: Comparison): { readonly schema: 'replab.compare/1' } {
  const { story, varied, fixed, repeat, rows, remarks } = comparison;
  const document = {
    schema: 'replab.compare/1',
    story: { file: story.lab.file, sentence: story.sentence },
    varied,
    fixed,
    repeat,
    rows: rows.map((row) => ({
      settings: row.settings,
      commands: row.story.commands.map(({ text }) => text),
      notApplicable: row.misfit,
      ...Object.fromEntries(figureNames.map((name) => [name, measureSpread(row.runs, name)])),
      runs: row.runs,
      failures: row.failures,
      notes: [...new Set(listRemarks(row))],
    })),
    notes: remarks,
  };
  const text = JSON.stringify(document, (_name, value: unknown) => (value === Infinity ? 'never' : value));
  return JSON.parse(text) as { readonly schema: 'replab.compare/1' };
}
