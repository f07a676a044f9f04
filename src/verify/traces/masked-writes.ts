/**
 * No comparison shows a second debit if the balance began at a random value. So where a repeated or lacking commit has written
 * to such a field, its statements decide whether the run can pass.
 */
import type { Commit, TracedStatement } from '../../model/commit.ts';
import { splitByTable, WrittenTables } from '../../statements/written-tables.ts';
import { cancelEqual, DataItems } from '../datasets/items.ts';
import type { RandomField } from '../datasets/random-values.ts';
import { learnBeforeErasures, type RunFacts } from './compare-before.ts';
import { listErasures } from './erasures.ts';
import { findExactRetry, findUseSurplus, listPositions, listSent, type TrapSite } from './traced-run.ts';

/** The random fields that may be wrong, as names for `--ignore`. */
export function listMaskedWrites(site: TrapSite, facts: RunFacts): readonly string[] {
  const surplus = findUseSurplus(site);
  if (surplus === 0 || (surplus < 0 && !facts.hasSucceeded)) return [];
  const random = [
    ...(facts.randomFields ?? []),
    ...learnBeforeErasures(site, facts, 1).flatMap((clean) => clean.randomFields),
  ];
  if (random.length === 0 || (surplus > 0 && isRepeatWithoutEffect(site, facts))) return [];
  const isRecomputed = surplus > 0 && hasRecomputed(site);
  const mayBeWrong = (write: TracedStatement, { field, isNumeric }: RandomField, table?: string): boolean => {
    const isIndirect = table !== undefined && !write.tables.includes(table.split('.').at(-1)!.toLowerCase());
    // A function, a script or a trigger may have computed any number.
    if (write.kind === 'call' || write.isCut || isIndirect) return isNumeric;
    const use = findOldValueUse(write, field.toLowerCase());
    if (use === undefined || surplus < 0) return use !== undefined;
    // An increment inside JSON leaves the random strings beside it alone.
    return use === 'accumulated' ? isNumeric || !field.includes('.') : isNumeric && isRecomputed;
  };
  const listFields = (part: Commit): readonly RandomField[] => {
    const written = new WrittenTables([part]);
    return random.filter(
      (field) =>
        written.has(field.owner) && part.writes?.some((write) => mayBeWrong(write, field, part.tables[0])),
    );
  };
  return [
    ...new Set(
      splitByTable(site.clean[0].commit)
        .flatMap(listFields)
        .map(({ name }) => name.replaceAll(/<\w+>/g, '*')),
    ),
  ];
}

/** The repeat is the only later write to its tables or keys, and they are still as they were at the trap. */
function isRepeatWithoutEffect({ trapped }: TrapSite, { end }: RunFacts): boolean {
  const { run, at, commit } = trapped;
  const [erasure] = listErasures(trapped);
  const written = new WrittenTables([commit]);
  const [repeat, further] = listPositions(run, 'commit').filter(
    (later) => later.at > at && later.at < (erasure?.at ?? Infinity) && written.overlaps(later.commit),
  );
  const [before] = run.snapshots;
  const after = erasure === undefined ? end : erasure.before;
  if (!repeat || further || !before || !after || before.at > repeat.at || before.data.unread.length > 0)
    return false;
  const [changed] = cancelEqual(
    new DataItems(before.data).contrast(new DataItems(after)),
    ({ text }) => text,
  );
  return !changed.some(({ owner }) => written.has(owner));
}

/** Undefined if the statement does not write the field. In Redis, it may do so unless both name a definite field. */
function findOldValueUse(
  { kind, keys, assigned }: TracedStatement,
  field: string,
): TracedStatement['assigned'][number]['oldValue'] | undefined {
  if (keys === undefined || (assigned.length > 0 && field !== '' && !/[*<]/.test(field)))
    return assigned.find(({ column }) => field === column || field.startsWith(`${column}.`))?.oldValue;
  return kind === 'add' ? 'accumulated' : kind === 'set' ? 'unused' : undefined;
}

/** The program has read the data again, and then retried with other values: a read-modify-write that met its own write. */
function hasRecomputed(site: TrapSite): boolean {
  const { run, at, commit } = site.trapped;
  const retry = listPositions(run, 'commit').find(
    (later) => later.at > at && later.commit.pattern === commit.pattern,
  );
  const tables = new WrittenTables([commit]);
  return (
    findExactRetry(site) === undefined &&
    listSent(run, at, retry?.at).some((sent) => sent.kind === 'read' && tables.isNamedIn(sent))
  );
}
