import { escapeControls } from '../../lib/controls.ts';
import type { Commit, CommitList } from '../../model/commit.ts';
import type { Dataset } from '../../model/dataset.ts';
import { WrittenTables } from '../../statements/written-tables.ts';
import type { DataDifference } from './differences.ts';
import { IgnoreList } from './ignore-list.ts';
import { cancelEqual, ttlField } from './items.ts';

/** The keys of `--cache`. Such a key may be absent, but it is compared if it is there. */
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

  /** The commit writes only to such keys. */
  hasCommit({ tables, writes = [] }: Commit): boolean {
    return (
      tables.length === 0 &&
      writes.length > 0 &&
      writes.every(({ keys = [] }) => keys.length > 0 && keys.every((key) => this.has(key)))
    );
  }

  /** Returns a test whether a difference only says that `run` lacks such a key. `mask` hides the random parts of a name. */
  locateAbsence(
    run: Dataset,
    clean: Dataset,
    mask: (key: string) => string,
  ): (difference: DataDifference) => boolean {
    const nameFamily = (key: string): string => mask(key).replaceAll(/\d+/g, '*');
    let families: readonly ReadonlyMap<string, readonly string[]>[] | undefined;
    return ({ kind, one: { item } }) => {
      if (kind !== 'missing' || item.kind === 'row' || !this.has(item.owner)) return false;
      if (item.kind === 'key' && item.fields.some(([name]) => name !== ttlField)) return true;
      // A list that only lacks a member or its TTL is wrong. Its name may have another id here, so the number of keys counts too.
      families ??= [run, clean].map(({ keys }) =>
        Map.groupBy(
          Array.from(keys, ({ name }) => name),
          nameFamily,
        ),
      );
      const [found = [], expected = []] = families.map((all) => all.get(nameFamily(item.owner)));
      return !found.includes(item.owner) && found.length < expected.length;
    };
  }

  /** Returns a test whether a difference is a key that only the run has filled. No clean value shows whether it is right. */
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
