/**
 * The Redis keys that a user has declared as a cache for a sweep. A run with a fault may lack such a key, but a key that
 * is there is compared. With `--cache 'user:*'`:
 *
 *     clean run        run with a fault    result
 *     user:1 = Bob     no such key         equal: a cache miss
 *     user:1 = Bob     user:1 = Ann        a difference: the value is stale
 *     no such key      user:1 = Ann        `absent` if its DEL is missing, and `differs` if a retry has filled it
 */
import { escapeControls } from '../../../../lib/controls.ts';
import type { Commit, CommitList } from '../../../../model/commit.ts';
import type { Dataset } from '../../../../model/dataset.ts';
import { WrittenTables } from '../../../../statements/written-tables.ts';
import type { DataDifference } from './differences.ts';
import { IgnoreList } from './ignore-list.ts';
import { cancelEqual, ttlField } from './items.ts';

export class CacheKeys {
  readonly #patterns: readonly string[];
  readonly #list: IgnoreList;

  constructor(patterns: readonly string[] = []) {
    this.#patterns = patterns;
    this.#list = new IgnoreList(patterns);
  }

  has(key: string): boolean {
    return this.#list.covers(key, false);
  }

  /** Whether a commit writes only to keys of the cache. */
  hasCommit({ tables, writes = [] }: Commit): boolean {
    return (
      tables.length === 0 &&
      writes.length > 0 &&
      writes.every(({ keys = [] }) => keys.length > 0 && keys.every((key) => this.has(key)))
    );
  }

  /** Returns a test of whether a difference is only a cache miss in `run`. `mask` hides the random parts of a key's name. */
  locateAbsence(
    run: Dataset,
    clean: Dataset,
    mask: (key: string) => string,
  ): (difference: DataDifference) => boolean {
    // A family has the keys whose names differ only in ids, such as `user:*`.
    const nameFamily = (key: string): string => mask(key).replaceAll(/\d+/g, '*');
    const groupNames = ({ keys }: Dataset) =>
      Map.groupBy(
        Array.from(keys, ({ name }) => name),
        nameFamily,
      );
    let families: readonly ReadonlyMap<string, readonly string[]>[] | undefined;

    return ({ kind, one: { item } }) => {
      if (kind !== 'missing' || item.kind === 'row' || !this.has(item.owner)) return false;
      if (item.kind === 'key' && item.fields.some(([name]) => name !== ttlField)) return true;

      // A member or a TTL is missing. That is a cache miss only if the whole key is gone. The key may have another id in
      // this run, so its family must also have fewer keys.
      families ??= [groupNames(run), groupNames(clean)];
      const [found = [], expected = []] = families.map((byFamily) => byFamily.get(nameFamily(item.owner)));
      return !found.includes(item.owner) && found.length < expected.length;
    };
  }

  /**
   * Returns a test of whether a difference is a key that an extra commit has filled. No clean value shows whether it is
   * right.
   */
  locateNewFill(
    clean: CommitList | undefined,
    found: CommitList | undefined,
  ): (difference: DataDifference) => boolean {
    const [added] = cancelEqual([found?.commits ?? [], clean?.commits ?? []], ({ pattern }) => pattern);
    const patterns = new Set(added.map(({ pattern }) => pattern));
    const written = new WrittenTables(found?.commits.filter(({ pattern }) => patterns.has(pattern)));
    return ({ kind, one: { item } }) =>
      kind === 'extra' && item.kind === 'key' && this.has(item.owner) && written.mayHave(item.owner);
  }

  /** A sentence for each pattern that matches none of `keys`. */
  describeUnmatched(keys: readonly string[]): readonly string[] {
    return this.#patterns
      .filter((pattern) => {
        const single = new CacheKeys([pattern]);
        return !keys.some((key) => single.has(key));
      })
      .map((pattern) =>
        escapeControls(`--cache ${pattern} matches no key that a command of the clean run names.`),
      );
  }
}
