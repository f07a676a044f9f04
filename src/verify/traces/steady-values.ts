/** Where replab cannot compare the data, the text of a statement has to tell a wrong value from an id that the trap has shifted. */
import {
  hasUnknownValue,
  listSpelledTokens,
  nameCommitValues,
  spellCommit,
  unknownMark,
} from '../../statements/commit-values.ts';
import type { Commit } from '../../model/commit.ts';
import { IgnoreList } from '../datasets/ignore-list.ts';
import { findOldIds, findSequenceColumns, isIdName } from '../datasets/sequences.ts';
import type { RunFacts } from './compare-before.ts';
import { maySwapIds } from './concurrency.ts';
import { isCumulative, type RunPosition, type TrapSite } from './traced-run.ts';

/** Lists the values of a commit that neither a new id nor chance explains: whole statements, and their parts. Unknown ones are empty. */
export type SteadyValueLister = (position: RunPosition) => readonly string[];

interface ColumnFacts {
  readonly isId: (column: string) => boolean;
  readonly isIgnored: (column: string) => boolean;
  /** This number in a WHERE names no row that the run has added. */
  readonly isOld: (column: string, value: string) => boolean;
}

export function prepareSteadyValues(
  site: TrapSite,
  { start, end, ignore, isStandIn }: RunFacts,
): SteadyValueLister {
  const { trapped, clean } = site;
  const { run, commit: hit } = trapped;
  const mayShift =
    isStandIn === true ||
    hit.tables.length > 0 ||
    hit.isOpaque === true ||
    isCumulative(hit) ||
    maySwapIds(site);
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
      .map((text) => (mayShift ? dropIds(text, columns) : text))
      .flatMap((text) => [text, ...text.split(',')])
      .map((value) => (hasUnknownValue(value) ? '' : value));
  };
}

function mayAddRows({ writes = [] }: Commit): boolean {
  return writes.some(
    ({ kind, verbs }) =>
      kind === 'call' || verbs.some((verb) => ['insert', 'merge', 'replace', 'copy', 'load'].includes(verb)),
  );
}

/** Removes the numbers that may be new ids. Commas separate the values that remain. */
export function dropIds(spelled: string, { isId, isIgnored, isOld }: ColumnFacts): string {
  const parts = listSpelledTokens(spelled).map(({ text, clause, column = '' }, at, tokens) => {
    const value = text.replaceAll("'", '');
    if (text === ',' || clause !== tokens[at - 1]?.clause) return ',';
    if (clause === 'where') return isOld(column, value) ? text : dropNumbers(text);
    if (column !== '' && isIgnored(column)) return '';
    if (column === '' || isId(column)) return dropNumbers(text);
    if (clause === 'values') return Number.isNaN(Number(value)) ? dropNumbers(text) : `,${column}=${value},`;
    return text.replaceAll(jsonNumbers, (whole, field: string) => (isId(field) ? field : whole));
  });
  return parts.join('');
}

const jsonNumbers = /(\w+)\\?": ?\\?"?\d\w*/g;

function dropNumbers(text: string): string {
  return text.replaceAll(/\d\w*/g, '');
}
