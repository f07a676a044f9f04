/** Some writes to the keys of `--cache` are no part of a program's work, so a run may skip or add them. */
import type { Commit } from '../../model/commit.ts';
import type { CacheKeys } from '../datasets/cache-keys.ts';
import { findUseSurplus, onlyErases, type TracedRun, type TrapSite } from './traced-run.ts';

/** The fills of a cache-aside read: each sets keys that the program has read since it last wrote to them, and that it has not filled before. */
export function listFills({ steps }: TracedRun, cache: CacheKeys): ReadonlySet<Commit> {
  const fills = new Set<Commit>();
  const [read, present] = [new Set<string>(), new Set<string>()];
  for (const step of steps) {
    if (step.type === 'sent' && step.statement.kind === 'read')
      for (const key of step.statement.keys ?? []) read.add(key);
    if (step.type !== 'commit') continue;
    const { writes = [] } = step.commit;
    const isMiss = (key: string): boolean => read.has(key) && !present.has(key);
    if (
      cache.hasCommit(step.commit) &&
      writes.every(({ kind, keys }) => kind === 'set' && keys!.every(isMiss))
    )
      fills.add(step.commit);
    for (const { kind, keys } of writes)
      for (const key of keys ?? (kind === 'erase' ? present : [])) {
        read.delete(key);
        present[kind === 'erase' ? 'delete' : 'add'](key);
      }
  }
  return fills;
}

/** Returns a test for the fills, and for added invalidations. A skipped invalidation or update leaves a stale value. */
export function locateOptionalWrites(
  { trapped, clean }: TrapSite,
  cache: CacheKeys,
): (suspect: TrapSite) => boolean {
  const [own, usual] = [listFills(trapped.run, cache), listFills(clean[0].run, cache)];
  return (suspect) => {
    const { commit } = suspect.trapped;
    if (!cache.hasCommit(commit)) return false;
    return onlyErases(commit)
      ? findUseSurplus(suspect) > 0
      : own.has(commit) || usual.has(suspect.clean[0].commit);
  };
}
