/**
 * Finds the writes to a cache (the keys of `--cache`) that a correct program may skip or add after a fault.
 *
 *     SET user:1 Ann    skipped while the key is absent    harmless: the next read fills the key
 *     DEL user:1        repeated                           harmless
 *     SET user:1 Bob    skipped while the key holds Ann    leaves a stale value, as does a skipped DEL
 */
import { CacheKeys } from '../datasets/cache-keys.ts';
import type { RunFacts } from './compare-before.ts';
import { findUseSurplus, onlyErases, type TrapSite } from './traced-run.ts';

/** Whether the site's commit fills cache keys that are absent, or is an invalidation that the trapped run has added. */
export function isOptionalWrite(site: TrapSite, { cache: patterns, start }: RunFacts): boolean {
  const cache = new CacheKeys(patterns);
  const { run, commit } = site.clean[0];
  if (start === undefined || !cache.hasCommit(commit)) return false;
  if (onlyErases(commit)) return findUseSurplus(site) > 0;

  // Replay the clean run up to this commit, to learn which of its keys exist by then.
  const writtenKeys = new Set(commit.writes!.flatMap(({ keys }) => keys!));
  const keysAtStart = Iterator.from(start.keys).map(({ name }) => name.replace(/^\(db \d+\) /, ''));
  const present = new Set(keysAtStart.filter((name) => writtenKeys.has(name)));
  for (const earlier of run.commits) {
    if (earlier === commit) break;
    for (const { kind, keys } of earlier.writes ?? []) {
      // A command that names no keys, such as FLUSHDB, may touch any key.
      for (const key of keys ?? writtenKeys) {
        if (kind === 'erase') present.delete(key);
        else present.add(key);
      }
    }
  }

  return commit.writes!.every(({ kind }) => kind === 'set') && present.isDisjointFrom(writtenKeys);
}
