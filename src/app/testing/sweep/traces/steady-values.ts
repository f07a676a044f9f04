/**
 * Lists the *steady* values of a commit: those that have to be equal in all runs of a sweep. Where replab cannot compare
 * the data, they tell a wrong value from an id that a rollback has shifted.
 *
 *     INSERT INTO payments (order_id, total) VALUES (7, 20)    a clean run
 *     INSERT INTO payments (order_id, total) VALUES (8, 20)    the same steady values, because 8 may be a new id
 *     INSERT INTO payments (order_id, total) VALUES (7, 40)    other steady values
 */
import {
  hasUnknownValue,
  listSpelledTokens,
  nameCommitValues,
  spellCommit,
  unknownMark,
} from '../../../../statements/commit-values.ts';
import type { Commit } from '../../../../model/commit.ts';
import { IgnoreList } from '../datasets/ignore-list.ts';
import { findOldIds, findSequenceColumns, isIdName } from '../datasets/sequences.ts';
import type { RunFacts } from './compare-before.ts';
import { maySwapIds } from './concurrency.ts';
import { isCumulative, type RunPosition, type TrapSite } from './traced-run.ts';

/** Lists the steady values of a commit: each whole statement, and its parts between commas. A value that is not known is ''. */
export type SteadyValueLister = (position: RunPosition) => readonly string[];

interface ColumnFacts {
  readonly isId: (column: string) => boolean;
  readonly isIgnored: (column: string) => boolean;
  /** Whether this number in a WHERE cannot be the id of a row that the run has added. */
  readonly isOld: (column: string, value: string) => boolean;
}

/** Learns which columns hold ids and which words are random, and returns the lister for the site's three runs. */
export function prepareSteadyValues(
  site: TrapSite,
  { start, end, ignore, isStandIn }: RunFacts,
): SteadyValueLister {
  const { trapped, clean } = site;
  const { run, commit: trappedCommit } = trapped;

  // In SQL, any rollback can skip an id. In Redis, ids shift only through a script, a counter, concurrent workers, or a
  // trap in the program's other store (`isStandIn`).
  const mayShiftIds =
    isStandIn === true ||
    trappedCommit.tables.length > 0 ||
    trappedCommit.isOpaque === true ||
    isCumulative(trappedCommit) ||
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
  const tablesWithNewRows = new Set(run.commits.filter(mayAddRows).flatMap(({ tables }) => tables));
  const isOldIn = (table: string, column: string, value: string): boolean => {
    // An id in another column than `id` may refer to a new row of another table.
    if (!tablesWithNewRows.has(table) && (column === 'id' || !isId(column))) return true;
    return oldKeys.get(`${table}.${column}`)?.has(value) === true;
  };

  const cleanWords = clean.map(
    (position) => new Set(position.run.commits.map(nameCommitValues).join().match(/\w+/g)),
  );
  // A word that only one clean run has is random. It counts as unknown, because without their digits two such words
  // could be equal.
  const markRandom = (word: string): string =>
    cleanWords.every((all) => all.has(word)) ? word : unknownMark;

  return ({ run: origin, commit }) => {
    const { tables } = commit;
    const columns: ColumnFacts = {
      isId,
      isIgnored: (column) => tables.some((table) => ignored.covers(table, true, [column])),
      isOld: (column, value) => tables.length > 0 && tables.every((table) => isOldIn(table, column, value)),
    };

    const values: string[] = [];
    for (const spelled of spellCommit(commit)) {
      const marked = origin === run ? spelled : spelled.replaceAll(/\w+/g, markRandom);
      const text = mayShiftIds ? dropIds(marked, columns) : marked;
      for (const value of [text, ...text.split(',')]) values.push(hasUnknownValue(value) ? '' : value);
    }
    return values;
  };
}

function mayAddRows({ writes = [] }: Commit): boolean {
  return writes.some(
    ({ kind, verbs }) =>
      kind === 'call' || verbs.some((verb) => ['insert', 'merge', 'replace', 'copy', 'load'].includes(verb)),
  );
}

/** Removes from the text of a statement the numbers that may be new ids. Commas separate the values that remain. */
export function dropIds(spelled: string, { isId, isIgnored, isOld }: ColumnFacts): string {
  const parts = listSpelledTokens(spelled).map(({ text, clause, column = '' }, at, tokens) => {
    const value = text.replaceAll("'", '');
    // A comma or a new clause begins the next value.
    if (text === ',' || clause !== tokens[at - 1]?.clause) return ',';
    if (clause === 'where') return isOld(column, value) ? text : dropNumbers(text);
    if (column !== '' && isIgnored(column)) return '';
    if (column === '' || isId(column)) return dropNumbers(text);
    // In an INSERT, a number in any other column is a value of its own.
    if (clause === 'values') return Number.isNaN(Number(value)) ? dropNumbers(text) : `,${column}=${value},`;
    return text.replaceAll(jsonNumbers, (whole, field: string) => (isId(field) ? field : whole));
  });
  return parts.join('');
}

/** A field of JSON with a number, such as `"order_id": 7`. */
const jsonNumbers = /(\w+)\\?": ?\\?"?\d\w*/g;

function dropNumbers(text: string): string {
  return text.replaceAll(/\d\w*/g, '');
}
