/** A fixture may also set a row back, or pop a list. That looks like the program's own work, so replab makes no look there. */
import type { Commit } from '../../model/commit.ts';
import type { StatementEffect } from '../../model/statement-kind.ts';
import { WrittenPlaces } from '../../model/written-places.ts';
import { listErasures } from './erasures.ts';
import { findExactRetry, isCumulative, listPositions, type TrapSite } from './traced-run.ts';

/** The commit of the clean run that may hide the effect of a statement's surplus or lack. */
export function findOverwrite(site: TrapSite, surplus: number): Commit | undefined {
  const [clean] = site.clean;
  const { run, at, commit } = clean;
  if (surplus === 0 || commit.isBlocking || (surplus > 0 && !mayActAgain(site))) return undefined;
  const until = listErasures(clean)[0]?.at ?? Infinity;
  const hiding = listHidingEffects(commit);
  const places = new WrittenPlaces([commit]);
  return listPositions(run, 'commit')
    .filter((one) => one.at > at && one.at < until)
    .map((one) => one.commit)
    .find((later) =>
      later.writes?.some(
        ({ kind, keys }) =>
          hiding.includes(kind) &&
          (kind === 'set' || surplus < 0 || later.pattern !== commit.pattern) &&
          places.overlaps(later, keys),
      ),
    );
}

/** A plain UPDATE does no harm twice, unless the program has read its own result and computed new values. */
function mayActAgain(site: TrapSite): boolean {
  const { commit } = site.trapped;
  return (
    isCumulative(commit) ||
    commit.writes?.some(({ kind }) => kind === 'call') ||
    findExactRetry(site) === undefined
  );
}

function listHidingEffects({ isOpaque, writes = [] }: Commit): readonly StatementEffect[] {
  // The scripts of a queue follow each other on the same keys, and each may write nothing.
  if (isOpaque) return ['set'];
  const addsRows = writes.every(
    ({ kind, pattern }) => kind === 'add' && /^(?:insert|copy) (?!.* on conflict)/i.test(pattern),
  );
  return ['erase', 'take', 'call', ...(addsRows ? [] : ['set' as const])];
}
