/** Where replab cannot compare the data, the text of a statement has to tell a wrong value from an id that the trap has shifted. */
import { nameCommitValues, spellCommit } from '../../statements/commit-values.ts';
import type { Commit } from '../../model/commit.ts';
import { IgnoreList } from '../datasets/ignore-list.ts';
import { findOldIds, findSequenceColumns, isIdName } from '../datasets/sequences.ts';
import type { RunFacts } from './compare-before.ts';
import { maySwapIds } from './concurrency.ts';
import { isCumulative, type RunPosition, type TrapSite } from './traced-run.ts';

/** Lists the values of a commit that neither a new id nor chance explains: whole statements, and their parts. Unknown ones are empty. */
export type SteadyValueLister = (position: RunPosition) => readonly string[];

/** It also ends a text that the trace has cut. */
const unknownMark = '…';

interface ColumnFacts {
  readonly isId: (column: string) => boolean;
  readonly isIgnored: (column: string) => boolean;
  /** This number in a WHERE names no row that the run has added. */
  readonly isOld: (column: string, value: string) => boolean;
}

export function prepareSteadyValues(site: TrapSite, { start, end, ignore }: RunFacts): SteadyValueLister {
  const { trapped, clean } = site;
  const { run, commit: hit } = trapped;
  const mayShift = hit.tables.length > 0 || hit.isOpaque === true || isCumulative(hit) || maySwapIds(site);
  const idColumns = new Set(
    Array.from(start && end ? findSequenceColumns(start, end).keys() : [], (name) => name.split('.').at(-1)),
  );
  const isId = (column: string): boolean => idColumns.has(column) || isIdName(column);
  const ignored = new IgnoreList(ignore);
  const oldKeys = new Map(
    start?.tables.flatMap(({ name, key }) =>
      key.map((column) => [`${name}.${column}`, findOldIds(start, name, column)] as const),
    ),
  );
  const grown = new Set(run.commits.filter(mayAddRows).flatMap(({ tables }) => tables));
  const cleanWords = clean.map((one) => new Set(one.run.commits.map(nameCommitValues).join().match(/\w+/g)));
  // Without their digits, random words could be equal by chance.
  const markRandom = (word: string): string =>
    cleanWords.every((all) => all.has(word)) ? word : unknownMark;
  return ({ run: origin, commit }) => {
    const { tables } = commit;
    const columns: ColumnFacts = {
      isId,
      isIgnored: (column) => tables.some((table) => ignored.covers(table, true, [column])),
      isOld: (column, value) =>
        tables.length > 0 &&
        tables.every(
          (table) =>
            (!grown.has(table) && (column === 'id' || !isId(column))) ||
            oldKeys.get(`${table}.${column}`)?.has(value),
        ),
    };
    return spellCommit(commit)
      .map((text) => (origin === run ? text : text.replaceAll(/\w+/g, markRandom)))
      .map((text) => (mayShift ? dropIds(text.replaceAll('`', '"'), columns) : text))
      .flatMap((text) => [text, ...text.split(',')])
      .map((value) => (value.includes(unknownMark) ? '' : value));
  };
}

function mayAddRows({ writes = [] }: Commit): boolean {
  return writes.some(({ kind, pattern }) => kind === 'call' || /\b(?:insert|copy)\b/i.test(pattern));
}

export function dropIds(text: string, { isId, isIgnored, isOld }: ColumnFacts): string {
  const dropFromAssignment = (part: string): string => {
    const [, column = ''] = /^ ?"?(\w+)"? ?[=:]/.exec(part) ?? [];
    if (isIgnored(column)) return '';
    if (isId(column)) return dropNumbers(part);
    return part.replaceAll(/\b(\w+)"? ?[=:] ?["']?\d\w*/g, (whole, field: string) =>
      isId(field) ? field : whole,
    );
  };
  const [change, assignments = '', condition = ''] =
    /^(?:update .*?\bset\b(.*?)|delete .*?)(?:\bwhere\b(.*)|$)/i.exec(text.trim()) ?? [];
  if (change !== undefined)
    return [
      ...assignments.split(',').map(dropFromAssignment),
      condition.replaceAll(
        /(?:\b(\w+)"? ?= ?'?)?(\d\w*)/g,
        (whole, column: string | undefined, value: string) => (isOld(column ?? '', value) ? whole : ''),
      ),
    ].join();
  const [, names, rows = ''] = /\binsert into [^(]*\(([^)]*)\) ?values ?(.*)/i.exec(text) ?? [];
  const columns = names?.replaceAll(/[" ]/g, '').split(',') ?? [];
  const amounts = (rows.match(/(?:'[^']*'|[^,'])+/g) ?? []).flatMap((value, at) => {
    const column = columns[at % columns.length]!;
    const [, amount] = /^[ (']*(-?\d[\w.]*)(?:[')]|::|$)/.exec(value) ?? [];
    return amount === undefined || isId(column) || isIgnored(column) ? [] : `${column}=${amount}`;
  });
  return [dropNumbers(text), ...amounts].join();
}

function dropNumbers(text: string): string {
  return text.replaceAll(/\d\w*/g, '');
}
