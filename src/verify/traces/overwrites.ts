/** A fixture may also set a row back, or pop a list. That looks like the program's own work, so replab makes no look there. */
import type { Commit } from '../../model/commit.ts';
import { usesOldValue, type StatementEffect } from '../../model/statement-kind.ts';
import { splitByPlace, WrittenPlaces } from '../../model/written-places.ts';
import { listErasures } from './erasures.ts';
import {
  findExactRetry,
  findUseSurplus,
  isCumulative,
  listPositions,
  type RunPosition,
  type TrapSite,
} from './traced-run.ts';

/** The commit of the clean run that may hide the effect of a statement's surplus or lack. */
export function findOverwrite(site: TrapSite, isWanted: (part: Commit) => boolean): Commit | undefined {
  const [clean] = site.clean;
  const surplus = findUseSurplus(site);
  if (surplus === 0 || clean.commit.isBlocking) return undefined;
  // A plain UPDATE does no harm twice, unless the program has read its own result and computed new values.
  const isExact = surplus > 0 && findExactRetry(site) !== undefined;
  return splitByPlace(clean.commit)
    .filter((part) => isWanted(part) && (!isExact || mayActAgain(part)))
    .map((part) => findHidingCommit(clean, part, surplus))
    .find((later) => later !== undefined);
}

/** `commit` is that of the position, or a part of it. */
export function findHidingCommit(position: RunPosition, commit: Commit, surplus: number): Commit | undefined {
  const { run, at } = position;
  const until = listErasures(position)[0]?.at ?? Infinity;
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

function mayActAgain(commit: Commit): boolean {
  return (
    isCumulative(commit) ||
    (commit.writes ?? []).some((write) => write.kind === 'call' || usesOldValue(write))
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
