/**
 * No comparison shows a second debit if the balance began at a random value. So where a commit that differs from the clean runs
 * has written to such a field, its statements decide whether the run can pass.
 */
import type { Commit, TracedStatement } from '../../model/commit.ts';
import { hasOpaqueWrite, splitByTable, WrittenTables } from '../../statements/written-tables.ts';
import { cancelEqual, DataItems } from '../datasets/items.ts';
import type { RandomField } from '../datasets/random-values.ts';
import { createTextMask } from '../datasets/text-mask.ts';
import type { Deviation } from './changed-uses.ts';
import { learnBeforeErasures, type RunFacts } from './compare-before.ts';
import { recordsJobRetry } from './own-work.ts';
import { hasRecomputed } from './repeats.ts';
import { findExactRetry, findUseSurplus, listPositions, type TrapSite } from './traced-run.ts';

/** The random fields that may be wrong, as names for `--ignore`. */
export function listMaskedWrites(site: Deviation, facts: RunFacts): readonly string[] {
  const surplus = findUseSurplus(site);
  if (surplus < 0 ? !facts.hasSucceeded : surplus === 0 && site.change !== 'value') return [];
  const random = [
    ...(facts.randomFields ?? []),
    ...learnBeforeErasures(site, facts, 1).flatMap((clean) => clean.randomFields),
  ];
  if (random.length === 0) return [];
  if (surplus >= 0 && recordsJobRetry(site.trapped)) return [];
  if (surplus === 1 && isRepeatWithoutEffect(site, facts)) return [];
  const isTrapped = listPositions(site.trapped.run, 'trap')[0]!.commit === site.trapped.commit;
  const isRecomputed = surplus > 0 && hasRecomputed(site);
  const mayBeWrong = (part: Commit, write: TracedStatement, { field, isNumeric }: RandomField): boolean => {
    // A lost INSERT or script may have replaced any value. Another script that lacks is mostly an idle poll.
    if (surplus < 0 && isTrapped && write.assigned.length === 0) return write.kind !== 'erase';
    if (isNumeric && hasOpaqueWrite(part)) return true;
    const use = findOldValueUse(write, field.toLowerCase());
    if (use === undefined || surplus < 0) return use !== undefined;
    // An increment inside JSON leaves the random strings beside it alone.
    if (use === 'accumulated') return isNumeric || !field.includes('.');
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

/** Only the repeat has written to its tables or keys between two snapshots, and it has changed at most times. */
function isRepeatWithoutEffect(site: TrapSite, { end }: RunFacts): boolean {
  const { run, at, commit } = site.trapped;
  const written = new WrittenTables([commit]);
  const [repeat, further] = listPositions(run, 'commit').filter(
    (later) => later.at > at && written.overlaps(later.commit),
  );
  if (repeat === undefined || findExactRetry(site)?.at !== repeat.at) return false;
  const before = run.snapshots.find((snapshot) => snapshot.at <= repeat.at)?.data;
  const after =
    run.snapshots.find((snapshot) => snapshot.at > repeat.at && snapshot.at <= (further?.at ?? Infinity))
      ?.data ?? (further === undefined ? end : undefined);
  if (!before || !after) return false;
  const maskTimes = createTextMask(after.readAtMs, []);
  const [was, is] = new DataItems(before)
    .contrast(new DataItems(after))
    .map((items) => items.filter(({ owner }) => written.has(owner)));
  return (
    before.unread.length === 0 && cancelEqual([was!, is!], ({ text }) => maskTimes(text)).flat().length === 0
  );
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
