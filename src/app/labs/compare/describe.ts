/** Puts the rows of a comparison into words, and into its JSON document. */
import { formatDuration } from '../../../lib/duration.ts';
import { count } from '../../../lib/text.ts';
import { describeColumns } from './columns.ts';
import { figureNames, measureWholeSpread } from './figures.ts';
import type { Row } from './run-stories.ts';
import type { Settings } from './settings.ts';
import type { Sheet, SheetColumn } from './sheet.ts';
import type { Story } from './story.ts';

export interface Comparison {
  readonly story: Story;
  /** The titles of the `--vary` options. */
  readonly varied: readonly string[];
  readonly fixed: Settings;
  /** The settings that all rows have, also from the story, such as `rate=30/s`. */
  readonly common: readonly string[];
  readonly repeat: number;
  readonly rows: readonly Row[];
  /** Sentences about all rows. */
  readonly remarks: readonly string[];
}

export function describeComparison(comparison: Comparison): Sheet {
  const { story, varied, common, repeat, rows, remarks } = comparison;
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
      : `Figures are medians of ${count(repeat, 'run')}, with their range.`;
  const scope = isPartial
    ? 'Not all runs were measured, and all of this is only about those that were.'
    : method;
  const summary = rows.some(({ runs }) => runs.length > 0) ? [[scope, ...folded].join(' ')] : [];
  return {
    story: common.length === 0 ? story.sentence : `${story.sentence} All rows have ${common.join(' ')}.`,
    varied,
    settings: rows.map(({ choices }) => choices.map(({ text }) => text)),
    columns: isPartial ? [...shown, runCounts] : shown,
    notes: [...summary, ...describeRows(comparison), ...remarks],
  };
}

/** A sentence about several rows stands once, and the sentences about the same rows form one note. That about all rows is first. */
function describeRows(comparison: Comparison): readonly string[] {
  const rowsBySentence = new Map<string, Set<Row>>();
  for (const row of comparison.rows)
    for (const sentence of listRemarks(row)) rowsBySentence.getOrInsert(sentence, new Set()).add(row);

  const byLabel = Map.groupBy(rowsBySentence, ([, affected]) => labelRows(comparison, affected));
  return [...byLabel]
    .toSorted(([a], [b]) => Number(a !== '') - Number(b !== ''))
    .map(([label, entries]) => label + entries.map(([sentence]) => sentence).join(' '));
}

/** Such as `engine=mysql: `, if that one setting tells these rows from the others. Empty for all rows. */
function labelRows({ varied, rows }: Comparison, affected: ReadonlySet<Row>): string {
  if (affected.size === rows.length) return '';

  const allColumns = [...varied.keys()];
  const distinguishing = allColumns.find((i) => {
    const values = new Set(Array.from(affected, ({ choices }) => choices[i]));
    return rows.every((row) => affected.has(row) === values.has(row.choices[i]));
  });
  const named = distinguishing === undefined ? allColumns : [distinguishing];
  const labels = Array.from(affected, ({ choices }) =>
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
      ...Object.fromEntries(figureNames.map((name) => [name, measureWholeSpread(row.runs, name)])),
      runs: row.runs,
      failures: row.failures,
      notes: [...new Set(listRemarks(row))],
    })),
    notes: remarks,
  };
  const text = JSON.stringify(document, (_name, value: unknown) => (value === Infinity ? 'never' : value));
  return JSON.parse(text) as { readonly schema: 'replab.compare/1' };
}
