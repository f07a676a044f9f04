/**
 * Finds the random fields that a fault may have made wrong without a visible sign. A sweep masks each field that differs
 * between its two clean runs. So if a test starts with a random balance, no comparison shows a second debit:
 *
 *     UPDATE accounts SET balance = balance - 20    committed twice, and `accounts.balance` is reported
 *
 * The text of the statements decides instead. A repeated `SET balance = 100` does no harm, and is not reported.
 */
import type { Commit, TracedStatement } from '../../../../model/commit.ts';
import { hasOpaqueWrite, splitByTable, WrittenTables } from '../../../../statements/written-tables.ts';
import { cancelEqual, DataItems } from '../datasets/items.ts';
import type { RandomField } from '../datasets/random-values.ts';
import { createTextMask } from '../datasets/text-mask.ts';
import type { Deviation } from './changed-uses.ts';
import { learnBeforeErasures, type RunFacts } from './compare-before.ts';
import { recordsJobRetry } from './own-work.ts';
import { hasRecomputed } from './repeats.ts';
import { findExactRetry, findUseSurplus, listPositions, type TrapSite } from './traced-run.ts';

/** The random fields that the commit of `site` may have made wrong, as names for `--ignore`. */
export function listMaskedWrites(site: Deviation, facts: RunFacts): readonly string[] {
  // Positive if the statement has committed more often than in the clean runs, and negative if less often.
  const surplus = findUseSurplus(site);
  if (surplus < 0 && !facts.hasSucceeded) return [];
  if (surplus === 0 && site.change !== 'value') return [];

  const random = [
    ...(facts.randomFields ?? []),
    ...learnBeforeErasures(site, facts, 1).flatMap((clean) => clean.randomFields),
  ];
  if (random.length === 0) return [];
  // A job queue records each attempt, and that is correct.
  if (surplus >= 0 && recordsJobRetry(site.trapped)) return [];
  if (surplus === 1 && isRepeatWithoutEffect(site, facts)) return [];

  const isTrapped = listPositions(site.trapped.run, 'trap')[0]!.commit === site.trapped.commit;
  const isRecomputed = surplus > 0 && hasRecomputed(site);
  const mayBeWrong = (part: Commit, write: TracedStatement, { field, isNumeric }: RandomField): boolean => {
    // An INSERT or a script names no columns, so if the trap has lost it, any field may be wrong. That does not hold
    // for other missing commits: a missing script is mostly the poll of an idle worker.
    if (surplus < 0 && isTrapped && write.assigned.length === 0) return write.kind !== 'erase';
    if (isNumeric && hasOpaqueWrite(part)) return true;
    const oldValueUse = findOldValueUse(write, field.toLowerCase());
    if (oldValueUse === undefined) return false;
    if (surplus < 0) return true;
    // An increment inside JSON leaves the random strings beside it alone.
    if (oldValueUse === 'accumulated') return isNumeric || !field.includes('.');
    // A plain assignment goes wrong only if the program, or a subquery, has computed it from the first attempt's result.
    return isNumeric && (isRecomputed || write.sources.some((table) => write.tables.includes(table)));
  };

  const fields = splitByTable(site.clean[0].commit).flatMap((part) => {
    const written = new WrittenTables([part]);
    return random.filter(
      (field) => written.has(field.owner) && part.writes?.some((write) => mayBeWrong(part, write, field)),
    );
  });
  return [...new Set(fields.map(({ name }) => name.replaceAll(/<\w+>/g, '*')))];
}

/** Whether two snapshots enclose only the repeated commit, and show that it has changed nothing but timestamps. */
function isRepeatWithoutEffect(site: TrapSite, { end }: RunFacts): boolean {
  const { run, at, commit } = site.trapped;
  const written = new WrittenTables([commit]);
  const [repeat, nextWrite] = listPositions(run, 'commit').filter(
    (later) => later.at > at && written.overlaps(later.commit),
  );
  if (repeat === undefined || findExactRetry(site)?.at !== repeat.at) return false;

  const before = run.snapshots.find((snapshot) => snapshot.at <= repeat.at)?.data;
  const until = nextWrite?.at ?? Infinity;
  const snapshotAfter = run.snapshots.find((snapshot) => snapshot.at > repeat.at && snapshot.at <= until);
  const after = snapshotAfter?.data ?? (nextWrite === undefined ? end : undefined);
  if (!before || !after) return false;

  const maskTimes = createTextMask(after.readAtMs, []);
  const [onlyBefore, onlyAfter] = new DataItems(before)
    .contrast(new DataItems(after))
    .map((items) => items.filter(({ owner }) => written.has(owner)));
  return (
    before.unread.length === 0 &&
    cancelEqual([onlyBefore!, onlyAfter!], ({ text }) => maskTimes(text)).flat().length === 0
  );
}

/** How a statement uses the old value of a field: `accumulated` in `n = n + 1`. Undefined if it does not write the field. */
function findOldValueUse(
  { kind, keys, assigned }: TracedStatement,
  field: string,
): TracedStatement['assigned'][number]['oldValue'] | undefined {
  const isDefiniteField = field !== '' && !/[*<]/.test(field);
  if (keys === undefined || (assigned.length > 0 && isDefiniteField))
    return assigned.find(({ column }) => field === column || field.startsWith(`${column}.`))?.oldValue;

  // A Redis command may write the field unless both the command and `field` name a definite one.
  if (kind === 'add') return 'accumulated';
  return kind === 'set' ? 'unused' : undefined;
}
