/** Some writes to the keys of `--cache` are no part of a program's work, so a run may skip or add them. */
import { CacheKeys } from '../datasets/cache-keys.ts';
import type { RunFacts } from './compare-before.ts';
import { findUseSurplus, onlyErases, type TrapSite } from './traced-run.ts';

/** True for a fill of absent keys, and for an added invalidation. A skipped invalidation or update leaves a stale value. */
export function isOptionalWrite(site: TrapSite, { cache: patterns, start }: RunFacts): boolean {
  const cache = new CacheKeys(patterns);
  const { run, commit } = site.clean[0];
  if (start === undefined || !cache.hasCommit(commit)) return false;
  if (onlyErases(commit)) return findUseSurplus(site) > 0;
  const own = new Set(commit.writes!.flatMap(({ keys }) => keys!));
  const names = Iterator.from(start.keys).map(({ name }) => name.replace(/^\(db \d+\) /, ''));
  const present = new Set(names.filter((name) => own.has(name)));
  for (const earlier of run.commits) {
    if (earlier === commit) break;
    for (const { kind, keys } of earlier.writes ?? [])
      for (const key of keys ?? own) present[kind === 'erase' ? 'delete' : 'add'](key);
  }
  return commit.writes!.every(({ kind }) => kind === 'set') && present.isDisjointFrom(own);
}
