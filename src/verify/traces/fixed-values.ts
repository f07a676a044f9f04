/** Where replab cannot compare the data, the text of a statement has to tell a wrong value from an id that the trap has shifted. */
import { nameCommitValues, spellCommit } from '../../model/commit-values.ts';
import type { Commit } from '../../model/commit.ts';
import { findSequenceColumns, mayHoldIds } from '../datasets/sequences.ts';
import type { RunFacts } from './compare-before.ts';
import { isCumulative, type RunPosition, type TrapSite } from './traced-run.ts';

/** Lists the values of a commit that neither a new id nor chance explains: whole statements, and their parts. */
export type ListFixedValues = (position: RunPosition) => readonly string[];

const randomMark = '\0';

export function prepareFixedValues({ trapped, clean }: TrapSite, { start, end }: RunFacts): ListFixedValues {
  const { run, commit: hit } = trapped;
  const mayShift = hit.tables.length > 0 || hit.isOpaque === true || isCumulative(hit);
  const idColumns = new Set(
    Array.from(start && end ? findSequenceColumns(start, end).keys() : [], (name) => name.split('.').at(-1)),
  );
  const isId = (column: string): boolean => idColumns.has(column) || mayHoldIds(column, '1');
  const grown = new Set(run.commits.filter(mayAddRows).flatMap(({ tables }) => tables));
  const cleanWords = clean.map((one) => new Set(one.run.commits.map(nameCommitValues).join().match(/\w+/g)));
  // Without their digits, random words could be equal by chance.
  const markRandom = (word: string): string => (cleanWords.every((all) => all.has(word)) ? word : randomMark);
  return ({ run: origin, commit }) => {
    const hasNewRows = commit.tables.length === 0 || commit.tables.some((table) => grown.has(table));
    return spellCommit(commit)
      .map((text) => (origin === run ? text : text.replaceAll(/\w+/g, markRandom)))
      .map((text) => (mayShift ? dropIds(text, isId, hasNewRows) : text))
      .flatMap((text) => [text, ...text.split(',')])
      .filter((value) => !value.includes(randomMark));
  };
}

function mayAddRows({ writes = [] }: Commit): boolean {
  return writes.some(({ kind, pattern }) => kind === 'call' || /\b(?:insert|copy)\b/i.test(pattern));
}

/** `hasNewRows`: a WHERE may name a row that the run has added. */
export function dropIds(text: string, isId: (column: string) => boolean, hasNewRows: boolean): string {
  const [change, assignments = '', condition = ''] =
    /^(?:update .*?\bset\b(.*?)|delete .*?)(?:\bwhere\b(.*)|$)/i.exec(text.trim()) ?? [];
  if (change !== undefined)
    return [
      assignments.replaceAll(/(\w+)"? ?[=:] ?["']?\d\w*/g, (whole, column: string) =>
        isId(column) ? column : whole,
      ),
      hasNewRows ? dropNumbers(condition) : condition,
    ].join();
  const [, names, rows = ''] = /\binsert into [^(]*\(([^)]*)\) ?values ?(.*)/i.exec(text) ?? [];
  const columns = names?.replaceAll(/[" ]/g, '').split(',') ?? [];
  const amounts = (rows.match(/(?:'[^']*'|[^,'])+/g) ?? []).flatMap((value, at) => {
    const column = columns[at % columns.length]!;
    const [, amount] = /^[ (']*(-?\d[\w.]*)(?:[')]|::|$)/.exec(value) ?? [];
    return amount === undefined || isId(column) ? [] : `${column}=${amount}`;
  });
  return [dropNumbers(text), ...amounts].join();
}

function dropNumbers(text: string): string {
  return text.replaceAll(/\d\w*/g, '');
}
