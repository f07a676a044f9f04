import { fold } from '../../../lib/fold.ts';
import type { Style } from '../../../lib/style.ts';
import { table } from '../../text/table.ts';
import { valueText } from '../parse/placeholders.ts';
import { verdictWord } from './report-text.ts';
import type { LabResult } from '../run/run-lab.ts';
import { worst } from '../verdict.ts';

interface Column {
  readonly engine: string;
  readonly runs: readonly LabResult[];
}

/**
 * One text for each lab that has measures: a table with a column for each engine, and then the findings. `engines`: the
 * order of the columns.
 */
export function compareRuns(
  results: readonly LabResult[],
  engines: readonly string[],
  width: number,
  style: Style,
): readonly string[] {
  return [...Map.groupBy(results, ({ lab }) => lab.name)].flatMap(([name, ofLab]) => {
    const names = [...new Set(ofLab.flatMap(({ measures }) => measures.map((one) => one.name)))];
    const findsNothing = ofLab.every(({ findings }) => findings.length === 0);
    if (names.length === 0 && findsNothing) return [];
    const columns = (engines.length === 0 ? [null] : engines)
      .map((engine) => ({
        engine: engine ?? 'this run',
        runs: ofLab.filter(({ lab }) => lab.engine === engine),
      }))
      .filter(({ runs }) => runs.length > 0);
    const rows = names.map((measure) => [measure, ...columns.map(({ runs }) => cellText(measure, runs))]);
    const verdicts = columns.map(({ runs }) => verdictWord(worst(runs.map(({ verdict }) => verdict))));
    const head = [name, ...columns.map(({ engine }) => engine)];
    const values = table(head, [...rows, ['result', ...verdicts]], style);
    return [['', values, ...findingLines(columns, width, style)].join('\n')];
  });
}

/** Several runs give a range of numbers, or a list of their different values. */
function cellText(measure: string, runs: readonly LabResult[]): string {
  const found = runs.flatMap(({ measures }) => measures.filter(({ name }) => name === measure));
  const values = [...new Set(found.map(({ value }) => value))];
  if (values.length === 0) return '-';
  if (values.length > 1 && values.every((value) => typeof value === 'number'))
    return `${valueText(Math.min(...values))} to ${valueText(Math.max(...values))}`;
  return [...new Set(values.map(valueText))].join(' or ');
}

/** The findings of the last run that passed on each engine. Engines with the same finding share a heading. */
function findingLines(columns: readonly Column[], width: number, style: Style): readonly string[] {
  const all = columns.flatMap(({ engine, runs }) =>
    (runs.findLast(({ verdict }) => verdict === 'passed')?.findings ?? []).map((text) => ({ engine, text })),
  );
  const shared = Map.groupBy(all, ({ text }) => text);
  const byEngines = Map.groupBy(shared.keys(), (text) =>
    shared
      .get(text)!
      .map(({ engine }) => engine)
      .join(', '),
  );
  return [...byEngines].flatMap(([engines, texts]) => [
    '',
    style.bold(engines),
    ...texts.flatMap((text, i) => [
      ...(i === 0 ? [] : ['']),
      ...fold(text.replaceAll('**', '').replaceAll(/\s+/g, ' '), width - 2).map((line) => `  ${line}`),
    ]),
  ]);
}
